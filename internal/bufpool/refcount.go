package bufpool

import "sync/atomic"

// Shared is a buffer that is freed when the last of its users releases it, so that none waits for another. If a user
// never does, it is left to the garbage collector.
type Shared struct {
	bytes []byte
	free  func([]byte)
	users atomic.Int32
}

// Share returns b with the caller as its only user. The last Release calls free with b.
func Share(b []byte, free func([]byte)) *Shared {
	s := &Shared{bytes: b, free: free}
	s.users.Store(1)
	return s
}

// Bytes returns the buffer. It is valid until the caller's Release.
func (s *Shared) Bytes() []byte { return s.bytes }

// Hold adds a user. Another one must hold the buffer during the call.
func (s *Shared) Hold() {
	if s.users.Add(1) < 2 {
		panic("bufpool: Hold of a freed buffer")
	}
}

// Release ends one use. It does nothing if s is nil.
func (s *Shared) Release() {
	if s == nil {
		return
	}
	switch left := s.users.Add(-1); {
	case left == 0:
		s.free(s.bytes)
	case left < 0:
		panic("bufpool: Release of a freed buffer")
	}
}
