package clusterstore

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/objectio"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/xact/job"
)

const (
	// copyWorkers is how many objects of one message are copied at once at their home.
	copyWorkers = 16
	// copiesMost bounds the messages that a home works on; one more is refused as Unavailable.
	copiesMost = 64
	// copyTold is how often a home says how many bytes have moved.
	copyTold = time.Second
)

// CopyFor copies objects for a job, each at the home of its new place, and says of each what became of it. moved is told of
// objects and bytes as they move, by several goroutines. A name that failed by Unavailable may be asked for again.
func (s *Store) CopyFor(ctx context.Context, p job.Pass, c *ais.CopyRequest, moved func(objects, bytes int64)) []ais.CopyOutcome {
	done := make([]ais.CopyOutcome, len(c.Names))
	left := make([]int, len(c.Names))
	for i := range left {
		left[i] = i
	}
	w := wait{s: s}
	defer w.end()
	for len(left) > 0 {
		changed := s.config.Cluster.Changed()
		s.copyOnce(ctx, p, c, left, done, moved)
		again := left[:0]
		for _, i := range left {
			if done[i].Err != nil && (undone(done[i].Err) || passing(done[i].Err)) {
				again = append(again, i)
			}
		}
		if left = again; len(left) > 0 && !w.again(ctx, changed) {
			break
		}
	}
	for _, i := range left {
		done[i].Err = ais.Errorf(ais.Unavailable, "no node is serving this key at the moment: %w", done[i].Err)
	}
	return done
}

// copyOnce asks each home once.
func (s *Store) copyOnce(ctx context.Context, p job.Pass, c *ais.CopyRequest, left []int, done []ais.CopyOutcome, moved func(objects, bytes int64)) {
	m, homes := s.config.Cluster.Map(), map[ais.NodeID][]int{}
	for _, i := range left {
		home, err := s.home(m, c.To, c.Destination(i))
		if done[i] = (ais.CopyOutcome{Err: err}); err == nil {
			homes[home] = append(homes[home], i)
		}
	}
	var asking sync.WaitGroup
	for home, which := range homes {
		asking.Go(func() {
			mine := &ais.CopyRequest{From: c.From, To: c.To, Before: c.Before, Names: make([]string, len(which))}
			for k, i := range which {
				mine.Names[k] = c.Names[i]
				if c.As != nil {
					mine.As = append(mine.As, c.As[i])
				}
				done[i].Err = ais.Errorf(ais.Unavailable, "node %s returned no result for this key", home)
			}
			each := func(k int, o ais.CopyOutcome) {
				if done[which[k]] = o; o.Copied {
					moved(1, 0)
				}
			}
			bytes := func(n int64) { moved(0, n) }
			var err error
			if home == s.config.Self {
				err = s.guarded(ctx, &p, func(ctx context.Context) { s.copyHere(ctx, mine, each, bytes) })
			} else {
				err = s.askCopy(ctx, home, p, mine, each, bytes)
			}
			for _, i := range which {
				if err != nil && done[i].Err != nil {
					done[i].Err = err
				}
			}
		})
	}
	asking.Wait()
}

// askCopy has another home copy, and hears how it goes.
func (s *Store) askCopy(ctx context.Context, home ais.NodeID, p job.Pass, c *ais.CopyRequest, each func(int, ais.CopyOutcome), moved func(int64)) error {
	to, err := s.address(home)
	if err != nil {
		return err
	}
	stream, err := s.config.Network.Open(ctx, to, routeCopyFor)
	if err != nil {
		return err
	}
	defer stream.Close()
	if err := stream.Send(ctx, nil, appendCopy(appendPass(nil, p), c)); err != nil {
		return err
	}
	for {
		_, frame, err := stream.Receive(ctx)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		told, err := decodeCopied(frame, len(c.Names))
		if err != nil {
			return err
		}
		moved(told.bytes)
		for i, k := range told.which {
			each(k, told.outcomes[i])
		}
	}
}

// serveCopyFor copies what this node is the home of for another node: one frame says what, those of the answer how it goes.
func (s *Store) serveCopyFor(ctx context.Context, stream transport.Stream) error {
	_, request, err := stream.Receive(ctx)
	if err != nil {
		return ended(err)
	}
	p, request, err := cutPass(request)
	if err != nil {
		return err
	}
	from, to, c, err := decodeCopy(request)
	if err != nil {
		return err
	}
	if c.From, err = s.config.Cluster.Bucket(from.id, from.revision); err != nil {
		return err
	}
	if c.To, err = s.config.Cluster.Bucket(to.id, to.revision); err != nil {
		return err
	}
	under, leave, err := s.config.Guard.Enter(ctx, p)
	if err != nil {
		return err
	}
	defer leave()
	under, stop := context.WithCancel(under)
	var mu sync.Mutex
	var news copied
	ready := make(chan struct{})
	defer func() { stop(); <-ready }()
	go func() {
		defer close(ready)
		s.copyHere(under, c, func(i int, o ais.CopyOutcome) {
			mu.Lock()
			defer mu.Unlock()
			news.which, news.outcomes = append(news.which, i), append(news.outcomes, o)
		}, func(n int64) {
			mu.Lock()
			defer mu.Unlock()
			news.bytes += n
		})
	}()
	tick := time.NewTicker(copyTold)
	defer tick.Stop()
	for last := false; !last; {
		select {
		case <-ready:
			last = true
		case <-tick.C:
		}
		mu.Lock()
		frame := news.appendTo(nil)
		news = copied{}
		mu.Unlock()
		if err := stream.Send(under, nil, frame); err != nil {
			if why := context.Cause(under); why != nil {
				return why // the job has another runner, or is over
			}
			return ended(err)
		}
	}
	return nil
}

// copyHere copies what this node is the home of.
func (s *Store) copyHere(ctx context.Context, c *ais.CopyRequest, each func(int, ais.CopyOutcome), moved func(int64)) {
	flow.All(copyWorkers, c.Names, func(i int, _ string) {
		size, err := s.copyOne(ctx, c, c.Names[i], c.Destination(i), moved)
		o := ais.CopyOutcome{Copied: err == nil, Size: size, Err: err}
		if gone := ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket; gone || ais.IsKind(err, ais.Precondition) {
			o.Err = nil
		}
		each(i, o)
	})
}

func (s *Store) copyOne(ctx context.Context, c *ais.CopyRequest, name, as string, moved func(int64)) (int64, error) {
	if s.config.Own == nil {
		return 0, ais.Errorf(ais.StaleMap, "this node is not a target and stores no objects")
	}
	r, err := s.Open(ctx, c.From, name, nil)
	if err != nil {
		return 0, err
	}
	defer r.Close()
	o := r.Object()
	if err := o.CheckContent(); err != nil {
		return 0, ais.Errorf(ais.Invalid, "%w", err) // Precondition would count as written by a client
	}
	a := o.Attributes
	lock, _ := c.To.ObjectLock()
	a.Retention, a.LegalHold, a.ACL = lock.Retention(s.config.Time.Latest()), ais.LegalHoldNone, nil // what was copied keeps its own
	body := objectio.NewReader(ctx, r, 0, o.Size)
	defer body.Close()
	body.Progress = moved
	put := &ais.PutRequest{Bucket: c.To, Name: as, Origin: ais.OriginCopy, Size: o.Size, Body: body,
		Seal: func() (ais.Attributes, error) { return a, nil }, Condition: ais.Condition{IfUnmodifiedSince: c.Before}}
	if s.config.Admit != nil {
		a.Owner = c.To.Owner
		if err := s.config.Admit(ctx, put, &a); err != nil {
			return 0, err
		}
	}
	if _, err := s.config.Own.Put(ctx, put); err != nil {
		return 0, err
	}
	return o.Size, nil
}
