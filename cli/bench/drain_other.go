//go:build !linux

package bench

import "io"

// drain discards the next n bytes of the stream. Only Linux can do that without copying them.
func (c *conn) drain(n int64) error {
	_, err := io.CopyN(io.Discard, c.in, n)
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}
