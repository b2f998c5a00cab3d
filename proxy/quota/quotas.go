package quota

import (
	"context"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

const (
	// reuseMax is how long a measurement is used.
	reuseMax = time.Second
	// spendDivisor: between two measurements, all targets together admit at most this part of the room that was left.
	spendDivisor = 16
	// A write that fits only without the other writes under way waits for their outcome: so often, and so long each time.
	contendedTries = 10
	contendedPause = 100 * time.Millisecond
)

// Quotas decides whether the writes that this node is the home of fit into the quotas of their buckets and of the
// users who own those.
type Quotas struct {
	// Measure is Rounds.Sum.
	Measure func(context.Context, []*ais.Bucket) (ais.BucketUsage, error)
	// Targets returns the number of targets that admit writes.
	Targets func() int
	// View returns the control state.
	View func() *control.View

	mu       sync.Mutex
	accounts map[accountID]*account
	pruneAt  int // the number of accounts at which idle ones are dropped
}

// Members returns a function for Quotas.Targets. Every write calls it, so it counts only once for each map.
func Members(newest func() *cmap.Map) func() int {
	type counted struct {
		m       *cmap.Map
		members int
	}
	var last atomic.Pointer[counted]
	return func() int {
		m, c := newest(), last.Load()
		if c == nil || c.m != m {
			c = &counted{m, len(m.Members())}
			last.Store(c)
		}
		return c.members
	}
}

// growth is what writes add to the two figures that a quota limits.
type growth struct{ bytes, objects int64 }

func (g growth) plus(o growth) growth  { return growth{g.bytes + o.bytes, g.objects + o.objects} }
func (g growth) minus(o growth) growth { return growth{g.bytes - o.bytes, g.objects - o.objects} }

// exceeds reports whether g, on top of used, passes a limit. A figure that does not grow passes none.
func (g growth) exceeds(q ais.Quota, used growth) (bytes, objects bool) {
	return q.Bytes > 0 && g.bytes > 0 && g.bytes > q.Bytes-used.bytes, q.Objects > 0 && g.objects > 0 && g.objects > q.Objects-used.objects
}

func (g growth) fits(q ais.Quota, used growth) bool {
	bytes, objects := g.exceeds(q, used)
	return !bytes && !objects
}

// account is what this node knows of one bucket, or of all buckets of one user. Quotas.mu guards it.
type account struct {
	measuring chan struct{} // a lock of capacity 1
	started   int           // measurements
	users     int           // calls of admit, and reservations
	last      measurement
	reserved  growth // by the writes under way
	stored    growth // by all writes that have ended; it only grows
}

type measurement struct {
	number      int // 0: there is none yet
	at          time.Time
	used        growth
	approximate bool
	stored      growth // account.stored when it began
}

func (a *account) recent() bool { return a.last.number > 0 && time.Since(a.last.at) < reuseMax }

// unmeasured is what this node has admitted, and the last measurement may lack.
func (a *account) unmeasured() growth { return a.stored.minus(a.last.stored).plus(a.reserved) }

// reservation is the room that one write has been granted.
type reservation struct {
	quotas  *Quotas
	account *account
	growth  growth
}

// end gives the room back. If the write may have been stored, it counts until the next measurement.
func (r *reservation) end(stored bool) {
	r.quotas.mu.Lock()
	defer r.quotas.mu.Unlock()
	r.account.users--
	r.account.reserved = r.account.reserved.minus(r.growth)
	if stored {
		r.account.stored = r.account.stored.plus(r.growth)
	}
}

// admit reserves room for a write that adds at most most. Near a limit it calls replaced for what the write removes.
func (q *Quotas) admit(ctx context.Context, l limit, most growth, replaced func() (growth, error)) (*reservation, error) {
	r := &reservation{quotas: q, account: q.open(l.id())}
	if r.takeFromShare(l.Quota, most) {
		return r, nil
	}
	gone, err := replaced()
	if err == nil {
		g := most.minus(gone)
		err = r.takeMeasured(ctx, l, growth{max(g.bytes, 0), max(g.objects, 0)})
	}
	if err != nil {
		r.end(false)
		return nil, err
	}
	return r, nil
}

func (q *Quotas) open(id accountID) *account {
	q.mu.Lock()
	defer q.mu.Unlock()
	a := q.accounts[id]
	if a == nil {
		if q.accounts == nil {
			q.accounts = map[accountID]*account{}
		}
		if len(q.accounts) >= q.pruneAt {
			maps.DeleteFunc(q.accounts, func(_ accountID, a *account) bool { return a.users == 0 && !a.recent() })
			q.pruneAt = 2*len(q.accounts) + 64
		}
		a = &account{measuring: make(chan struct{}, 1)}
		q.accounts[id] = a
	}
	a.users++
	return a
}

// takeFromShare reserves g without a new measurement, if this node's share of the room covers it.
func (r *reservation) takeFromShare(quota ais.Quota, g growth) bool {
	shares := int64(spendDivisor * max(r.quotas.Targets(), 1))
	r.quotas.mu.Lock()
	defer r.quotas.mu.Unlock()
	a := r.account
	spent := a.unmeasured().plus(g)
	if !a.recent() || quota.Bytes > 0 && spent.bytes > (quota.Bytes-a.last.used.bytes)/shares ||
		quota.Objects > 0 && spent.objects > (quota.Objects-a.last.used.objects)/shares {
		return false
	}
	r.growth, a.reserved = g, a.reserved.plus(g)
	return true
}

// takeMeasured reserves g if it fits by a new measurement.
func (r *reservation) takeMeasured(ctx context.Context, l limit, g growth) error {
	quota, a := l.Quota, r.account
	if g.fits(quota, growth{quota.Bytes, quota.Objects}) {
		return nil // it adds nothing that is limited
	}
	for try := 1; ; try++ {
		if err := r.quotas.measure(ctx, l, a); err != nil {
			return err
		}
		r.quotas.mu.Lock()
		measured, used := a.last.used, a.last.used.plus(a.unmeasured())
		fits := g.fits(quota, used)
		if fits {
			r.growth, a.reserved = g, a.reserved.plus(g)
		}
		r.quotas.mu.Unlock()
		switch {
		case fits:
			return nil
		case !g.fits(quota, measured):
			return l.exceeded(measured, g)
		case try == contendedTries:
			return l.exceeded(used, g)
		}
		// The other writes may fail, or be in the measurement already.
		if flow.Sleep(ctx, contendedPause) != nil {
			return canceled(ctx)
		}
	}
}

// measure returns once a.last is a measurement that began after the call. Concurrent callers share one. An approximate
// measurement is expensive, and another would be no better, so a recent one is kept.
func (q *Quotas) measure(ctx context.Context, l limit, a *account) error {
	q.mu.Lock()
	before := a.started
	q.mu.Unlock()
	select {
	case a.measuring <- struct{}{}:
		defer func() { <-a.measuring }()
	case <-ctx.Done():
		return canceled(ctx)
	}
	q.mu.Lock()
	if a.last.number > before || a.last.approximate && a.recent() {
		q.mu.Unlock()
		return nil
	}
	a.started++
	next := measurement{number: a.started, stored: a.stored}
	q.mu.Unlock()
	u, err := q.usage(ctx, l)
	if err != nil {
		return err
	}
	next.at, next.approximate, next.used = time.Now(), u.Approximate, growth{u.Bytes + u.UploadBytes, u.Objects}
	q.mu.Lock()
	defer q.mu.Unlock()
	if u.Incomplete { // data that cannot be reached has not been deleted
		next.used = growth{max(next.used.bytes, a.last.used.bytes), max(next.used.objects, a.last.used.objects)}
	}
	a.last = next
	return nil
}

func canceled(ctx context.Context) error {
	return ais.Errorf(ais.Canceled, "check the bucket's quota: %w", context.Cause(ctx))
}
