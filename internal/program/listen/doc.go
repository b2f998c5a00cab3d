// Package listen keeps the ports of a node available to it: it reserves them before they are served, and retries an
// accept that fails. It starts no goroutine.
package listen
