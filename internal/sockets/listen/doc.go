// Package listen keeps the ports of a node available to it: it retries an accept that fails. It starts no goroutine.
package listen
