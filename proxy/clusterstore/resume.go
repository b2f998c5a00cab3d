package clusterstore

import (
	"context"
	"io"

	"github.com/ais/ais"
)

// resumesMax is how often one range is continued from another replica.
const resumesMax = 3

// resuming reads an object from another node, and continues from another replica if that node fails.
type resuming struct {
	ais.ObjectReader
	store  *Store
	bucket *ais.Bucket
}

func (r *resuming) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	out := progress{to: w}
	for resumes := 0; ; resumes++ {
		err := r.ObjectReader.WriteRange(ctx, &out, offset+out.bytes, size-out.bytes)
		if !passing(err) || out.failed || ctx.Err() != nil || resumes == resumesMax || !r.reopen(ctx) {
			return err
		}
	}
}

// BufferBytes tells member.Reader.Hold the most that the reader keeps between reads.
func (r *resuming) BufferBytes() int64 { return min(r.Object().Size, (1+readAhead)*chunk) }

// reopen reports whether a replica still has the same object.
func (r *resuming) reopen(ctx context.Context) bool {
	o := r.Object()
	next, err := r.store.open(ctx, r.bucket, o.Name, &o.Version)
	if err != nil {
		return false
	}
	same := next.Object().Modified == o.Modified
	if same {
		r.ObjectReader, next = next, r.ObjectReader
	}
	_ = next.Close() // it has failed, or is another object
	return same
}

// progress counts the bytes that a writer has accepted.
type progress struct {
	to     io.Writer
	bytes  int64
	failed bool
}

func (p *progress) Write(b []byte) (int, error) {
	n, err := p.to.Write(b)
	p.bytes, p.failed = p.bytes+int64(n), err != nil
	return n, err
}
