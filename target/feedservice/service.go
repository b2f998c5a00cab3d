package feedservice

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target"
)

const (
	patience   = 10 * time.Second // after it, a page is not attempted again
	attemptMax = 30 * time.Second // of one attempt under an unchanged map
	retryAfter = 100 * time.Millisecond
	expireTick = 2 * time.Second
)

var (
	clockCall = rpc.Method[feed.Query, feed.Clock]{Path: "/feed/clock"}
	partCall  = rpc.Method[feed.Query, feed.Part]{Path: "/feed/part"}
	rowsCall  = rpc.Method[feed.Query, feed.Rows]{Path: "/feed/rows"}
)

// Service is one node's share of the change feeds. It is safe for concurrent use.
type Service struct {
	State   *nodestate.State
	Network rpc.Caller                                             // to other nodes
	Target  func() (*target.Target, error)                         // fails until the disks are open and checked, and on a node without any
	Update  func(context.Context, ais.Bucket) (*ais.Bucket, error) // refused if the bucket has changed
	// NeedsAfter returns the position after which a bucket's tombstones are kept, however old they are.
	NeedsAfter func(*control.View, *ais.Bucket) feed.Position
	Log        *slog.Logger

	handled atomic.Uint64 // the ais.LSN of the last loss of this target that has expired the cursors it concerns
}

// Changes implements replicate.Feed.
func (s *Service) Changes(ctx context.Context, bucket ais.BucketID, cursor string, limit int) (page *ais.ChangePage, err error) {
	err = s.repeat(ctx, bucket, patience, func(ctx context.Context, m *cmap.Map, b *ais.Bucket) (err error) {
		page, err = feed.Read(ctx, homes{s}, m, b, cursor, limit)
		return err
	})
	if err != nil {
		return nil, err
	}
	return page, nil
}

// Divide is feed.Divide. It waits until a target that has failed is marked down.
func (s *Service) Divide(ctx context.Context, bucket ais.BucketID) (stamp ais.Stamp, err error) {
	err = s.repeat(ctx, bucket, patience+3*s.State.LeaseMost(), func(ctx context.Context, m *cmap.Map, b *ais.Bucket) (err error) {
		stamp, err = feed.Divide(ctx, homes{s}, m, b)
		return err
	})
	return stamp, err
}

// repeat attempts a question to all homes until they have answered it, or a time has passed.
func (s *Service) repeat(ctx context.Context, bucket ais.BucketID, patience time.Duration, ask func(context.Context, *cmap.Map, *ais.Bucket) error) error {
	for end := time.Now().Add(patience); ; {
		view := s.State.View()
		b, ok := view.BucketByID(bucket)
		if !ok {
			return ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket was deleted")
		}
		err := s.attempt(ctx, view, func(ctx context.Context) error { return ask(ctx, view.Map(), b) })
		switch {
		case ctx.Err() != nil:
			return ais.Errorf(ais.Canceled, "change feed: %w", context.Cause(ctx))
		case !ais.IsKind(err, ais.StaleMap) && !ais.IsKind(err, ais.Unavailable):
			return err
		case time.Now().After(end) || ais.NounOf(err) == ais.NounLost:
			return ais.Errorf(ais.Unavailable, "%w", err)
		}
		_ = flow.Sleep(ctx, retryAfter)
	}
}

// Stamp implements clusterstore.Config.Stamp. The epoch of the stamp is not the home's.
func (s *Service) Stamp(ctx context.Context, home ais.NodeID, under ais.MapVersion) (now ais.Stamp, err error) {
	view := s.State.View()
	if view.Map().Version() != under {
		return now, ais.Errorf(ais.StaleMap, "map %d is not the current one", under)
	}
	err = s.attempt(ctx, view, func(ctx context.Context) error {
		clock, err := homes{s}.Clock(ctx, home, feed.Query{Map: under})
		now = clock.Now.Stamp()
		return err
	})
	return now, err
}

// attempt runs do until it ends or the map changes, so that it does not wait for a node that has been marked down.
func (s *Service) attempt(ctx context.Context, view *control.View, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, attemptMax)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer cancel()
		_ = s.State.Await(ctx, func(v *control.View) bool { return v.Map().Version() != view.Map().Version() }) // ends with ctx
	}()
	err := do(ctx)
	if err != nil && ctx.Err() != nil || ais.IsKind(err, ais.Canceled) {
		err = ais.Errorf(ais.Unavailable, "change feed: not all targets have answered: %w", err)
	}
	cancel()
	<-ended
	return err
}

// Expire advances the state of all feeds until ctx ends. The primary runs it.
func (s *Service) Expire(ctx context.Context) {
	for ; ctx.Err() == nil; flow.Poll(ctx, expireTick) {
		view := s.State.View()
		retention := view.Config().Get(control.FeedRetention).Duration()
		for _, b := range view.Buckets() {
			if !b.HasFeed() || b.Deleting {
				continue
			}
			state, err := feed.StateOf(b)
			if err == nil && state.Due(s.State.Time.Earliest(), retention) && !state.Passes(s.NeedsAfter(view, b)) {
				err = s.attempt(ctx, view, func(ctx context.Context) error {
					end, err := feed.Tail(ctx, homes{s}, view.Map(), b)
					if err != nil {
						return err
					}
					next := *b
					state.Advance(end, s.State.Time.Latest()).Store(&next)
					_, err = s.Update(ctx, next)
					return err
				})
			}
			if err != nil {
				s.Log.Debug("old cursors of a change feed are not expired yet", "bucket", b.Name, "err", err)
			}
		}
	}
}

// homes implements feed.Homes.
type homes struct{ *Service }

func (h homes) Clock(ctx context.Context, home ais.NodeID, q feed.Query) (feed.Clock, error) {
	if home == h.State.Self() {
		return h.serveClock(ctx, home, q)
	}
	return clockCall.Call(ctx, h.Network, home, q)
}

func (h homes) Part(ctx context.Context, home ais.NodeID, q feed.Query) (feed.Part, error) {
	if home == h.State.Self() {
		return h.servePart(ctx, home, q)
	}
	return partCall.Call(ctx, h.Network, home, q)
}

// Routes returns the calls that other nodes make.
func (s *Service) Routes() []rpc.Route {
	return []rpc.Route{clockCall.Handle(s.serveClock), partCall.Handle(s.servePart), rowsCall.Handle(s.serveRows)}
}

// open returns this node's target and the bucket of a query.
func (s *Service) open(q feed.Query) (target.Feed, *ais.Bucket, error) {
	t, err := s.Target()
	if err != nil {
		return target.Feed{}, nil, err
	}
	b, err := s.State.Bucket(q.Bucket, q.Revision)
	return target.Feed{Target: t, Ask: func(ctx context.Context, to ais.NodeID, q feed.Query) (feed.Rows, error) {
		return rowsCall.Call(ctx, s.Network, to, q)
	}}, b, err
}

func (s *Service) serveClock(ctx context.Context, _ ais.NodeID, q feed.Query) (feed.Clock, error) {
	if q.Bucket != 0 { // Stamp names none
		if _, _, err := s.open(q); err != nil {
			return feed.Clock{}, err
		}
	}
	t, err := s.Target()
	if err != nil {
		return feed.Clock{}, err
	}
	return target.Feed{Target: t}.Clock(ctx, q)
}

func (s *Service) servePart(ctx context.Context, _ ais.NodeID, q feed.Query) (feed.Part, error) {
	f, b, err := s.open(q)
	if err != nil {
		return feed.Part{}, err
	}
	part, err := f.Part(ctx, b, q)
	return part, cmp.Or(err, s.checkLosses(f.Target))
}

func (s *Service) serveRows(ctx context.Context, _ ais.NodeID, q feed.Query) (feed.Rows, error) {
	f, _, err := s.open(q)
	if err != nil {
		return feed.Rows{}, err
	}
	rows, err := f.Rows(ctx, q)
	return rows, cmp.Or(err, s.checkLosses(f.Target))
}
