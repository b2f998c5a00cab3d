package replicate

import (
	"context"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

const (
	workers    = 16
	probeEvery = time.Second
)

// item is a key to replicate.
type item struct {
	name    string
	deleted ais.Stamp // the newest deletion of one of its versions that the feed has reported; zero if none
}

// replicate brings the copies of some keys up to date, and records the outcomes. from covers the failures that do not
// fit the list. After an error the batch must be repeated.
func (r *run) replicate(ctx context.Context, items []item, from rewind) error {
	outcomes, err := r.each(ctx, len(items), func(ctx context.Context, d destination, i int) error { return r.sync(ctx, d, items[i]) })
	if err != nil {
		return err
	}
	overflow := false
	for i, it := range items {
		overflow = !r.note(it, outcomes[i], now()) || overflow
	}
	if overflow {
		r.overflow(r.bucket, from, now())
	}
	return nil
}

func (r *run) destination(ctx context.Context) (destination, error) {
	c, err := r.Remote(ctx, r.to.Remote)
	d := destination{Bucket: c.Bucket(r.to.Bucket), at: r.to}
	d.literal = sync.OnceValues(func() (bool, error) { return d.probeLiteral(ctx) })
	return d, err
}

// each calls do for count keys, several at a time. No error of one key says whether the others would fail too, so a
// failure is followed by a probe of the destination. Only if that fails does the batch end with an error.
func (r *run) each(ctx context.Context, count int, do func(context.Context, destination, int) error) ([]error, error) {
	if count == 0 {
		return nil, nil
	}
	d, err := r.destination(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var probe struct {
		sync.Mutex
		last time.Time
	}
	var next, unanswered atomic.Int64
	d.trace = &httptrace.ClientTrace{WroteHeaders: func() { unanswered.Add(1) }, GotFirstResponseByte: func() { unanswered.Add(-1) }}
	outcomes := make([]error, count)
	var all sync.WaitGroup
	for range min(workers, count) {
		all.Go(func() {
			for i := int(next.Add(1) - 1); i < count && ctx.Err() == nil; i = int(next.Add(1) - 1) {
				if err := r.checkBound(); err != nil {
					cancel(err)
					return
				}
				outcomes[i] = do(ctx, d, i)
				if r.task.Pulse(); outcomes[i] == nil || ais.NounOf(outcomes[i]) == nounSkipped {
					continue
				}
				probe.Lock()
				if time.Since(probe.last) >= probeEvery {
					if err := d.Probe(ctx, d.at.Prefix); err != nil {
						cancel(err)
					}
					probe.last = time.Now()
				}
				probe.Unlock()
			}
		})
	}
	all.Wait()
	if unanswered.Load() > 0 {
		r.doubt(now())
	}
	return outcomes, context.Cause(ctx)
}
