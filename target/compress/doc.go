// Package compress compresses the data that a rebalance moves between nodes.
//
// The node that starts an exchange decides. It marks its context with [Request], and its first message then has bit 7
// of the leading version byte set. No state is kept about peers.
//
// Data travels in blocks, each with a method byte:
//
//	0  the data as it is, because compression did not shrink it
//	1  one S2 block (github.com/klauspost/compress/s2)
//
// The reply to a call is one block followed by its method byte. A stream has the method byte in the frame's header.
// The package has no goroutines and no state.
package compress
