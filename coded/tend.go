package coded

import (
	"cmp"
	"context"
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/internal/redundancy/spread"
	"github.com/ais/ais/internal/storage/disktime"
	"github.com/ais/ais/shard"
)

const (
	tendEvery = time.Hour   // after the last time, all is tended by itself
	tendRest  = time.Second // between one time and the next; while work is left, all is tended after twice as long each time, up to
	restMost  = time.Minute
)

// Run tends until ctx ends: sets in which damage was noticed at once, all after a change, and once an hour. What
// is lost it finds only: Rebuild is called by a job.
func (s *Sets) Run(ctx context.Context) error {
	next, rest, uneven := time.Now().Add(tendEvery), tendRest, false
	for {
		timer := time.NewTimer(time.Until(next))
		all := false
		select {
		case <-s.work:
			all = s.changed.Load() || time.Now().After(next)
		case <-timer.C:
			all = true
		case <-ctx.Done():
		}
		timer.Stop()
		if ctx.Err() != nil {
			return nil
		}
		if s.changed.Load() {
			rest = tendRest
		}
		if all {
			next, uneven = time.Now().Add(tendEvery), true
		}
		err := cmp.Or(s.announce(ctx), s.tendSets(ctx, all))
		if err != nil && ctx.Err() == nil {
			s.log.Warn("shard maintenance is incomplete", "err", err)
		}
		if due, known := s.Due(); err == nil && (due == 0 || !known) {
			rest = tendRest
		} else if again := min(2*rest, restMost); time.Until(next) > again { // what was done just now, or by others, is looked at again
			rest, next = again, time.Now().Add(again)
		}
		uneven = uneven && !s.level(ctx, next)
		select {
		case <-time.After(tendRest):
		case <-ctx.Done():
		}
	}
}

// Tend looks after the sets of which something lies here, and those in which damage was noticed: it removes the shards that nobody
// needs, brings those to their holders that belong elsewhere, and notes what is lost for Rebuild. What it could not do it does the next
// time; the error is the first. It may be ended at any moment.
func (s *Sets) Tend(ctx context.Context) error {
	for {
		if err := s.tendSets(ctx, true); err != nil || !s.changed.Load() { // or else the moves may have given way
			return err
		}
	}
}

// Due is how many of the sets of which something lies here lacked a shard when this node last looked, or had one that belongs elsewhere.
// It is not known while this node has not looked since the last change.
func (s *Sets) Due() (sets int, known bool) {
	due := s.due.Load()
	return int(due), due >= 0 && !s.changed.Load()
}

// tendSets is Tend; without everything it looks after those sets only in which damage was noticed.
func (s *Sets) tendSets(ctx context.Context, everything bool) error {
	if everything {
		s.changed.Store(false)
	}
	select {
	case s.tending <- struct{}{}:
		defer func() { <-s.tending }()
	case <-ctx.Done():
		return endedBy(ctx)
	}
	began := time.Now()
	s.tellReleased(ctx)
	f := findings{lacking: map[ais.SetID]int{}, tell: map[ais.NodeID][]ais.SetID{}}
	var failed error
	fail := func(err error) {
		if failed == nil {
			failed = err
		}
	}
	for sets := range slices.Chunk(s.mine(everything), setsAtOnce) {
		if err := s.review(ctx, sets, &f); err != nil {
			fail(err)
		}
		if ctx.Err() != nil {
			return endedBy(ctx)
		}
	}
	if everything {
		s.inherited.Store(&f.inherited)
		if s.due.Store(f.due); failed != nil {
			s.due.Store(-1)
		}
	}
	// Before anything moves, which may take hours.
	s.mu.Lock()
	if everything {
		s.lacking = f.lacking
	} else {
		maps.Copy(s.lacking, f.lacking)
	}
	for _, spare := range f.lacking {
		s.weakest.Store(min(s.weakest.Load(), int64(spare)))
	}
	s.mu.Unlock()
	if err := s.tellHurt(ctx, f.tell); err != nil {
		fail(err)
	}
	ctx = disktime.With(ctx, disktime.Move)
	review := time.Since(began)
	unmoved := s.moveSets(ctx, s.sharedSlots(), f.move, review, func(set ais.SetID) error { return s.tend(ctx, set) })
	unshifted := s.moveSets(ctx, localSlots, f.shift, review, func(set ais.SetID) error { return s.settleHere(ctx, set, spread.Keep, forRepair) })
	if ctx.Err() != nil {
		return endedBy(ctx)
	}
	return cmp.Or(failed, unmoved, unshifted, f.waiting)
}

// mine are the sets that were found to be hurt, and with everything those of which something lies here, by id.
func (s *Sets) mine(everything bool) []ais.SetID {
	var sets []ais.SetID
	for _, shelf := range *s.shelves.Load() {
		if !everything {
			break
		}
		for _, v := range shelf.Folder.List() {
			if set, _ := v.Shard(); len(sets) == 0 || sets[len(sets)-1] != set {
				sets = append(sets, set)
			}
		}
	}
	s.mu.Lock()
	for set := range s.hurt {
		sets = append(sets, set)
	}
	clear(s.hurt)
	s.mu.Unlock()
	slices.Sort(sets)
	return slices.DeleteFunc(slices.Compact(sets), func(set ais.SetID) bool { _, _, ok := set.Shape(); return !ok })
}

// findings is what there is to do about sets.
type findings struct {
	due     int64                      // sets about which there is something to do, or to wait for
	move    []ais.SetID                // those of which something here belongs to another node
	shift   []ais.SetID                // others, of which something belongs on another disk here
	lacking map[ais.SetID]int          // those of which Rebuild has to compute shards here, and how many more they may lose
	tell    map[ais.NodeID][]ais.SetID // those of which others have to
	waiting error                      // why one of them would be safer if a disk had room

	inherited []ais.SetID // those whose first shard is lost and has no room, and whose next is here
}

// review frees those of some sets that nobody needs, and finds what there is to do about the others.
func (s *Sets) review(ctx context.Context, sets []ais.SetID, f *findings) error {
	m := s.opt.Map()
	needed, err := s.free(ctx, m, sets)
	if len(needed) == 0 {
		return err
	}
	found := s.takeStock(ctx, m, needed, forRepair, nil)
	for at, set := range needed {
		bytes := s.bytesOf(set)
		nodes := found.of(at, bytes)
		plan := spread.Place(m, set, nodes)
		t, untidy := decide(s.opt.Self, plan.Holders, found.survey, at), s.untidy(set)
		idle := t == (todo{}) && !untidy
		if idle && !spread.Improvable(m, set, nodes) {
			continue
		}
		f.due++
		if t.gone&plan.Full&1 != 0 && t.tell == 0 && t.enough(set) {
			f.inherited = append(f.inherited, set)
		}
		if f.waiting == nil && (idle || (t.move|t.lost)&plan.Full != 0) && found.full(bytes) != nil {
			f.waiting = found.explain(ais.Errorf(ais.Exhausted, "shards of coded set %s wait for room", set), bytes)
		}
		if t.move&plan.Ready|t.drop != 0 {
			f.move = append(f.move, set)
		} else if untidy {
			f.shift = append(f.shift, set)
		}
		_, parity, _ := set.Shape()
		t.awaitDisks(found.paused, m.Holders(set), plan.Holders)
		switch t.await(m, plan.Holders); {
		case t.lost == 0:
		case !t.enough(set): // it may be what is left of a freed set; the tolerance report shows a real loss
		case t.lost&^plan.Full == 0: // a job could only wait, and would hold up those that make room
		case t.tell != 0:
			f.tell[t.tell] = append(f.tell[t.tell], set)
		default:
			f.lacking[set] = parity - found.unavailable(at, len(plan.Holders))
		}
	}
	return err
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
		if t.move>>i&1 != 0 {
			err := s.bring(ctx, v, func(ctx context.Context, size int64) (sink, error) { return s.open(ctx, holder, order{v, size, why}) })
			if err != nil && !ais.IsKind(err, ais.Exists) {
				failed = cmp.Or(failed, err)
				continue
			}
		}
		if (t.move|t.drop)>>i&1 != 0 {
			failed = cmp.Or(failed, s.drop(ctx, v, holder))
		}
	}
	return failed
}

// todo finds out what this node is to do about a set now.
func (s *Sets) todo(ctx context.Context, set ais.SetID) (spread.Plan, todo, *stock) {
	m := s.opt.Map()
	found := s.takeStock(ctx, m, []ais.SetID{set}, forRepair, nil)
	plan := spread.Place(m, set, found.of(0, s.bytesOf(set)))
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

// paced is what a flow of so many shards tells of what it wrote: it waits for the allowance of bytes.
func (s *Sets) paced(progress func(int64), shards int) func(context.Context, int64) error {
	return func(ctx context.Context, bytes int64) error {
		bytes *= int64(shards)
		s.counts.movedBytes.Add(bytes)
		if progress != nil {
			progress(bytes)
		}
		return s.pace.wait(ctx, bytes)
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
func (s *Sets) Vacant() bool {
	return !slices.ContainsFunc(*s.shelves.Load(), func(shelf Shelf) bool { return shelf.Folder.Len() > 0 })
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
