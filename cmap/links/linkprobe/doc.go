// Package linkprobe tests the links of one node.
//
// A probe opens a new connection to a peer's cluster port, and sends a small message and a large one. The peer answers
// from memory. links.Row decides which peers are probed, and what the results mean.
//
// Prober.Run owns the row, and starts one goroutine for each probe. Nothing survives a crash.
package linkprobe
