// Package bulktls is a TLS connection that moves many records in one system call. It starts no goroutine.
package bulktls
