package recode

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/xact/pack"
)

const (
	listBytes      = 4 << 20   // of a shard in one listCall, so that the reply stays below 1 MiB
	referenceBytes = 512 << 10 // in one repointCall
	mergedMost     = 256       // old sets for one new set

	// Readers delay the release of a shard, so freeing is tried again.
	freeTries = 50
	freePause = 200 * time.Millisecond

	restFailed  = 10 * time.Second
	restNarrow  = time.Minute
	restCorrupt = time.Hour
)

// Compact implements pack.Compactor.
func (r *Recoder) Compact(ctx context.Context, q pack.CompactRequest) (more bool, err error) {
	if err := r.lock(ctx); err != nil {
		return false, err
	}
	defer func() {
		r.due.Store(nil)
		<-r.turn
		flow.Wake(r.wake)
	}()
	p := &pass{Recoder: r, q: q, rules: r.rules(q), began: time.Now()}
	if p.rules.thorough {
		err = p.compactAll(ctx)
	} else {
		err = p.compactDue(ctx)
	}
	if err != nil {
		return false, err
	}
	return p.more || p.waits, p.skipped
}

// pass is one call of Compact.
type pass struct {
	*Recoder
	q     pack.CompactRequest
	rules *rules
	began time.Time

	worked  bool  // some sets were replaced
	more    bool  // the turn ended before the work
	waits   bool  // a conversion cannot take a set yet
	skipped error // why sets were passed over
}

func (p *pass) turnIsOver() bool { return p.q.Turn > 0 && time.Since(p.began) > p.q.Turn }

// compactDue takes the sets that the surveys have found.
func (p *pass) compactDue(ctx context.Context) error {
	var due []ais.SetID
	for _, g := range p.dueGroups() {
		for _, s := range g.sets[:min(len(g.sets), setsAtOnce)] {
			due = append(due, s.id)
		}
	}
	sets, err := p.surveyNext(ctx, due)
	if err != nil {
		return err
	}
	return p.compact(ctx, sets)
}

// bookmark is how far a pass over all sets has come.
type bookmark struct {
	goal   goal
	from   ais.SetID
	missed bool // sets before from were passed over
	used   time.Time
}

// bookmarkKept is how long a conversion may pause between two turns. After that, it may be another one.
const bookmarkKept = 10 * time.Minute

// bookmark returns where the last turn of a conversion has ended, or the start.
func (p *pass) bookmark() *bookmark {
	maps.DeleteFunc(p.conversions, func(_ ais.BucketID, b *bookmark) bool { return time.Since(b.used) > bookmarkKept })
	if p.q.Convert == 0 {
		return &bookmark{}
	}
	policy, _ := p.rules.buckets(p.q.Convert)
	g := goal{shape: policy.shape, copies: policy.copies, under: p.rules.under}
	b := p.conversions[p.q.Convert]
	if b == nil || b.goal != g {
		b = &bookmark{goal: g}
		p.conversions[p.q.Convert] = b
	}
	return b
}

// compactAll takes all sets, a page at a time.
func (p *pass) compactAll(ctx context.Context) error {
	at := p.bookmark()
	defer func() { at.used = time.Now() }()
	for {
		page := p.c.Sets.LedFrom(at.from, setsAtOnce)
		sets, err := p.survey(ctx, slices.Concat(page, p.inTransition()))
		if err != nil {
			return err
		}
		if err := p.compact(ctx, sets); err != nil || p.more {
			return err
		}
		if len(page) < setsAtOnce {
			p.more = at.missed && p.skipped == nil // an earlier turn has left some
			delete(p.conversions, p.q.Convert)
			return nil
		}
		at.from = page[len(page)-1] + 1
		at.missed = at.missed || p.skipped != nil
		if p.turnIsOver() {
			p.more = true
			return nil
		}
	}
}

// compact frees or replaces those of some measured sets that need it.
func (p *pass) compact(ctx context.Context, sets []*set) error {
	defer p.remember(sets)
	convert := p.q.Convert
	if out := p.c.View().Map().OutUnsettled(); convert != 0 && len(sets) > 0 && len(out) > 0 { // the backfill needs the room first
		return cannotFree("node %s is out", out[0])
	}
	// These were left by an earlier pass, or all their objects are deleted.
	empty := slices.DeleteFunc(slices.Clone(sets), func(s *set) bool {
		return s.live > 0 || s.busyOn != 0 || convert != 0 && s.bucket != convert && !s.moved
	})
	if err := p.free(ctx, empty); err != nil {
		return err
	}
	if p.q.Erase {
		defer func() { // the automatic rules go on with these sets
			for _, s := range sets {
				s.tainted = false
			}
		}()
		if err := p.findTainted(ctx, sets); err != nil {
			return err
		}
	}
	for _, g := range p.rules.choose(sets) {
		if err := p.group(ctx, g); err != nil {
			return err
		}
	}
	if i := slices.IndexFunc(sets, func(s *set) bool { return s.busyOn != 0 && s.bucket == convert }); convert != 0 && i >= 0 {
		p.waits = true
		p.skipped = cmp.Or(p.skipped, cannotFree("node %s has not indexed all its objects in coded set %s", sets[i].busyOn, sets[i].id))
	}
	return nil
}

// findTainted marks the sets that have deleted records. The stores do not know of those in a shard that they have
// released, or that were deleted while the set was made, so a set without known ones is read.
func (p *pass) findTainted(ctx context.Context, sets []*set) error {
	for _, s := range sets {
		if s.busyOn != 0 {
			p.skipped = cmp.Or(p.skipped, cannotFree("node %s has not indexed all its objects in coded set %s", s.busyOn, s.id))
		}
		s.tainted = s.dead > 0
		if s.tainted || s.live == 0 || s.busyOn != 0 {
			continue
		}
		live := &batch{pass: p, listers: map[ais.Slot][]ais.NodeID{}}
		if _, err := live.list(ctx, s); err != nil {
			return err
		}
		stored := 0
		for i := range shapeOf(s.id).data {
			err := volume.WalkShard(p.c.Shards(ctx), s.id.Volume(i), s.size, func(ais.Slot, ais.Stamp) bool {
				stored++
				return true
			})
			if err != nil {
				return err
			}
		}
		s.tainted = stored > len(live.records)
		p.q.Done(0, 0)
	}
	return nil
}

// group replaces sets, a few at a time. After a refusal it tries fewer at once, and then only smaller ones.
func (p *pass) group(ctx context.Context, g group) error {
	most, refused := mergedMost, int64(math.MaxInt64)
	for len(g.sets) > 0 {
		if p.worked && p.turnIsOver() {
			p.more = true
			return nil
		}
		if g.sets[0].live >= refused {
			g.sets[0].rests, g.sets = time.Now().Add(restFailed), g.sets[1:]
			continue
		}
		if !g.goal.must {
			if err := p.askToCopy(ctx, beginCopyCall); err != nil {
				p.skipped = cmp.Or(p.skipped, err)
				return nil
			}
		}
		b := &batch{pass: p, goal: g.goal, listers: map[ais.Slot][]ais.NodeID{}}
		err := b.replace(ctx, g.sets[:min(most, len(g.sets))])
		rest := restFailed
		switch {
		case err == nil:
			rest = 0
		case b.committed || ctx.Err() != nil:
			b.rest(rest)
			return err // nothing more is written while the old sets are there
		case g.goal.mayStay && ais.IsKind(err, ais.Precondition): // the cluster is too small for any of them
			b.sets = g.sets
			b.rest(restNarrow)
			return nil
		case len(b.sets) > 1:
			most = len(b.sets) / 2
			continue
		case ais.IsKind(err, ais.Exhausted):
			refused = g.sets[0].live
		case ais.IsKind(err, ais.Corrupt):
			rest = restCorrupt
		}
		b.rest(rest)
		p.skipped, g.sets = cmp.Or(p.skipped, err), g.sets[len(b.sets):]
	}
	return nil
}

// batch is the sets that become one.
type batch struct {
	*pass
	goal      goal
	sets      []*set // never empty after replace
	records   []volume.ShardRecord
	listers   map[ais.Slot][]ais.NodeID
	committed bool // stores may have begun to leave the sets
}

func (b *batch) rest(d time.Duration) {
	for _, s := range b.sets {
		s.rests = time.Now().Add(d)
	}
}

// replace takes as many of the first sets as fit into one.
func (b *batch) replace(ctx context.Context, sets []*set) error {
	b.sets = sets[:1]
	if b.goal.shape == (shape{}) {
		return b.copyOut(ctx)
	}
	err := b.recode(ctx, sets)
	if !ais.IsKind(err, ais.Precondition) || b.committed || b.goal.mayStay {
		return err
	}
	// The cluster is too small for such a set.
	if b.sets = sets[:1]; b.goal.must || b.rules.gains(b.sets, b.sets[0].live) {
		return b.copyOut(ctx)
	}
	b.sets[0].futile = b.goal
	return nil
}

func (b *batch) recode(ctx context.Context, sets []*set) error {
	id, err := b.newSet(ctx)
	if err != nil {
		return err
	}
	merge, err := b.gather(ctx, id, sets)
	if err != nil {
		return err
	}
	if merge.Records() > 0 {
		bytes := shapeOf(id).footprint(merge.Size())
		if !b.worthwhile(merge) {
			for _, s := range b.sets {
				s.futile = b.goal
			}
			return nil
		}
		if err := b.store(ctx, merge, bytes > footprintOf(b.sets)); err != nil {
			return err
		}
	}
	return b.finish(ctx, int64(merge.Records()), merge.Bytes())
}

// newSet returns the id of a set that is safe to write. After a loss it may be narrower than the goal.
func (b *batch) newSet(ctx context.Context) (ais.SetID, error) {
	policy := ais.Policy{Data: b.goal.shape.data, Parity: b.goal.shape.parity, Auto: b.goal.auto}
	id := b.c.Sets.NewSet(policy.Data, policy.Parity)
	if err := b.q.Check(ctx, id); err != nil {
		return b.q.Interim.AfterLoss(ctx, b.c.View().Map(), policy, err)
	}
	return id, nil
}

// worthwhile reports whether the sets are to be replaced by a planned one.
func (b *batch) worthwhile(merge *volume.Merge) bool {
	code := shapeOf(merge.Set())
	bytes := code.footprint(merge.Size())
	widens := b.goal.eager && code == b.goal.shape && bytes < footprintOf(b.sets)
	return b.goal.must || widens || b.rules.gains(b.sets, bytes)
}

func (b *batch) copyOut(ctx context.Context) error {
	s := b.sets[0]
	if err := b.freeable(ctx, s); err != nil {
		return err
	}
	b.committed = true
	if err := b.leave(ctx, b.sets, departure{Copy: true, Gains: b.rules.gains(b.sets, s.live)}); err != nil {
		return err
	}
	return b.finish(ctx, 0, s.live/int64(max(1, b.goal.copies)))
}

// freeable returns an error if a set would stay after its records have moved.
func (b *batch) freeable(ctx context.Context, s *set) error {
	if b.c.Sets.OutMayNeed(ctx, s.id) {
		return cannotFree("a node is out, and its entries for set %s are not backfilled yet", s.id)
	}
	return nil
}

func (b *batch) finish(ctx context.Context, records, bytes int64) error {
	b.committed, b.worked = true, true
	for _, s := range b.sets {
		s.moved = true
		b.sweep.replaced(s)
	}
	b.q.Done(records, bytes)
	return b.free(ctx, b.sets)
}

// gather lists the live records of sets until a new set is full. That is at ec.set_size, or earlier on small disks,
// as soon as it needs little padding. One old set is never divided, because no part of it could be freed.
func (b *batch) gather(ctx context.Context, id ais.SetID, sets []*set) (merge *volume.Merge, err error) {
	most := b.c.View().ConfigOf(b.c.Self.String()).Get(control.ECSetSize).Size()
	enough := most
	if !b.rules.short { // else clients wait for the space
		ctx = disktime.With(ctx, disktime.Upkeep)
	}
	for _, st := range b.stores() {
		enough = min(enough, int64(shapeOf(id).data)*st.ShardSize())
	}
	bytes := int64(0)
	for i, s := range sets {
		if next := bytes + s.live/int64(max(1, b.goal.copies)); i > 0 && next > enough {
			merge = volume.NewMerge(b.c.Shards(ctx), id, b.records)
			if next > most && (b.worthwhile(merge) || next > 2*most) || merge.Even() {
				return merge, nil
			}
		}
		b.sets = sets[:i+1]
		if err := b.freeable(ctx, s); err != nil {
			return nil, err
		}
		listed, err := b.list(ctx, s)
		if err != nil {
			return nil, err
		}
		bytes += listed
	}
	return volume.NewMerge(b.c.Shards(ctx), id, b.records), nil
}

// list adds the records of a set that any store points to, and returns their size.
func (b *batch) list(ctx context.Context, s *set) (bytes int64, err error) {
	for _, v := range stripe.Volumes(s.id) {
		size, step := s.size, int64(listBytes)
		if stripe.Is(v) { // it has only extents, so one reply holds them all
			size *= int64(shapeOf(s.id).data)
			step = size
		}
		for from := int64(shard.HeaderSize); from < shard.HeaderSize+size; from += step {
			var mu sync.Mutex // guards live and b.listers
			live := map[int64]record{}
			err := each(s.users, func(node ais.NodeID) error {
				reply, err := listCall.Call(ctx, b.c.Peers, node, shardRange{Shard: uint64(v), From: from, To: from + step})
				mu.Lock()
				defer mu.Unlock()
				for _, x := range reply.Records {
					if live[x.Off] = x; !slices.Contains(b.listers[ais.Slot(x.Slot)], node) {
						b.listers[ais.Slot(x.Slot)] = append(b.listers[ais.Slot(x.Slot)], node)
					}
				}
				return err
			})
			if err != nil {
				return 0, err
			}
			for _, x := range live {
				if x.HeadLen <= 0 || x.Size < int64(x.HeadLen) || x.Off < from || x.Size > shard.HeaderSize+size-x.Off {
					return 0, ais.Errorf(ais.Corrupt, "shard %s cannot have a record of %d bytes at offset %d", v, x.Size, x.Off)
				}
				b.records = append(b.records, volume.ShardRecord{Shard: v, Off: x.Off, Size: x.Size, HeadLen: x.HeadLen, Slot: ais.Slot(x.Slot)})
				bytes += x.Size
			}
		}
	}
	return bytes, nil
}

// store encodes a new set and points the stores into it.
func (b *batch) store(ctx context.Context, merge *volume.Merge, grows bool) (err error) {
	b.c.Plans.current.Store(merge) // from now on this node refers to the set, so no holder frees it
	defer func() {
		if b.c.Plans.current.Store(nil); err != nil {
			b.c.Sets.Released(merge.Set().Volume(0))
		}
	}()
	b.watch.ripen(merge.Set()) // if its objects are deleted meanwhile, no store tells of it
	plan := erasure.Plan{Set: merge.Set(), Home: b.c.Self, Size: merge.Size(), Grows: grows}
	if err := b.q.Limit(ctx, func(sent func(int64)) error { return b.c.Sets.Encode(ctx, plan, sent) }); err != nil {
		return err
	}
	code := shapeOf(merge.Set())
	if err := b.c.Sets.Confirm(ctx, merge.Set(), code.data+code.parity); err != nil {
		return err
	}
	b.committed = true
	for _, s := range b.sets {
		s.moved = true
	}
	if err := merge.References(ctx, referenceBytes, func(all []volume.Packed) error { return b.repoint(ctx, all) }); err != nil {
		return err
	}
	invariant.Mark(b.c.Log, invariant.Event{Step: invariant.SetRewritten, Volume: merge.Set().Volume(0)})
	return nil
}

// repoint also tells the replicas that listed nothing. They may point into the set of an interrupted attempt, which
// they then leave.
func (b *batch) repoint(ctx context.Context, all []volume.Packed) error {
	m, to := b.c.View().Map(), map[ais.NodeID][][]byte{}
	for _, x := range all {
		nodes := m.AppendGroup(slices.Clone(b.listers[x.Slot]), x.Slot, b.goal.copies)
		slices.Sort(nodes)
		for _, node := range slices.Compact(nodes) {
			to[node] = append(to[node], x.Reference)
		}
	}
	return each(slices.Sorted(maps.Keys(to)), func(node ais.NodeID) error {
		_, err := repointCall.Call(ctx, b.c.Peers, node, references{Records: to[node]})
		return err
	})
}

func (p *pass) leave(ctx context.Context, sets []*set, how departure) error {
	of := map[ais.NodeID][]uint64{}
	for _, s := range sets {
		for _, node := range s.users {
			of[node] = append(of[node], uint64(s.id))
		}
	}
	return each(slices.Sorted(maps.Keys(of)), func(node ais.NodeID) error {
		if _, err := leaveCall.Call(ctx, p.c.Peers, node, departure{Sets: of[node], Copy: how.Copy, Gains: how.Gains}); err != nil {
			return ais.Errorf(ais.KindOf(err), "node %s: %w", node, err)
		}
		return nil
	})
}

// free has sets without live records released and removed. It fails if one stays whose records were moved, because
// moving more would then raise use. A set that only downloads keep goes when they end, and does not hold up the others.
func (p *pass) free(ctx context.Context, all []*set) error {
	for sets := range slices.Chunk(all, setsAtOnce) {
		failed := p.leave(ctx, sets, departure{})
		for try := 1; len(sets) > 0; try++ {
			kept, err := p.remove(ctx, sets)
			// A set without a bucket is being uploaded or downloaded, or remains of an encoding. The others may still have readers.
			sets, failed = slices.DeleteFunc(kept, func(s *set) bool { return !s.moved && (s.bucket == 0 || failed != nil) }), cmp.Or(failed, err)
			if len(sets) == 0 || try == freeTries || flow.Sleep(ctx, freePause) != nil {
				break
			}
		}
		if len(sets) > 0 && failed == nil {
			sets, failed = p.notBeingRead(ctx, sets)
		}
		if i := slices.IndexFunc(sets, func(s *set) bool { return s.moved }); i >= 0 {
			return ais.Errorf(ais.Unavailable, "coded set %s is not freed yet: %v", sets[i].id, cmp.Or(failed, errors.New("a store still refers to it")))
		}
		p.skipped = cmp.Or(p.skipped, failed)
	}
	return nil
}

// notBeingRead omits the sets that all stores have released, and that some still refer to for their readers.
func (p *pass) notBeingRead(ctx context.Context, sets []*set) ([]*set, error) {
	now := map[ais.SetID]*set{}
	for _, s := range sets {
		now[s.id] = &set{}
	}
	if err := p.measure(ctx, now); err != nil {
		return sets, err
	}
	return slices.DeleteFunc(sets, func(s *set) bool {
		use := now[s.id]
		return len(use.users) > 0 && use.bucket == 0 && use.live == 0 && use.busyOn == 0
	}), nil
}

// remove has the holders free sets, and returns those of which a shard may be left.
func (p *pass) remove(ctx context.Context, sets []*set) ([]*set, error) {
	targets, err := referrers(p.c.View().Map())
	if err != nil {
		return sets, err
	}
	var q setList
	for _, s := range sets {
		q.Sets = append(q.Sets, uint64(s.id))
	}
	var mu sync.Mutex // guards kept
	kept := map[uint64]bool{}
	err = each(targets, func(node ais.NodeID) error {
		reply, err := freeCall.Call(ctx, p.c.Peers, node, q)
		if err != nil {
			reply = q
		}
		mu.Lock()
		defer mu.Unlock()
		for _, id := range reply.Sets {
			kept[id] = true
		}
		return err
	})
	return slices.DeleteFunc(slices.Clone(sets), func(s *set) bool { return !kept[uint64(s.id)] }), err
}
