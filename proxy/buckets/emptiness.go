package buckets

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

var emptyCall = rpc.Method[request, reply]{Path: "/target/empty", Codec: rpc.JSON}

type request struct {
	Bucket ais.BucketID     `json:"bucket"`
	Index  ais.ControlIndex `json:"index"` // of the caller's state
}

type reply struct {
	Empty bool `json:"empty"`
}

// Quiescer is this node's target.
type Quiescer interface {
	Quiesce(ctx context.Context, b *ais.Bucket) error
}

// Lister lists a bucket across all targets.
type Lister interface {
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
	ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error)
}

// Emptiness implements control.Emptiness, and answers the checkers of other nodes.
type Emptiness struct {
	state   *nodestate.State
	network rpc.Caller
	own     Quiescer
	objects Lister
}

// NewEmptiness returns the checker of one node.
func NewEmptiness(state *nodestate.State, network rpc.Caller, own Quiescer, objects Lister) *Emptiness {
	return &Emptiness{state: state, network: network, own: own, objects: objects}
}

// A target that does not answer is asked again every retryPause, for retryTime after the first failure: it returns, or is marked down.
const (
	retryPause = 100 * time.Millisecond
	retryTime  = 10 * time.Second
)

// Empty implements control.Emptiness. It fails if a serving target does not answer within retryTime.
func (c *Emptiness) Empty(ctx context.Context, b *ais.Bucket) (bool, error) {
	var began time.Time
	for {
		empty, err := c.askAll(ctx, b)
		if err == nil && empty {
			return c.listsNothing(ctx, b)
		}
		if began.IsZero() { // the first call may have waited until a frozen target was marked down
			began = time.Now()
		}
		temporary := ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.StaleMap) || ais.IsKind(err, ais.Canceled)
		if !temporary || time.Since(began) >= retryTime {
			return false, err
		}
		select {
		case <-time.After(retryPause):
		case <-ctx.Done():
			return false, err
		}
	}
}

// askAll has every serving target finish its writes to the bucket.
func (c *Emptiness) askAll(ctx context.Context, b *ais.Bucket) (bool, error) {
	view := c.state.View()
	for _, t := range view.Map().Targets() {
		if t.State == cmap.Down || t.State == cmap.Out {
			continue // it accepts no writes, and the listing gets its objects from other replicas
		}
		if empty, err := c.ask(ctx, t.ID, b, view.Index()); err != nil || !empty {
			return false, err
		}
	}
	return true, nil
}

func (c *Emptiness) listsNothing(ctx context.Context, b *ais.Bucket) (bool, error) {
	if control.OutlastsRemoval(b) {
		return c.listsNoCurrent(ctx, b)
	}
	page, err := c.objects.List(ctx, &ais.ListRequest{Bucket: b, Versions: true, CopiesOnly: true, Limit: 1})
	if err != nil || len(page.Entries) > 0 {
		return false, err
	}
	uploads, err := c.objects.ListUploads(ctx, &ais.UploadListRequest{Bucket: b, Limit: 1})
	if err != nil {
		return false, err
	}
	return len(uploads.Uploads) == 0, nil
}

func (c *Emptiness) listsNoCurrent(ctx context.Context, b *ais.Bucket) (bool, error) {
	for next := (ais.ListRequest{Bucket: b, Limit: 1}); ; {
		page, err := c.objects.List(ctx, &next)
		if err != nil || len(page.Entries) > 0 {
			return false, err
		}
		if !page.Truncated {
			return true, nil
		}
		next.After = page.Next
	}
}

func (c *Emptiness) ask(ctx context.Context, id ais.NodeID, b *ais.Bucket, seen ais.ControlIndex) (bool, error) {
	if id == c.state.Self() {
		return true, c.own.Quiesce(ctx, b)
	}
	r, err := emptyCall.Call(ctx, c.network, id, request{Bucket: b.ID, Index: seen})
	if err != nil {
		return false, ais.Errorf(ais.KindOf(err), "node %s cannot determine whether bucket %q is empty: %w", id, b.Name, err)
	}
	return r.Empty, nil
}

// Serve adds the route that other nodes call on a target.
func (c *Emptiness) Serve(m *transport.Mux) { c.state.Handle(m, emptyCall.Handle(c.serve)) }

func (c *Emptiness) serve(ctx context.Context, _ ais.NodeID, r request) (reply, error) {
	if err := c.state.Reach(ctx, r.Index); err != nil {
		return reply{}, err
	}
	b, ok := c.state.BucketByID(r.Bucket)
	if !ok {
		return reply{}, ais.NounErrorf(ais.NotFound, ais.NounBucket, "bucket with id %d does not exist", r.Bucket)
	}
	if err := c.own.Quiesce(ctx, b); err != nil {
		return reply{}, err
	}
	return reply{Empty: true}, c.state.Lease()
}
