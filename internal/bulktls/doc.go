// Package bulktls is a TLS connection that moves many records in one system call, and can carry plain bytes between
// them. It starts no goroutine.
package bulktls
