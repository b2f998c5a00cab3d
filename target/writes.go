package target

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// writeCount counts the writes under way in each bucket.
type writeCount struct {
	mu   sync.Mutex
	open map[ais.BucketID]int
	left *sync.Cond

	// uploads counts requests with a body, of all buckets. They are in open only once the body has arrived, so that a
	// bucket's deletion does not wait for a client.
	uploads atomic.Int64
}

// beginUpload lets an upload receive its body if the bucket takes writes; endUpload must follow.
func (t *Target) beginUpload(ctx context.Context, b ais.BucketID) error {
	if err := t.awaitDeletion(ctx, b, deletionWaitEarly, t.opt.BucketOpen); err != nil {
		return err
	}
	t.writes.uploads.Add(1)
	return nil
}

func (t *Target) endUpload() { t.writes.uploads.Add(-1) }

// How long an upload waits for the outcome of its bucket's deletion.
const (
	deletionWaitEarly = time.Second      // before the body: the outcome may just not have reached this node
	deletionWait      = 10 * time.Second // after the body, which is costly to send again
)

// awaitDeletion calls try until the bucket is no longer being deleted, or the time is up.
func (t *Target) awaitDeletion(ctx context.Context, b ais.BucketID, left time.Duration, try func(ais.BucketID) error) error {
	for ; ; left -= askAgain {
		if err := try(b); err == nil || !ais.IsKind(err, ais.Unavailable) || left <= 0 || ctx.Err() != nil {
			return err
		}
		_ = flow.Sleep(ctx, askAgain)
	}
}

// enter lets a write in if the bucket takes writes; leave must follow.
func (t *Target) enter(b ais.BucketID) error {
	t.budget.Served()
	t.writes.mu.Lock()
	t.writes.open[b]++
	t.writes.mu.Unlock()
	// Asked after it is counted: either the mark of deletion is seen here, or Empty sees the count.
	if err := t.opt.BucketOpen(b); err != nil {
		t.leave(b)
		return err
	}
	return nil
}

// newest is a bucket as it is now.
func (t *Target) newest(b *ais.Bucket) *ais.Bucket {
	if now, ok := t.opt.Bucket(b.ID); ok && now.Revision >= b.Revision {
		return now
	}
	return b
}

func (t *Target) leave(b ais.BucketID) {
	t.writes.mu.Lock()
	defer t.writes.mu.Unlock()
	if t.writes.open[b]--; t.writes.open[b] == 0 {
		delete(t.writes.open, b)
		t.writes.left.Broadcast()
	}
}

// Quiesce waits for the writes of a bucket that were let in before it was marked as going. Then what a list
// shows of the bucket is all there is, and will be.
func (t *Target) Quiesce(ctx context.Context, b *ais.Bucket) error {
	stop := context.AfterFunc(ctx, func() {
		t.writes.mu.Lock()
		defer t.writes.mu.Unlock()
		t.writes.left.Broadcast()
	})
	defer stop()
	t.writes.mu.Lock()
	for t.writes.open[b.ID] > 0 && ctx.Err() == nil {
		t.writes.left.Wait()
	}
	t.writes.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "waiting for writes of bucket %s: %w", b.Name, err)
	}
	if t.slots.Writing(b.ID) {
		return ais.Errorf(ais.Unavailable, "a write to bucket %s is still being replicated", b.Name)
	}
	return nil
}
