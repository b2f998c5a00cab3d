package buckets

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

var drainCall = rpc.Method[drainRequest, rpc.None]{Path: "/target/drain"}

const (
	// thawEvery is how often each node looks for abandoned freezes.
	thawEvery = time.Second
	// noKeys is a prefix that no key has, because it is not UTF-8.
	noKeys = "\xfe"
)

// Drainer is this node's target.
type Drainer interface {
	Drain(ctx context.Context, b *ais.Bucket) error
}

// Snapshots takes and removes the snapshots of buckets. It is safe for concurrent use.
type Snapshots struct {
	buckets *Buckets
	state   *nodestate.State
	own     Drainer
	objects Lister
	taking  sync.Map // has the id of each bucket for which Take runs on this node
}

// NewSnapshots returns the service of one node.
func NewSnapshots(b *Buckets, own Drainer, objects Lister) *Snapshots {
	return &Snapshots{buckets: b, state: b.config.State, own: own, objects: objects}
}

// Take takes a snapshot. The writes of the bucket wait meanwhile, so the snapshot is of one moment on all targets.
func (s *Snapshots) Take(ctx context.Context, b *ais.Bucket, name string) (ais.Snapshot, error) {
	if _, busy := s.taking.LoadOrStore(b.ID, true); busy {
		return ais.Snapshot{}, ais.NounErrorf(ais.Unavailable, ais.NounSnapshot, "another snapshot of bucket %q is being taken", b.Name)
	}
	defer s.taking.Delete(b.ID) // after a failure, Run then ends the freeze

	// A failover or a stuck write is waited for before any client has to wait too.
	if err := s.drain(ctx, b); err != nil {
		return ais.Snapshot{}, err
	}
	self, _ := s.state.Map().Node(s.state.Self())
	_, frozen, err := s.state.Propose(ctx, control.BucketFreeze{ID: b.ID, Snapshot: name, Node: self.ID, Epoch: self.Epoch})
	if err != nil {
		return ais.Snapshot{}, err
	}
	if err := s.state.Reach(ctx, frozen.Index); err != nil {
		return ais.Snapshot{}, err
	}
	if err := s.drain(ctx, b); err != nil {
		return ais.Snapshot{}, err
	}
	thaw := control.BucketThaw{ID: b.ID, Freeze: frozen.Index, Snapshot: name, CreatedUnix: s.state.Time.Now().UnixMilli()}
	at, _, err := s.state.Propose(ctx, thaw)
	if err != nil {
		return ais.Snapshot{}, err
	}
	s.buckets.spread(ctx, at)
	if b, err = s.state.Bucket(b.ID, 0); err != nil {
		return ais.Snapshot{}, err
	}
	return b.Snapshot(name)
}

// Cut returns a cut that is above all acknowledged writes of a bucket, and below all that begin after it has returned.
// No write waits for it, so it is not one moment on all targets.
func (s *Snapshots) Cut(ctx context.Context, b *ais.Bucket) (ais.Cut, error) {
	at, _, err := s.state.Propose(ctx, control.BucketCut{ID: b.ID})
	if err != nil {
		return ais.Cut{}, err
	}
	if err := s.state.Reach(ctx, at); err != nil {
		return ais.Cut{}, err
	}
	if b, err = s.state.Bucket(b.ID, 0); err != nil {
		return ais.Cut{}, err
	}
	return b.Cut, s.drain(ctx, b)
}

// Remove removes a snapshot. Its versions are then like any others.
func (s *Snapshots) Remove(ctx context.Context, b *ais.Bucket, name string) error {
	if _, err := b.Snapshot(name); err != nil {
		return err
	}
	at, _, err := s.state.Propose(ctx, control.BucketUnsnapshot{ID: b.ID, Snapshot: name})
	if err == nil {
		s.buckets.spread(ctx, at)
	}
	return err
}

// drain returns when every node that can write to the bucket has this node's control state, and its earlier writes
// have ended.
func (s *Snapshots) drain(ctx context.Context, b *ais.Bucket) error {
	ctx, cancel := context.WithTimeout(ctx, nodestate.FreezeMax)
	defer cancel()
	err := s.drainAlive(ctx, b)
	for err != nil && !ais.IsKind(err, ais.NotFound) && flow.Sleep(ctx, retryPause) == nil {
		err = s.drainAlive(ctx, b)
	}
	if err == nil { // a listing succeeds only when no other node can be the home of a slot any more
		_, err = s.objects.List(ctx, &ais.ListRequest{Bucket: b, Prefix: noKeys, CopiesOnly: true, Limit: 1})
	}
	if err != nil && !ais.IsKind(err, ais.NotFound) {
		return ais.NounErrorf(ais.Unavailable, ais.NounSnapshot, "not all keys of bucket %q are available now: %w", b.Name, err)
	}
	return err
}

// drainAlive gives up when the map changes, because a target that it waits for may then be down.
func (s *Snapshots) drainAlive(ctx context.Context, b *ais.Bucket) error {
	view := s.state.View()
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watch.Go(func() {
		defer cancel()
		_ = s.state.Await(ctx, func(v *control.View) bool { return v.Map().Version() != view.Map().Version() }) // or ctx has ended
	})
	q := drainRequest{Bucket: uint64(b.ID), Index: uint64(view.Index())}
	return flow.Each(ctx, flow.Unlimited, view.Map().Members(), func(ctx context.Context, n *cmap.Node) (err error) {
		switch {
		case n.State != cmap.Alive:
		case n.ID == s.state.Self():
			_, err = s.serveDrain(ctx, n.ID, q)
		default:
			_, err = drainCall.Call(ctx, s.buckets.config.Network, n.ID, q)
		}
		return err
	})
}

// Serve adds the route that other nodes call on a target.
func (s *Snapshots) Serve(m *transport.Mux) { s.state.Handle(m, drainCall.Handle(s.serveDrain)) }

func (s *Snapshots) serveDrain(ctx context.Context, _ ais.NodeID, r drainRequest) (rpc.None, error) {
	if err := s.state.Reach(ctx, ais.ControlIndex(r.Index)); err != nil {
		return rpc.None{}, err
	}
	b, err := s.state.Bucket(ais.BucketID(r.Bucket), 0)
	if err != nil {
		return rpc.None{}, err
	}
	return rpc.None{}, s.own.Drain(ctx, b)
}

// Run ends the freezes that will give no snapshot, until ctx ends. That is always safe: Take then fails.
func (s *Snapshots) Run(ctx context.Context) error {
	var thawed ais.ControlIndex // no bucket was frozen at this index
	for flow.Poll(ctx, thawEvery) {
		view := s.state.View()
		if view.Index() != thawed && s.thawAbandoned(ctx, view) == 0 {
			thawed = view.Index()
		}
	}
	return nil
}

// thawAbandoned returns the number of buckets that are frozen in the view.
func (s *Snapshots) thawAbandoned(ctx context.Context, view *control.View) (frozen int) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	for _, b := range view.Buckets() {
		if b.Freeze == nil {
			continue
		}
		frozen++
		if !s.abandoned(view.Map(), b) {
			continue
		}
		if _, _, err := s.state.Propose(ctx, control.BucketThaw{ID: b.ID, Freeze: b.Freeze.Index}); err != nil {
			s.buckets.config.Log.Debug("cannot end an interrupted snapshot", "bucket", b.Name, "err", err)
		}
	}
	return frozen
}

// abandoned reports whether this node has to end a freeze: its own, or as the primary that of a node which is gone.
func (s *Snapshots) abandoned(m *cmap.Map, b *ais.Bucket) bool {
	if b.Freeze.Node == s.state.Self() {
		_, running := s.taking.Load(b.ID)
		return !running
	}
	n, known := m.Node(b.Freeze.Node)
	return s.buckets.isPrimary() && (!known || n.Epoch != b.Freeze.Epoch || n.State != cmap.Alive)
}
