package recode

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/xact/pack"
)

// Surveys follow each other after surveyLeast while sets change, and after up to surveyMost otherwise. In a large
// cluster they take at most one part in surveyShare of the time.
const (
	surveyLeast = 2 * time.Second
	surveyMost  = 30 * time.Second
	surveyShare = 20
	setsAtOnce  = 1024 // in one message
)

// Config is what a Recoder is made of.
type Config struct {
	Self   ais.NodeID
	View   func() *control.View
	Peers  rpc.Caller // reaches every target, this one included
	Sets   Sets
	Shards func(context.Context) volume.Shards
	Plans  *Plans
	Pinned func(ais.SetID) bool   // an upload or a download on this node needs the set; may be nil
	Target func() (Target, error) // fails until the disks are open and checked
	Log    *slog.Logger           // gets marks; may be nil
}

// Sets is the part of erasure.Sets that a Recoder uses.
type Sets interface {
	NewSet(data, parity int) ais.SetID
	LedFrom(from ais.SetID, limit int) []ais.SetID
	Leads(set ais.SetID) bool
	BodySize(set ais.SetID) (int64, error)
	Encode(ctx context.Context, p erasure.Plan, progress func(bytes int64)) error
	Confirm(ctx context.Context, set ais.SetID, least int) error
	Free(ctx context.Context, sets []ais.SetID) (kept []ais.SetID)
	OutMayNeed(ctx context.Context, set ais.SetID) bool
	Released(v ais.VolumeID)
}

// Target is the part of a target that a Recoder uses.
type Target interface {
	Stores() map[ais.MountpathID]*volume.Store
	Refers(sets []ais.SetID) []bool
	ReadPlanned(set ais.SetID, shard int, p []byte, off int64) error
	Packed(ctx context.Context, from ais.NodeID, q *replica.Packed) (*replica.Repointed, error)
	Vacuum(ctx context.Context, at ais.MountpathID, id ais.VolumeID, walked func(bytes int64)) error
}

// Plans holds the set that a Recoder is making, which the node must serve and refer to. The zero value is ready.
type Plans struct{ current atomic.Pointer[volume.Merge] }

// Find returns nil unless the set is being made.
func (p *Plans) Find(set ais.SetID) *volume.Merge {
	if m := p.current.Load(); m != nil && m.Set() == set {
		return m
	}
	return nil
}

// Recoder is one target's part in compaction. It implements pack.Compactor.
type Recoder struct {
	c    Config
	due  atomic.Pointer[due]
	wake chan struct{} // holds a token if Run should survey at once

	compactable atomic.Int64 // see Compactable

	journal journal

	turn        chan struct{}      // holds a token during a survey or a pass, and guards the fields below
	known       map[ais.SetID]*set // some that need work or will, as they were last measured: see remember
	changed     time.Time          // when a set was last seen to change
	short       bool               // as in rules, at the last look
	auto        autoRules          // likewise
	watch       watch
	sweep       sweep
	conversions map[ais.BucketID]*bookmark
}

type due struct {
	reason  string
	percent int
}

// New returns a Recoder. It starts nothing.
func New(c Config) *Recoder {
	return &Recoder{c: c, wake: make(chan struct{}, 1), turn: make(chan struct{}, 1), watch: newWatch(),
		conversions: map[ais.BucketID]*bookmark{}}
}

// Due implements pack.Compactor.
func (r *Recoder) Due() (reason string, percent int) {
	if d := r.due.Load(); d != nil {
		return d.reason, d.percent
	}
	return "", 0
}

// Compactable returns the bytes that an automatic vacuum is about to free in the sets of this owner, as of the last survey.
func (r *Recoder) Compactable() int64 { return r.compactable.Load() }

// Wake has Run survey the sets now.
func (r *Recoder) Wake() { flow.Wake(r.wake) }

// Run keeps Due current, and has unused sets freed, until ctx ends.
func (r *Recoder) Run(ctx context.Context) {
	for pause := surveyLeast; ; {
		if !flow.Pause(ctx, pause, r.wake) {
			return
		}
		if r.lock(ctx) != nil {
			return
		}
		began := time.Now()
		quiet := r.look(ctx)
		<-r.turn
		if pause = min(2*pause, surveyMost); !quiet {
			pause = surveyLeast
		}
		pause = max(pause, surveyShare*min(time.Since(began), surveyMost))
	}
}

func (r *Recoder) lock(ctx context.Context) error {
	select {
	case r.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// look updates Due, and reports whether the sets have been unchanged for a while.
func (r *Recoder) look(ctx context.Context) (quiet bool) {
	r.due.Store(nil)
	rules := r.rules(pack.CompactRequest{})
	if rules.short && !r.short { // sets with less waste count from now on
		r.sweep.hurry()
	}
	r.short = rules.short
	if rules.auto != r.auto { // sets with other codes count
		r.sweep.hurry()
	}
	r.auto = rules.auto
	sets, err := r.surveyNext(ctx, nil)
	if err != nil {
		r.compactable.Store(0)
		return true
	}
	r.remember(sets)
	r.announceUnused(sets)
	if slices.ContainsFunc(sets, rules.outgrown) { // there may be more than the owner remembers
		r.sweep.hurry()
	}
	count, worst, weak := 0, 0.0, false
	groups := r.feasibleGroups(ctx)
	r.compactable.Store(rules.garbageIn(groups))
	for _, g := range groups {
		count, worst = count+len(g.sets), max(worst, waste(g.sets[0], g.goal.copies))
		weak = weak || g.goal.repairs()
	}
	if weak {
		r.due.Store(&due{"coded sets are too wide for the policy auto", repairPercent})
	} else if count > 0 {
		r.due.Store(&due{fmt.Sprintf("coded sets to compact: %d, up to %.0f%% unused", count, 100*worst), int(100 * worst)})
	}
	return time.Since(r.changed) >= surveyMost && r.sweep.hurries == 0 && len(r.watch.ripe) == 0
}

// announceUnused has the holders check the sets that no target refers to. Stores announce only what they release, and
// none has referred to a set whose objects were deleted while it was made.
func (r *Recoder) announceUnused(sets []*set) {
	if len(r.c.View().Map().OutUnsettled()) > 0 { // each check would read the set; holders check all when the map settles
		return
	}
	for _, s := range sets {
		if len(s.users) == 0 {
			r.c.Sets.Released(s.id.Volume(0))
		}
	}
}

func (r *Recoder) rules(q pack.CompactRequest) *rules {
	view := r.c.View()
	x := &rules{now: time.Now(), under: view.Map().Version(), convert: q.Convert, thorough: q.Thorough || q.Convert != 0, crowded: r.sweep.crowded(),
		garbage: float64(view.ConfigOf(r.c.Self.String()).Get(control.VacuumGarbage).Percent()) / 100,
		buckets: func(id ais.BucketID) (bucket, bool) {
			b, ok := view.BucketByID(id)
			if !ok || b.Deleting {
				return bucket{}, false
			}
			p := view.Policy(b)
			return bucket{shape: shape{p.Data, p.Parity}, copies: view.Copies(b), converting: view.Converting(b), auto: p.Auto}, true
		}}
	tight := false
	for _, st := range r.stores() {
		x.short = x.short || st.Space().Free() < 2*st.Space().Reserved()
		tight = tight || st.Space().Free() < st.Space().Total()/widenBelow
	}
	if view.UsesAuto() {
		x.auto = autoRulesOf(view)
		x.auto.tight = tight || x.short
	}
	return x
}

func (r *Recoder) stores() map[ais.MountpathID]*volume.Store {
	if t, err := r.c.Target(); err == nil {
		return t.Stores()
	}
	return nil
}

// measure adds what the targets use of some sets to them.
func (r *Recoder) measure(ctx context.Context, known map[ais.SetID]*set) error {
	targets, err := referrers(r.c.View().Map())
	if err != nil {
		return err
	}
	ids := slices.Sorted(maps.Keys(known))
	var mu sync.Mutex // guards the sets
	return each(targets, func(node ais.NodeID) error {
		for part := range slices.Chunk(ids, setsAtOnce) {
			reply, err := surveyCall.Call(ctx, r.c.Peers, node, setList{Sets: convertAll[uint64](part)})
			switch {
			case err != nil:
				return cannotFree("node %s does not answer: %v", node, err)
			case reply.Unsure:
				return cannotFree("a disk of node %s is out of service", node)
			}
			mu.Lock()
			for _, u := range reply.Sets {
				if s := known[ais.SetID(u.Set)]; s != nil {
					if s.bucket = max(s.bucket, ais.BucketID(u.Bucket)); u.Busy {
						s.busyOn = node
					}
					s.live, s.dead, s.users = s.live+u.Live, s.dead+u.Dead, append(s.users, node)
				}
			}
			mu.Unlock()
		}
		return nil
	})
}

// referrers returns the targets that may refer to a set. It fails if one of them is away and not out.
func referrers(m *cmap.Map) (all []ais.NodeID, err error) {
	for _, n := range m.Targets() {
		switch {
		case !n.Still():
			all = append(all, n.ID)
		case n.State != cmap.Out:
			return nil, cannotFree("node %s is %s", n.ID, n.State)
		}
	}
	return all, nil
}

func cannotFree(format string, args ...any) error {
	return ais.Errorf(ais.Unavailable, "%w while %s", pack.ErrCannotFree, fmt.Sprintf(format, args...))
}
