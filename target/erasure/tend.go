package erasure

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/erasure/spread"
	"github.com/ais/ais/target/erasure/tally"
	"github.com/ais/ais/target/pacing"
)

const (
	tendEvery = time.Hour // after the last time, the totals are compared in any case
	// sleepyEvery replaces it and the patrol where disks may sleep: all sets are then reviewed at once.
	sleepyEvery = 24 * time.Hour
	tendRest    = time.Second // between one time and the next; while work is left, it is tended after twice as long each time, up to
	restMost    = time.Minute
	// restPerSet lengthens the rest after a large review that has moved nothing, to about ten times its work.
	restPerSet = time.Millisecond
)

// Run tends until ctx ends: sets in which damage was noticed at once, and what differs after a change, and once an hour. What
// is lost it finds only: Rebuild is called by a job.
func (s *Sets) Run(ctx context.Context) error {
	routine := time.Now() // when the last routine check began
	hour := routine.Add(tendEvery)
	next, rest, uneven := hour, tendRest, false
	var walk patrol
	patrolling := time.NewTicker(patrolEvery)
	defer patrolling.Stop()
	for {
		select {
		case <-s.work:
		case <-time.After(time.Until(next)):
		case <-patrolling.C:
			if !s.sleepy() {
				s.Remind(walk.tick(s.opt.Map(), *s.shelves.Load()))
			}
			continue
		case <-ctx.Done():
			return nil
		}
		if s.changed.Load() {
			rest = tendRest
		}
		if !time.Now().Before(hour) && s.sleepy() && time.Since(routine) < sleepyEvery {
			later := time.Now().Add(tendEvery)
			if next.Equal(hour) { // no work is left
				next = later
			}
			hour = later
		}
		why := byName
		if !time.Now().Before(hour) {
			why = hourly
			if s.sleepy() {
				why = onRequest
			}
			routine = time.Now()
			hour = routine.Add(tendEvery)
		} else if s.changed.Load() || !time.Now().Before(next) {
			why = afterChange
		}
		if why != byName {
			next, uneven = hour, true
		}
		unheard := s.announce(ctx)
		reviewed, err := s.tendSets(ctx, why)
		err = cmp.Or(unheard, err)
		if err != nil && !errors.Is(err, errUncompared) && ctx.Err() == nil {
			s.log.Warn("shard maintenance is incomplete", "err", err)
		}
		due, _, unsure := s.backlog.size()
		again := s.backlog.rest(min(2*rest, restMost), reviewed)
		if err == nil && due == 0 && (!unsure || !calm(s.opt.Map())) {
			rest = tendRest
		} else if time.Until(next) > again { // what was done just now, or by others, is looked at again
			rest, next = again, time.Now().Add(again)
		}
		uneven = uneven && !s.level(ctx, next)
		select {
		case <-time.After(tendRest):
		case <-ctx.Done():
			return nil
		}
	}
}

func (s *Sets) sleepy() bool { return s.opt.Sleepy != nil && s.opt.Sleepy() }

// calm reports whether no target is away under a map, and no slot is moving.
func calm(m *cmap.Map) bool {
	away := func(n *cmap.Node) bool { return n.Still() && n.State != cmap.Out }
	return m.Settled() == m.Version() && !slices.ContainsFunc(m.Targets(), away)
}

// fitOnePage reports whether a review of all sets takes no more messages than a search for those that need one.
func fitOnePage(shelves []Shelf) bool { return shardsOn(shelves) <= setsAtOnce }

// Tend looks after the sets of which something lies here, and those in which damage was noticed: it removes the shards that nobody
// needs, brings those to their holders that belong elsewhere, and notes what is lost for Rebuild. What it could not do it does the next
// time; the error is the first. It may be ended at any moment.
func (s *Sets) Tend(ctx context.Context) error {
	for {
		if _, err := s.tendSets(ctx, onRequest); err != nil || !s.changed.Load() { // or else the moves may have given way
			return err
		}
	}
}

// Due is how many of the sets of which something lies here lacked a shard when this node last looked, or had one that belongs elsewhere.
// It is not known while this node has not looked since the last change.
func (s *Sets) Due() (sets int, known bool) {
	known = !s.changed.Load() && s.checked.Load()
	sets, _, _ = s.backlog.size()
	return sets, known && s.checked.Load()
}

// occasion is why sets are looked after.
type occasion uint8

const (
	byName      occasion = iota // some were hurt or released
	afterChange                 // or because work is left
	hourly
	onRequest
)

// tendSets is Tend for the sets that an occasion calls for. It returns how many it has reviewed.
func (s *Sets) tendSets(ctx context.Context, why occasion) (reviewed int, err error) {
	select {
	case s.tending <- struct{}{}:
		defer func() { <-s.tending }()
	case <-ctx.Done():
		return 0, endedBy(ctx)
	}
	began := time.Now()
	if why != byName && (s.changed.Load() || s.backlog.overflowed(false) || s.backlog.missesLosses()) {
		s.checked.Store(false)
		s.changed.Store(false)
	}
	s.tellReleased(ctx)
	next, uncompared := s.choose(ctx, why)
	f := findings{tell: map[ais.NodeID][]ais.SetID{}}
	reviewed, failed := s.reviewAll(ctx, next, &f)
	if ctx.Err() != nil {
		s.backlog.forget()
		return reviewed, endedBy(ctx)
	}
	if why != byName {
		s.checked.Store(failed == nil && uncompared == nil && s.backlog.pausedAt() == 0)
	}
	// Before anything moves, which may take hours.
	failed = cmp.Or(failed, s.tellHurt(ctx, f.tell))
	ctx = disktime.With(ctx, disktime.Move)
	review := time.Since(began)
	moved, unmoved := s.moveSets(ctx, s.sharedSlots(), f.move, review, func(set ais.SetID) error { return s.tend(ctx, set) })
	shifted, unshifted := s.moveSets(ctx, localSlots, f.shift, review, func(set ais.SetID) error { return s.settleHere(ctx, set, spread.Keep, forRepair) })
	if why != byName {
		s.backlog.setAdvancing(moved || shifted)
	}
	if ctx.Err() != nil {
		return reviewed, endedBy(ctx)
	}
	return reviewed, cmp.Or(failed, unmoved, unshifted, f.waiting, uncompared)
}

// choose returns the sets that an occasion calls for, apart from the hurt ones.
func (s *Sets) choose(ctx context.Context, why occasion) (next scope, err error) {
	if why == byName {
		return scope{}, nil
	}
	if s.opened() != nil {
		return scope{}, errUncompared
	}
	m := s.opt.Map()
	s.counter.finish(ctx)
	next.others = allSets
	overflowed := s.backlog.overflowed(calm(m))
	if why != onRequest && !fitOnePage(*s.shelves.Load()) && (!overflowed || s.backlog.mayPause()) {
		next, err = s.comparer.compare(ctx, m, why == hourly, s.backlog.missesLosses())
	}
	s.keepers.Store(next.keepers)
	if overflowed {
		next.others = max(next.others, furtherSets)
	}
	if next.others == allSets || next.others == furtherSets && s.backlog.pausedAt() == 0 {
		s.backlog.beginPass()
	}
	next.complete = next.complete || next.others == allSets
	next.named = slices.DeleteFunc(next.named, func(set ais.SetID) bool { return !s.holdsAny(set) })
	next.named = append(next.named, s.backlog.sets()...)
	return next, err
}

// reviewAll reviews the sets of a scope and the hurt ones, until ctx ends. It returns how many, and the first error.
func (s *Sets) reviewAll(ctx context.Context, next scope, f *findings) (reviewed int, failed error) {
	run := func(review func(context.Context, []ais.SetID, *findings) error, all []ais.SetID) {
		slices.Sort(all)
		for sets := range slices.Chunk(slices.Compact(all), setsAtOnce) {
			if ctx.Err() == nil {
				failed = cmp.Or(failed, review(ctx, sets, f))
				reviewed += len(sets)
			}
		}
	}
	runSifted := func(sets []ais.SetID) {
		run(s.reviewSifted, sets)
		run(s.review, s.takeHurt())
	}
	if next.complete {
		s.backlog.beginSearch()
	}
	var sifted, named []ais.SetID
	for _, set := range next.named {
		if next.others != allSets && s.backlog.isSifted(set) {
			sifted = append(sifted, set)
		} else {
			named = append(named, set)
		}
	}
	full := func() bool { return max(len(f.move), len(f.shift)) >= s.backlog.most }
	for sets := range s.batches(named, next.others, full) {
		run(s.review, sets)
		if ctx.Err() != nil {
			return reviewed, failed
		}
	}
	runSifted(slices.DeleteFunc(sifted, func(set ais.SetID) bool { return !s.backlog.isSifted(set) })) // it was hurt meanwhile
	unanswered := s.sift(ctx, next.suspects, runSifted)
	if next.complete && unanswered == nil && ctx.Err() == nil {
		s.backlog.endSearch()
	}
	return reviewed, cmp.Or(failed, unanswered)
}

// batches returns the named sets and the others for review, a few at a time. Sets that are hurt meanwhile do not wait
// for the end. full reports whether a list of moves is.
func (s *Sets) batches(named []ais.SetID, others extent, full func() bool) iter.Seq[[]ais.SetID] {
	return func(yield func([]ais.SetID) bool) {
		sets := named
		next := s.backlog.pausedAt()
		for more := true; more; {
			var page []ais.SetID
			page, next = s.pageOf(others, next)
			sets = append(sets, page...)
			more = next != 0
			if more && len(sets) < setsAtOnce/2 {
				continue
			}
			sets = append(sets, s.takeHurt()...)
			slices.Sort(sets)
			for batch := range slices.Chunk(slices.Compact(sets), setsAtOnce) {
				if !yield(batch) {
					return
				}
			}
			sets = nil
			if others != furtherSets {
				continue
			}
			s.backlog.setPaused(next)
			if full() {
				return
			}
		}
	}
}

// pageOf is pageOfSets for the sets of an extent.
func (s *Sets) pageOf(e extent, from ais.SetID) (sets []ais.SetID, next ais.SetID) {
	if e == noSets {
		return nil, 0
	}
	shelves := *s.shelves.Load()
	sets, next = pageOfSets(shelves, from, setsAtOnce)
	if e != unusualSets {
		return sets, next
	}
	book := tally.NewBook(s.opt.Map(), s.opt.Self, disksOf(shelves))
	return slices.DeleteFunc(sets, func(set ais.SetID) bool { return book.Entry(set, holdingOn(shelves, set)).Class().Usual() }), next
}

func (s *Sets) takeHurt() []ais.SetID {
	s.mu.Lock()
	hurt := s.hurt
	s.hurt = map[ais.SetID]struct{}{}
	s.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Keys(hurt)), func(set ais.SetID) bool { _, _, ok := set.Shape(); return !ok })
}

// findings is what there is to do about sets. What does not fit is due, and so is found again.
type findings struct {
	move    []ais.SetID                // those of which something here belongs to another node
	shift   []ais.SetID                // others, of which something belongs on another disk here
	tell    map[ais.NodeID][]ais.SetID // those of which others have to compute shards
	waiting error                      // why one of them would be safer if a disk had room
}

// toldMost bounds the sets of which a node is told in one round. It finds a larger loss in the totals.
const toldMost = 4 * setsAtOnce

func appendUpTo(sets []ais.SetID, most int, set ais.SetID) []ais.SetID {
	if len(sets) >= most {
		return sets
	}
	return append(sets, set)
}

// review frees those of some sets, which are in order, that nobody needs, and finds what there is to do about the others.
func (s *Sets) review(ctx context.Context, sets []ais.SetID, f *findings) error {
	m := s.opt.Map()
	needed, doubted, err := s.free(ctx, m, sets)
	for _, set := range sets {
		if _, stays := slices.BinarySearch(needed, set); !stays {
			s.record(set, verdict{unsure: true}) // its removal may have failed
			s.noteLacking(set, 0, false)
		}
	}
	if len(needed) == 0 {
		return err
	}
	found := s.stockOf(ctx, m, needed)
	unsure := !calm(m) || len(found.missing)+len(found.paused) > 0
	for at, set := range needed {
		v, lacking := s.judge(m, found, at, set, f)
		v.unsure = unsure
		if slices.Contains(doubted, set) { // it may be garbage, which no sift would free
			v.unsure = true
			v.incomplete = false
		}
		if v.rebuilder != 0 {
			f.tell[v.rebuilder] = appendUpTo(f.tell[v.rebuilder], toldMost, set)
		}
		s.record(set, v)
		data, parity, _ := set.Shape()
		s.noteLacking(set, parity-found.unavailable(at, data+parity), lacking)
	}
	return err
}

// record keeps a verdict for as long as a shard of the set is here.
func (s *Sets) record(set ais.SetID, v verdict) {
	if v != (verdict{}) && !s.holdsAny(set) {
		v = verdict{}
	}
	s.backlog.record(set, v)
}

// judge finds what there is to do about the set at a position in a stock. lacking says that this node is to rebuild it.
func (s *Sets) judge(m *cmap.Map, found *stock, at int, set ais.SetID, f *findings) (v verdict, lacking bool) {
	bytes := s.bytesOf(set)
	nodes := found.of(at, bytes)
	plan := spread.PlaceBy(s.opt.Auto, m, set, nodes)
	t, untidy := decide(s.opt.Self, plan.Holders, found.survey, at), s.untidy(set)
	idle := t == (todo{}) && !untidy
	if idle && !spread.Improvable(m, set, nodes) {
		return verdict{}, false
	}
	v.due = true
	v.inherited = t.gone&plan.Full&1 != 0 && t.tell == 0 && t.enough(set)
	if f.waiting == nil && (idle || (t.move|t.lost)&plan.Full != 0) && found.full(bytes) != nil {
		f.waiting = found.explain(ais.Errorf(ais.Exhausted, "shards of coded set %s wait for room", set), bytes)
	}
	if t.move&plan.Ready|t.drop != 0 {
		v.moving = true
		f.move = appendUpTo(f.move, s.backlog.most, set)
	} else if untidy {
		v.moving = true
		f.shift = appendUpTo(f.shift, s.backlog.most, set)
	}
	v.incomplete = t.lost != 0 && !v.moving
	t.awaitDisks(found.paused, m.Holders(set), plan.Holders)
	switch t.await(m, plan.Holders); {
	case t.lost == 0:
	case !t.enough(set): // it may be what is left of a freed set; the tolerance report shows a real loss
	case t.lost&^plan.Full == 0: // a job could only wait, and would hold up those that make room
	case t.tell != 0:
		v.rebuilder = t.tell
	default:
		lacking = true
	}
	return v, lacking
}

// todo is what a node is to do about the shards of a set, a bit for each.
type todo struct {
	lost uint32     // nobody has them whole: to be computed anew
	gone uint32     // of them, those of which nobody has anything
	move uint32     // they are here, and their holder has them not
	drop uint32     // they are here, whole or damaged, and their holder has them
	tell ais.NodeID // who has the first whole shard, and is to compute lost ones; 0: this node
}

// enough reports whether enough is left of a set to compute the rest.
func (t *todo) enough(set ais.SetID) bool {
	_, m, _ := set.Shape()
	return bits.OnesCount32(t.gone) <= m
}

// await takes out the shards whose holders are not alive: they wait for them, or for others.
func (t *todo) await(m *cmap.Map, holders []ais.NodeID) {
	for i, id := range holders {
		if n, ok := m.Node(id); !ok || n.State != cmap.Alive {
			t.lost &^= 1 << i
		}
	}
}

// decide says what a node is to do, by what all have said. A shard whose holder does not answer is not lost: it may be there. If
// that node does not come back, the map gives the shard to another.
func decide(self ais.NodeID, holders []ais.NodeID, y *survey, set int) (t todo) {
	var first, sound ais.NodeID // who has the first shard, and the first whole one: whoever has only damaged ones may not know how large they are
	for i, holder := range holders {
		at, silent := y.at(set, i, (*had).isWhole), slices.Contains(y.missing, holder)
		any := at
		if len(any) == 0 {
			any = y.at(set, i, (*had).isDamaged)
		}
		if first == 0 && len(any) > 0 {
			first = any[0]
		}
		if sound == 0 && len(at) > 0 {
			sound = at[0]
		}
		here := slices.Contains(at, self)
		switch {
		case len(at) == 0 && !silent:
			t.lost |= 1 << i
			if len(any) == 0 {
				t.gone |= 1 << i
			}
		case holder != self && slices.Contains(at, holder) && (here || slices.Contains(y.at(set, i, (*had).isDamaged), self)):
			t.drop |= 1 << i
		case here && holder != self && !silent && at[0] == self:
			t.move |= 1 << i
		}
	}
	if sound != 0 {
		first = sound
	}
	if t.lost != 0 && first != self {
		t.tell = first
	}
	return t
}

// tend has what is here of a set lie where it should. Other nodes come first: a shard that goes there needs no disk here.
func (s *Sets) tend(ctx context.Context, set ais.SetID) error {
	return cmp.Or(s.passOn(ctx, set), s.settleHere(ctx, set, spread.Keep, forRepair))
}

// passOn gives the shards of a set that belong elsewhere to their holders.
func (s *Sets) passOn(ctx context.Context, set ais.SetID) (failed error) {
	plan, t, _ := s.todo(ctx, set)
	t.move &= plan.Ready
	for i, holder := range plan.Holders {
		v, why := set.Volume(i), forMoving
		if plan.Shared>>i&1 != 0 {
			why = forRepair
		}
		if (t.move|t.drop)>>i&1 == 0 {
			continue
		}
		var err error
		if t.move>>i&1 != 0 {
			err = s.bring(ctx, v, func(ctx context.Context, size int64) (sink, error) { return s.open(ctx, holder, order{v, size, why}) })
		}
		if t.drop>>i&1 != 0 || ais.IsKind(err, ais.Exists) { // the holder's copy is older, and may be damaged
			err = s.verifyAt(ctx, holder, v)
		}
		if err == nil {
			err = s.drop(ctx, v, holder)
		}
		failed = cmp.Or(failed, err)
	}
	return failed
}

// todo finds out what this node is to do about a set now.
func (s *Sets) todo(ctx context.Context, set ais.SetID) (spread.Plan, todo, *stock) {
	m := s.opt.Map()
	found := s.stockOf(ctx, m, []ais.SetID{set})
	plan := spread.PlaceBy(s.opt.Auto, m, set, found.of(0, s.bytesOf(set)))
	t := decide(s.opt.Self, plan.Holders, found.survey, 0)
	t.await(m, plan.Holders)
	t.awaitDisks(found.paused, m.Holders(set), plan.Holders)
	return plan, t, found
}

// sizeOf is the size of the bodies of a set, by a shard that is here.
func (s *Sets) sizeOf(class disktime.Class, set ais.SetID) (int64, error) {
	k, m, _ := set.Shape()
	for i := range k + m {
		if shelf, ok := s.shelfOf(set.Volume(i)); ok {
			if h, err := shelf.Folder.HeaderAs(class, set.Volume(i)); err == nil {
				return h.Size, nil
			}
		}
	}
	return 0, ais.Errorf(ais.Unavailable, "none of its shards is on this node any more")
}

// paced is what a flow of so many shards tells of what it wrote: it draws on the budget.
func (s *Sets) paced(progress func(int64), shards int) func(context.Context, *window) error {
	return func(ctx context.Context, w *window) error {
		bytes := int64(w.size * shards)
		s.counts.movedBytes.Add(bytes)
		if progress != nil {
			progress(bytes)
		}
		return s.draw(ctx, pacing.Step{Began: w.began, Bytes: int64(w.size * len(w.shards)), Items: len(w.shards)}, bytes)
	}
}

// bring copies a shard that is here to another node, or to another mountpath here.
func (s *Sets) bring(ctx context.Context, v ais.VolumeID, open func(ctx context.Context, size int64) (sink, error)) error {
	shelf, ok := s.shelfOf(v)
	if !ok {
		return ais.Errorf(ais.NotFound, "shard %s is no longer on this node", v)
	}
	h, err := shelf.Folder.HeaderAs(disktime.Of(ctx), v)
	if err != nil {
		return err
	}
	out, err := open(s.moving(ctx), h.Size)
	if err != nil {
		return err
	}
	defer out.Abort()
	f := flow{size: h.Size, width: 1, sinks: []sink{out}, memory: s.moves, wrote: s.paced(nil, 1),
		checksum: func(int) (uint64, error) { return shelf.Folder.Checksum(disktime.Of(ctx), v) },
		read: func(_ context.Context, w *window) error {
			w.shards[0] = bufpool.Get(w.size)
			return shelf.Folder.ReadAs(disktime.Of(ctx), v, w.shards, shard.HeaderSize+w.off, true)
		}}
	if err := f.run(ctx); err != nil {
		return err
	}
	s.counts.moved.Add(1)
	return nil
}

// Vacant reports whether nothing of any coded set lies here.
func (s *Sets) Vacant() bool { return s.VacantOn(nil) }

// VacantOn is Vacant, but false as well if nothing is known of the shards on one of the given mountpaths.
func (s *Sets) VacantOn(ids []ais.MountpathID) bool {
	if s.opened() != nil {
		return false
	}
	shelves := *s.shelves.Load()
	for _, id := range ids {
		if !slices.ContainsFunc(shelves, func(shelf Shelf) bool { return shelf.Mountpath == id }) {
			return false
		}
	}
	return shardsOn(shelves) == 0
}

// Empty reports whether nothing of any coded set lies on a mountpath here that is leaving, or comes there any more.
func (s *Sets) Empty(id ais.MountpathID) bool {
	for _, shelf := range *s.shelves.Load() {
		if shelf.Mountpath == id {
			return shelf.Leaving && shelf.Folder.Idle() && shelf.Folder.Len() == 0
		}
	}
	return false
}
