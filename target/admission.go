package target

import (
	"context"

	"github.com/ais/ais"
)

// Admission keeps writes from failing for lack of space while space is returning.
type Admission interface {
	// Await may delay a write before its body is read. size is -1 if it is not known.
	Await(ctx context.Context, bucket *ais.Bucket, size int64) error
	// Explain returns the error of an admitted write, or one that asks for a repetition if the write lacked space that is
	// returning. Its body has left at most staged bytes of garbage on a disk.
	Explain(ctx context.Context, bucket *ais.Bucket, staged int64, err error) error
}

func (o *Options) admit(ctx context.Context, bucket *ais.Bucket, size int64) error {
	if o.Admission == nil {
		return nil
	}
	return o.Admission.Await(ctx, bucket, size)
}

// admitBody is admit for a write whose body may also have to wait for a main pool.
func (o *Options) admitBody(ctx context.Context, bucket *ais.Bucket, size int64) error {
	if err := o.admit(ctx, bucket, size); err != nil {
		return err
	}
	return o.AwaitRoom(ctx, bucket, size)
}

// explain is Admission.Explain for any result. The write must hold nothing any more, because that may take a moment.
func (o *Options) explain(ctx context.Context, bucket *ais.Bucket, p *payload, err error) error {
	if err == nil || o.Admission == nil {
		return err
	}
	return o.Admission.Explain(ctx, bucket, p.replicated, err)
}
