// Package observe lets any node read the request counters and the logs of any other. It also exports the metrics of the
// audit log and of certificates. It starts no goroutines and stores nothing.
//
// Service.Record keeps an hour of request rates in memory. Diagnostics ranks the last minute of all nodes.
//
// A Ring keeps the most recent log messages in memory. It is a slog.Handler that runs beside the one that writes the log.
package observe
