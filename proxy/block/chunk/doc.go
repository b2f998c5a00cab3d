// Package chunk stores the contents of block devices as objects.
//
//	  Disk: leave out the chunks of a discard that a listing proves absent
//	   │
//	Client: split a range into chunks, one batch for each home, retry, renew the token
//	   │
//	 Home: for each chunk, lock its key, check the token, read or change its layers
//
// A chunk is the object whose key is the chunk's index in eight hexadecimal digits. Its versions are layers (see
// target.Layer): a write replaces the device's current layer, and a snapshot reads the newest layer up to its own.
// Bytes beyond the end of a layer, and chunks without one, are zeros.
//
// The package keeps no state that matters after a crash: without its memory of interrupted writes it only stores more
// tombstones. docs/internals/block.md has the safety argument.
// Home.Run owns the worker goroutines.
package chunk
