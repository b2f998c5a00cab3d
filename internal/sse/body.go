package sse

import (
	"io"

	"github.com/ais/ais"
)

// Body is bytes on their way to the store, encrypted as they are read. Name comes first.
type Body struct {
	from   io.Reader
	key    *Key
	stream *Stream
	at     int64
	err    error
}

// NewBody encrypts what is read from from.
func NewBody(from io.Reader, key *Key) *Body { return &Body{from: from, key: key} }

// Name says which write will hold the bytes: the zero id for an object that is sent at once.
func (b *Body) Name(write ais.WriteID) { b.stream, b.err = b.key.Stream(write) }

// Read implements io.Reader.
func (b *Body) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	if b.stream == nil {
		return 0, ais.Errorf(ais.Internal, "the body was read before its write id was set")
	}
	n, err := b.from.Read(p)
	b.stream.XOR(p[:n], p[:n], b.at)
	b.at += int64(n)
	return n, err
}
