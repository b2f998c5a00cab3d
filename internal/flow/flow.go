package flow

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Sleep waits for a duration. If ctx ends first, it returns the cause.
func Sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	if !Wait(ctx, t.C) {
		return context.Cause(ctx)
	}
	return nil
}

// Tick returns a channel that receives at the next multiple of a period. Loops that poll with it wake the process
// together, which costs an idle node far less than a wakeup for each. All nodes tick together too, so it is not for a loop
// that always calls other nodes.
func Tick(period time.Duration) <-chan time.Time {
	return time.After(period - time.Duration(time.Now().UnixNano())%period)
}

// Poll waits for a Tick. It reports false if ctx ends first.
func Poll(ctx context.Context, period time.Duration) bool {
	return Wait(ctx, Tick(period)) && ctx.Err() == nil
}

// Wait receives from a channel. It reports false if ctx ends first.
func Wait[T any](ctx context.Context, c <-chan T) bool {
	select {
	case <-c:
		return true
	case <-ctx.Done():
		return false
	}
}

// Pause waits for a duration or for wake, and reports whether ctx is still live.
func Pause(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	select {
	case <-time.After(d):
	case <-wake:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// Wake signals on a buffered channel, unless a signal is pending.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Unlimited is the limit under which all calls run at once.
const Unlimited = math.MaxInt

// Map calls do for 0 to count-1, at most limit at a time, and returns the results in that order.
func Map[R any](count, limit int, do func(i int) R) []R {
	results := make([]R, count)
	var next atomic.Int64
	work := func() {
		for i := int(next.Add(1)) - 1; i < count; i = int(next.Add(1)) - 1 {
			results[i] = do(i)
		}
	}
	var workers sync.WaitGroup
	for range min(limit, count) - 1 {
		workers.Go(work)
	}
	work()
	workers.Wait()
	return results
}

// All is Map for calls on items that have no result.
func All[T any](limit int, items []T, do func(i int, item T)) {
	Map(len(items), limit, func(i int) (none struct{}) {
		do(i, items[i])
		return none
	})
}

// Entries calls do for all entries of a map at once.
func Entries[K comparable, V any](m map[K]V, do func(K, V)) {
	All(Unlimited, slices.Collect(maps.Keys(m)), func(_ int, k K) { do(k, m[k]) })
}

// Each calls do for the items, at most limit at a time. The first error, or the end of ctx, cancels the running calls,
// skips the others and is returned.
func Each[T any](ctx context.Context, limit int, items []T, do func(context.Context, T) error) error {
	group, under := errgroup.WithContext(ctx)
	group.SetLimit(max(1, min(limit, len(items))))
	for _, item := range items {
		if under.Err() != nil {
			break
		}
		group.Go(func() error {
			if under.Err() != nil { // it has ended while this call waited for its turn
				return nil
			}
			return do(under, item)
		})
	}
	if group.Wait() != nil {
		return context.Cause(under) // that of ctx, if it ended first
	}
	return context.Cause(ctx)
}

// Gather calls get for 0 to count-1 at once, and returns the results in that order. The first error cancels the other
// calls and is returned.
func Gather[R any](ctx context.Context, count int, get func(ctx context.Context, i int) (R, error)) ([]R, error) {
	if count == 1 { // spares the context
		r, err := get(ctx, 0)
		return []R{r}, err
	}
	group, ctx := errgroup.WithContext(ctx)
	results := make([]R, count)
	for i := range count {
		group.Go(func() (err error) {
			results[i], err = get(ctx, i)
			return err
		})
	}
	return results, group.Wait()
}
