package remote

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/ais/ais"
)

// SizeError is the cause of an error with NounChanged if a body does not end at its expected size.
type SizeError struct {
	Got  int64 // -1 if the body is longer by an unknown amount
	Want int64
}

func (e *SizeError) Error() string {
	if e.Got < 0 {
		return fmt.Sprintf("has more than the expected %d bytes", e.Want)
	}
	return fmt.Sprintf("has %d bytes instead of %d", e.Got, e.Want)
}

// GetExactly is Get for a body whose size the caller knows. The body returns its last bytes only once it has ended there,
// so a caller that stops at that size never takes the start of a longer body for the whole.
func (b Bucket) GetExactly(ctx context.Context, key string, r Read, size int64) (*Object, error) {
	o, err := b.Get(ctx, key, r)
	if err != nil || o.Size == size {
		return o, err
	}
	body := &exactBody{ReadCloser: o.Body, remote: b.Remote(), size: size}
	switch {
	case o.Size >= 0:
		err = body.mismatch(o.Size)
	case size == 0: // the caller may never read
		err = body.checkEnd()
	}
	if err != nil {
		_ = body.Close() // it was only read
		return nil, err
	}
	o.Size = size
	o.Body = body
	return o, nil
}

// exactBody checks the size of a body that has no Content-Length.
type exactBody struct {
	io.ReadCloser
	remote string
	size   int64
	read   int64
	err    error // ends all reads
}

func (b *exactBody) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	if b.read == b.size {
		return 0, io.EOF
	}
	n, err := b.ReadCloser.Read(p[:min(int64(len(p)), b.size-b.read)])
	b.read += int64(n)
	switch {
	case b.read == b.size:
		b.err = b.checkEnd()
	case ended(err):
		b.err = b.mismatch(b.read)
	default:
		b.err = err
	}
	if b.err != nil {
		return 0, b.err
	}
	return n, nil
}

// checkEnd returns nil if no byte follows.
func (b *exactBody) checkEnd() error {
	_, err := io.ReadFull(b.ReadCloser, make([]byte, 1))
	switch {
	case err == nil:
		return b.mismatch(-1)
	case ended(err):
		return nil
	}
	return err
}

// ended tells the end of a body from a failed request, whose error may wrap io.EOF.
func ended(err error) bool { return errors.Is(err, io.EOF) && VerdictOf(err) == None }

func (b *exactBody) mismatch(got int64) error { return wrongSize(b.remote, got, b.size) }

func wrongSize(remote string, got, want int64) error {
	return ais.NounErrorf(ais.Precondition, NounChanged, "remote %q returns a body that %w", remote, &SizeError{Got: got, Want: want})
}
