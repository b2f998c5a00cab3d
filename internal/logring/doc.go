// Package logring keeps the most recent log messages of a node in memory, so that they can be read remotely.
//
// It is a slog.Handler that runs beside the one that writes the log. Nothing survives the process.
package logring
