// Package observe lets any node read the request counters and the logs of any other. It also exports the metrics of the
// audit log and of certificates. It starts no goroutines and stores nothing.
package observe
