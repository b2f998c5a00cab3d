package node

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/coded"
	"github.com/ais/ais/control"
	"github.com/ais/ais/runner"
	"github.com/ais/ais/target"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/xact"
)

// The calls by which a runner has homes pack: a packOrder as JSON. The first is answered with a target.PackPlan.
const (
	routePack       = "/target/pack"
	routeCommitPack = "/target/commit-pack"
)

// parameterCold says, of a job that began by itself, that only what has lain still is packed.
const parameterCold = "cold"

// packOrder is what a runner asks a home for.
type packOrder struct {
	Pass   xact.Pass    `json:"pass"`
	Set    ais.SetID    `json:"set"`
	Bucket ais.BucketID `json:"bucket"`
	Cold   bool         `json:"cold"`
	Below  int          `json:"below,omitempty"` // see target.PackRequest
	Round  string       `json:"round,omitempty"` // tells apart several passes of one job

	optional bool // end the pass rather than wait for nodes that are away
}

// pack does a job of kind ec: home by home, set by set, until nothing of the bucket is left to be packed.
func (n *node) pack(ctx context.Context, t *runner.Task) error {
	cold := t.Job.Parameters[parameterCold] != ""
	if err := n.convert(ctx, t); err != nil { // entries must be as redundant as the sets they will point into
		return err
	}
	return n.packHomes(ctx, t, packOrder{Cold: cold, optional: cold})
}

// packHomes makes one pass over all homes. A new map may move slots to a home that has had its turn, and starts another.
func (n *node) packHomes(ctx context.Context, t *runner.Task, order packOrder) error {
	m := n.replica.View().Map()
	for _, home := range m.Members() {
		for {
			more, err := n.packSet(ctx, t, home.ID, order)
			if ais.IsKind(err, ais.StaleMap) {
				more, err = true, wait(ctx, convertAgain)
			}
			if err != nil {
				return err
			}
			if !more {
				break
			}
		}
	}
	if now := n.replica.View().Map(); now.Placed() > m.Version() && !order.Cold {
		order.Round += "+"
		return n.packHomes(ctx, t, order)
	}
	return nil
}

// packSet makes one coded set of what a home has; false if there is nothing.
func (n *node) packSet(ctx context.Context, t *runner.Task, home ais.NodeID, order packOrder) (more bool, err error) {
	view := n.replica.View()
	if away(view.Map(), home) {
		return false, nil // whoever has its slots now packs them
	}
	b, ok := view.BucketByID(t.Job.Scope.Bucket)
	if !ok {
		return false, ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket does not exist any more")
	}
	policy := view.Policy(b)
	if policy.Data == 0 {
		return false, ais.NounErrorf(ais.Precondition, ais.NounBucket, "the policy of bucket %q is %s: it is not packed", b.Name, policy)
	}
	set := n.coded.NewSet(policy.Data, policy.Parity)
	if away(view.Map(), view.Map().Holders(set)...) {
		if order.optional {
			return false, nil
		}
		return false, ais.Errorf(ais.Unavailable, "too few targets are alive for coded sets of %d+%d: objects stay in copies until one returns", policy.Data, policy.Parity)
	}
	if err := n.hasRoom(ctx, view.Map(), set); err != nil {
		return false, err
	}
	order.Pass, order.Set, order.Bucket = t.Pass(), set, b.ID
	plan, err := n.orderPack(ctx, home, &order)
	if err != nil || plan.Size == 0 {
		return false, err
	}
	told := int64(0)
	err = n.coded.Encode(ctx, coded.Plan{Set: set, Home: home, Size: plan.Size}, func(bytes int64) {
		bytes = min(bytes, plan.Bytes-told) // without what fills the shards up
		told += bytes
		t.Done(0, bytes)
	})
	if err != nil {
		return false, err
	}
	if err := n.orderCommit(ctx, home, &order); err != nil {
		return false, err
	}
	t.Done(int64(plan.Records), plan.Bytes-told)
	t.Reached(set.String())
	return true, nil
}

// away reports whether any of the nodes is not alive.
func away(m *cmap.Map, nodes ...ais.NodeID) bool {
	return slices.ContainsFunc(nodes, func(id ais.NodeID) bool { n, ok := m.Node(id); return !ok || n.State != cmap.Alive })
}

// hasRoom says why a set would not be safe: its shards lie on mountpaths of their own, and the loss of a node is no more than parity makes
// good, unless there is but one.
func (n *node) hasRoom(ctx context.Context, m *cmap.Map, set ais.SetID) error {
	data, parity, _ := set.Shape()
	shards := map[ais.NodeID]int{}
	for _, id := range m.Holders(set) {
		shards[id]++
	}
	for id, count := range shards {
		if count > parity && len(shards) > 1 {
			return ais.Errorf(ais.Precondition, "with %d targets, %d shards of a set would lie on one, and %d may be lost: objects stay in copies", len(shards), count, parity)
		}
		if count == 1 {
			continue
		}
		report, err := peers{n}.Node(ctx, id)
		if err != nil {
			return err
		}
		serving := 0
		for _, x := range report.Mountpaths {
			if x.State == api.StateEnabled {
				serving++
			}
		}
		if serving < count {
			return ais.Errorf(ais.Precondition, "a set of %d+%d needs %d mountpaths on node %s, which has %d: objects stay in copies", data, parity, count, id, serving)
		}
	}
	return nil
}

func (n *node) orderPack(ctx context.Context, home ais.NodeID, o *packOrder) (*target.PackPlan, error) {
	if home == n.record.Node {
		return n.planPack(ctx, o)
	}
	p := &target.PackPlan{}
	return p, n.question(ctx, home, routePack, o, p)
}

func (n *node) orderCommit(ctx context.Context, home ais.NodeID, o *packOrder) error {
	if home == n.record.Node {
		return n.commitPack(ctx, o)
	}
	return n.question(ctx, home, routeCommitPack, o, nil)
}

// planPack plans a set of what this home has.
func (n *node) planPack(ctx context.Context, o *packOrder) (*target.PackPlan, error) {
	t, err := n.holds()
	if err != nil {
		return nil, err
	}
	ctx, leave, err := n.guard.Load().Enter(ctx, o.Pass)
	if err != nil {
		return nil, err
	}
	defer leave()
	c := n.configured()
	return t.Pack(ctx, target.PackRequest{Run: fmt.Sprintf("%s/%d/%s", o.Pass.Job, o.Pass.Token, o.Round), Below: o.Below,
		Bucket: o.Bucket, Set: o.Set, Size: c.Get(control.ECSetSize).Size(), Idle: c.Get(control.ECIdle).Duration(), All: !o.Cold})
}

// commitPack points rows to a set, once all its shards are there for good.
func (n *node) commitPack(ctx context.Context, o *packOrder) error {
	t, err := n.holds()
	if err != nil {
		return err
	}
	ctx, leave, err := n.guard.Load().Enter(ctx, o.Pass)
	if err != nil {
		return err
	}
	defer leave()
	data, parity, _ := o.Set.Shape()
	if err := n.coded.Confirm(ctx, o.Set, data+parity); err != nil {
		t.DropPack(o.Set)
		return err
	}
	return t.CommitPack(ctx, o.Set)
}

func (n *node) servePack(ctx context.Context, _ transport.Peer, request []byte) ([]byte, error) {
	var o packOrder
	if err := json.Unmarshal(request, &o); err != nil {
		return nil, ais.Errorf(ais.Invalid, "pack: %w", err)
	}
	p, err := n.planPack(ctx, &o)
	if err != nil {
		return nil, err
	}
	return json.Marshal(p)
}

func (n *node) serveCommitPack(ctx context.Context, _ transport.Peer, request []byte) ([]byte, error) {
	var o packOrder
	if err := json.Unmarshal(request, &o); err != nil {
		return nil, ais.Errorf(ais.Invalid, "pack: %w", err)
	}
	return nil, n.commitPack(ctx, &o)
}

// coldFinds remembers since when buckets have something to be packed here.
type coldFinds struct {
	mu    sync.Mutex
	since map[ais.BucketID]int64 // Unix milliseconds
}

// coldBuckets are those of which this target may have something to be packed.
func (n *node) coldBuckets(t *target.Target, now time.Time) (found []xact.Candidate) {
	view, idle := n.replica.View(), n.configured().Get(control.ECIdle).Duration()
	f := &n.cold
	f.mu.Lock()
	defer f.mu.Unlock()
	since := map[ais.BucketID]int64{}
	for _, b := range view.Buckets() {
		if b.Deleting || view.Policy(b).Data == 0 || view.Converting(b) {
			continue
		}
		volumes, bytes := t.Packable(b.ID, idle)
		if p := view.Policy(b); volumes == 0 || away(view.Map(), view.Map().Holders(n.coded.NewSet(p.Data, p.Parity))...) {
			continue
		}
		if since[b.ID] = f.since[b.ID]; since[b.ID] == 0 {
			since[b.ID] = now.UnixMilli()
		}
		found = append(found, xact.Candidate{Kind: xact.EC, Scope: control.XactionScope{Bucket: b.ID}, Parameters: map[string]string{parameterCold: "true"},
			Reason: "full volumes lie still: " + strconv.Itoa(volumes) + " with " + strconv.FormatInt(bytes>>20, 10) + " MiB", Detected: since[b.ID]})
	}
	f.since = since
	return found
}
