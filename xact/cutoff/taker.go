package cutoff

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// dateLag is how far the Date of a reply may be behind its server's clock: servers format it once a second.
const dateLag = time.Second

// Taker takes cutoffs on any node. It is safe for concurrent use.
type Taker struct {
	// Divide returns a stamp for Cutoff.Stamp.
	Divide func(context.Context, ais.BucketID) (ais.Stamp, error)
	// BackendTime returns the Date of a reply from the backend of a cached bucket.
	BackendTime func(context.Context, *ais.Bucket) (time.Time, error)
	// Open is for the Store of a request that deletes without a job.
	Open func(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error)
}

// Take returns a cutoff that includes every write that was acknowledged before the call, and none that begins after it.
// For a cached bucket it takes two seconds, because it returns only when the cutoff's second is over.
func (t *Taker) Take(ctx context.Context, b *ais.Bucket) (c Cutoff, err error) {
	c.Stamp, err = t.Divide(ctx, b.ID)
	if err != nil || !b.Cached() {
		return c, err
	}
	date, err := t.BackendTime(ctx, b)
	if err != nil {
		return c, err
	}
	c.Second = date.Add(dateLag).Unix()
	return c, flow.Sleep(ctx, dateLag+time.Second)
}
