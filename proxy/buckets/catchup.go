package buckets

import (
	"context"
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/proxy/gate"
)

var (
	// indexCall returns the index that the primary has applied. Any other node answers StaleMap.
	indexCall = rpc.Method[rpc.None, ais.ControlIndex]{Path: "/control/index", Codec: rpc.JSON}
	// reachCall returns once a node has applied an index.
	reachCall = rpc.Method[ais.ControlIndex, rpc.None]{Path: "/control/reach", Codec: rpc.JSON}
)

const (
	// Patience is how long a request waits for a node to catch up.
	Patience = 2 * time.Second
	// waitingMax bounds the lookups that wait. One more is Unavailable.
	waitingMax = 64
)

// Table is the bucket table of the control state. *control.Buckets is one.
type Table = gate.BucketTable

// Config is what Buckets are made of.
type Config struct {
	Table   Table
	State   *nodestate.State
	Network rpc.Caller
	Primary func() ais.NodeID // 0 if none is known
	// SoleVoter reports whether only this node votes, so that no other can be primary. It may be nil.
	SoleVoter func() bool
	// Updated is called before a change of a bucket is acknowledged.
	Updated func(context.Context, *ais.Bucket)
	Log     *slog.Logger
}

// Buckets is a Table that catches up. It is safe for concurrent use.
type Buckets struct {
	Table
	config  Config
	life    context.Context // Bucket has no context of its own
	waiting chan struct{}
}

// New returns a table whose lookups stop waiting when life ends.
func New(life context.Context, c Config) *Buckets {
	return &Buckets{Table: c.Table, config: c, life: life, waiting: make(chan struct{}, waitingMax)}
}

// Bucket finds a bucket. It returns NotFound only if the primary does not have the bucket either.
func (k *Buckets) Bucket(name string) (*ais.Bucket, error) {
	b, err := k.Table.Bucket(name)
	if !ais.IsKind(err, ais.NotFound) || k.isPrimary() {
		return b, err
	}
	select {
	case k.waiting <- struct{}{}:
		defer func() { <-k.waiting }()
	default:
		return nil, ais.NounErrorf(ais.Unavailable, ais.NounBucket, "bucket %q is not known to this node, and too many such lookups are in progress: try again", name)
	}
	if err := k.catchUp(); err != nil {
		return nil, ais.NounErrorf(ais.Unavailable, ais.NounBucket, "cannot determine whether bucket %q exists: %w", name, err)
	}
	return k.Table.Bucket(name)
}

func (k *Buckets) isPrimary() bool { return k.config.Primary() == k.config.State.Self() }

// catchUp waits until this node has applied what the primary had applied when it was called.
func (k *Buckets) catchUp() error {
	ctx, cancel := context.WithTimeout(k.life, Patience)
	defer cancel()
	primary := k.config.Primary()
	if primary == 0 {
		return ais.Errorf(ais.Unavailable, "no primary is known")
	}
	index, err := indexCall.Call(ctx, k.config.Network, primary, rpc.None{})
	if err != nil {
		return err
	}
	return k.config.State.Reach(ctx, index)
}

// UpdateBucket changes a bucket. When it returns, every reachable node has applied the change. Any other node serves
// without it only until its lease expires.
func (k *Buckets) UpdateBucket(ctx context.Context, bucket ais.Bucket) (*ais.Bucket, error) {
	b, err := k.Table.UpdateBucket(ctx, bucket)
	if err == nil {
		k.spread(ctx, b.Revision)
		k.config.Updated(ctx, b)
	}
	return b, err
}

// CreateBucket adds a bucket. Other nodes catch up when they miss its name, so it waits for them only if they could find
// a snapshot under that name instead.
func (k *Buckets) CreateBucket(ctx context.Context, bucket ais.Bucket) (*ais.Bucket, error) {
	b, err := k.Table.CreateBucket(ctx, withDefaults(bucket, k.config.State.View().Config()))
	if _, _, mayHide := ais.SplitSnapshotName(bucket.Name); err == nil && mayHide {
		k.spread(ctx, b.Revision)
	}
	return b, err
}

// DeleteBucket deletes an empty bucket. When it returns, no reachable node finds that bucket under its name.
func (k *Buckets) DeleteBucket(ctx context.Context, name string) error {
	err := k.Table.DeleteBucket(ctx, name)
	if err == nil {
		k.spread(ctx, k.config.State.View().Index())
	}
	return err
}

var _ gate.Buckets = (*Buckets)(nil)

// KeepQuota implements gate.Buckets.
func (k *Buckets) KeepQuota(ctx context.Context, name string, q ais.Quota) error {
	if control.KeptQuota(k.config.State.View(), name) == q {
		return nil
	}
	_, _, err := k.config.State.Propose(ctx, control.QuotaKeep{Bucket: name, Bytes: q.Bytes, Objects: q.Objects})
	return err
}

// spread waits until each other node has applied an index or has failed to answer.
func (k *Buckets) spread(ctx context.Context, index ais.ControlIndex) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	flow.All(flow.Unlimited, k.config.State.Map().Nodes(), func(_ int, other cmap.Node) {
		if other.ID == k.config.State.Self() || other.State != cmap.Alive {
			return
		}
		if _, err := reachCall.Call(ctx, k.config.Network, other.ID, index); err != nil {
			k.config.Log.Debug("node has not confirmed a change", "node", other.ID, "err", err)
		}
	})
}

// Reach waits until this node has applied an index, for at most Patience.
func (k *Buckets) Reach(ctx context.Context, index ais.ControlIndex) error {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	return k.config.State.Reach(ctx, index)
}

// Serve adds the routes that other nodes call.
func (k *Buckets) Serve(m *transport.Mux) {
	k.config.State.Handle(m, indexCall.Handle(k.serveIndex), reachCall.Handle(k.serveReach))
}

func (k *Buckets) serveIndex(context.Context, ais.NodeID, rpc.None) (ais.ControlIndex, error) {
	state := k.config.State
	if !k.isPrimary() {
		return 0, ais.Errorf(ais.StaleMap, "node %s is not the primary", state.Self())
	}
	if k.config.SoleVoter != nil && k.config.SoleVoter() {
		return state.View().Index(), nil // it has no lease while it opens its stores
	}
	err := state.Lease() // without a lease there may be another primary; it may wait, so the index is read after it
	return state.View().Index(), err
}

func (k *Buckets) serveReach(ctx context.Context, _ ais.NodeID, index ais.ControlIndex) (rpc.None, error) {
	return rpc.None{}, k.Reach(ctx, index)
}
