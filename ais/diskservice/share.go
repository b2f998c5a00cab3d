package diskservice

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

// KeepShare adjusts the node's share of the cluster's data to its disks, until ctx ends.
func (s *Service) KeepShare(ctx context.Context, t *target.Target) error {
	for {
		state := s.State.Changed()
		disks := t.Changed()
		s.share.step(ctx, s, t)
		select {
		case <-state:
		case <-disks:
		case <-flow.Tick(time.Second):
		case <-ctx.Done():
			return nil
		}
	}
}

// share decides on the capacity that the map has for this node. It shrinks at once when a disk goes whose data does not
// fit on the others, and returns when a disk comes. Other changes wait for an hour. Only the map survives a restart.
type share struct {
	mu        sync.Mutex // held during a whole step
	inService int64      // usable bytes of the enabled disks that the capacity allows for; 0 before the first step
	settled   int64      // the capacity under the last settled map, which the data on the disks reflects; 0 if unknown
	reduced   bool       // the capacity was lowered for a disk that has not been replaced
	complete  int64      // the most of inService since the capacity was last not reduced
	repairing bool       // see space.Account.SetRepairing
	epoch     ais.Epoch  // the incarnation at the last step. The loss of a disk begins a new one
	weighed   time.Time
	scales    scales
}

func (h *share) step(ctx context.Context, s *Service, t *target.Target) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.follow(ctx, s, t)
	if time.Since(h.weighed) >= weighEvery && len(t.Disks().Paused()) == 0 {
		h.weigh(ctx, s, t)
		if s.Sets.Arranged() && s.drainIsStuck(ctx) { // clients have taken the room, or the other nodes had less at first
			h.shrink(ctx, s, t, h.inService, 1)
		}
	}
	s.Weigher.announce(ctx)
	s.reportDisks(ctx)
}

// afterCommand has the map show the effect of an operator's command before that returns.
func (h *share) afterCommand(ctx context.Context, s *Service, t *target.Target, weigh bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s.Weigher.measure(ctx) // a new disk has no size yet
	h.follow(ctx, s, t)
	if weigh && !h.reduced {
		h.tell(ctx, s, s.Disks.InService(defaultReserve))
	}
	s.reportDisks(ctx)
}

// begin takes up what an earlier process has left.
func (h *share) begin(ctx context.Context, s *Service) {
	// A lost disk may return at any moment. In this order, either the size has it, or follow sees it come.
	h.inService = s.Disks.InService(defaultReserve)
	degraded := slices.ContainsFunc(s.Disks.Paths(), func(p *mountpath.Path) bool { return p.State() != mountpath.Enabled })
	s.Weigher.Begin(ctx) // an estimated size is never announced
	size := *s.Weigher.size.Load()
	h.complete = size.Usable
	degraded = degraded || size.Estimated // a missing disk is still enabled until its loss is recorded
	m := s.State.Map()
	h.weighed = time.Now()
	h.epoch = s.Disks.Epoch()
	h.repairing = degraded || len(m.Members()) < len(m.Targets())
	me, ok := m.Node(s.State.Self())
	if !ok || !degraded || me.Capacity == 0 {
		return
	}
	known := int64(me.Capacity) << 20
	h.reduced = clearlyBelow(known, size.Usable)
	if h.reduced {
		size.Usable = known
		s.Weigher.size.Store(&size)
	} else if displacing(s.Disks) {
		h.inService = size.Usable
	}
}

func clearlyBelow(a, b int64) bool { return a < b-b/capacityDrift }

// displacing reports whether the data of a lost or leaving disk has yet to find its place.
func displacing(disks *mountpath.Set) bool {
	leaving := func(p *mountpath.Path) bool {
		return p.State() == mountpath.Disabling || p.State() == mountpath.Detaching
	}
	return len(disks.Arrangement().Missed) > 0 || slices.ContainsFunc(disks.Paths(), leaving)
}

// drainIsStuck reports whether data waits for space here although the other nodes have all that they are to take.
func (s *Service) drainIsStuck(ctx context.Context) bool {
	m := s.State.Map()
	waits := func(p *mountpath.Path) bool { return p.Err() == nil && waitingForSpace(p.Space) != "" }
	if !displacing(s.Disks) || !slices.ContainsFunc(s.Disks.Paths(), waits) {
		return false
	}
	reports := s.Reports(ctx, m) // the map cannot settle while a backfill of this node waits
	for _, n := range m.Members() {
		caughtUp := reports[n.ID] != nil && reports[n.ID].CaughtUpWith(m.Version())
		if n.ID != s.State.Self() && !caughtUp {
			return false
		}
	}
	return true
}

// follow reacts to disks that have gone or come.
func (h *share) follow(ctx context.Context, s *Service, t *target.Target) {
	if h.inService == 0 {
		h.begin(ctx, s)
	}
	m := s.State.Map()
	h.protectClients(s, m)
	if me, ok := m.Node(s.State.Self()); ok && m.Settled() == m.Version() {
		h.settled = int64(me.Capacity) << 20
	}
	wasPaused := len(t.Disks().Paused()) > 0
	now := s.Disks.InService(defaultReserve)
	switch {
	case !s.Sets.Arranged():
		return // the load is not known yet
	case wasPaused || len(t.Disks().Paused()) > 0:
		return // the data of that disk stays where it is
	case clearlyBelow(now, h.inService):
		h.shrink(ctx, s, t, now, float64(h.inService-now)/float64(max(now, 1))) // a lost disk was about as full as the others
	case !h.mayReturn(now, displacing(s.Disks)):
	case s.Disks.Arrangement().Astray().Count() > t.Disks().Resilver().SlotsWaiting:
		return // until the resilver has given the new disk its slots, a backfill would write them to the old disks
	default:
		h.tell(ctx, s, now)
	}
	h.observe(now)
}

// mayReturn reports whether a reduced capacity is to be that of the disks in service, which have so many bytes.
//
// That is so when a disk has come. But the capacity can be lowered after that, because data still waits for space on the
// old disks, and then no further disk comes. So it also returns once the node has all its disks, and their data is in place.
func (h *share) mayReturn(now int64, displacing bool) bool {
	diskHasCome := clearlyBelow(h.inService, now)
	lacksNothing := !clearlyBelow(now, h.complete) && !displacing
	return h.reduced && (diskHasCome || lacksNothing)
}

// observe notes the bytes in service to which follow has reacted.
func (h *share) observe(now int64) {
	h.inService = now
	if !h.reduced || now > h.complete {
		h.complete = now
	}
}

// protectClients tells the accounts of a repair. It lasts from a loss of capacity until slots and shards are in place.
func (h *share) protectClients(s *Service, m *cmap.Map) {
	due, known := s.Sets.Due()
	epoch := s.Disks.Epoch()
	lostDisk := epoch != h.epoch // also one whose slots have mirrors, and so are not missed
	h.epoch = epoch
	me, listed := m.Node(s.State.Self())
	settledSince := listed && me.Epoch >= epoch && m.Settled() == m.Version()
	if lostDisk || displacing(s.Disks) || m.Shrunk() {
		h.repairing = true
	} else if known && due == 0 && settledSince {
		h.repairing = false
	}
	for _, p := range s.Disks.Paths() {
		if p.Err() == nil {
			p.Space.SetRepairing(h.repairing)
		}
	}
}

// shrink gives other nodes what does not fit on the disks that are left. Lost disks cannot be measured, and are taken
// to have held lostPart times as much as those.
func (h *share) shrink(ctx context.Context, s *Service, t *target.Target, left int64, lostPart float64) {
	m := s.State.Map()
	others := capacityOfOthers(m, s.State.Self())
	if others == 0 || left == 0 {
		return
	}
	o := s.outlook(ctx, t)
	if len(s.Disks.Arrangement().Missed) > 0 {
		o.displaced = o.displaced.plus(o.staying.times(lostPart))
	}
	told := s.Weigher.size.Load().Usable
	capacity := min(told, cmp.Or(h.settled, told)) // what a larger share has yet to bring is not in the outlook
	if o.displaced.movable+o.displaced.bound > o.room {
		o.elsewhere = roomOn(slices.Concat(s.peerDisks(ctx, m)...)...)
		capacity = max(scaled(capacity, others, o.kept()), int64(leastKept*float64(left)))
	}
	if !clearlyBelow(capacity, told) {
		return
	}
	s.Log.Warn("the other disks of this node have no room for the data of a mountpath: moving data to other nodes", "capacity_percent", 100*capacity/told)
	h.tell(ctx, s, capacity)
	h.reduced = true
}

// weigh announces a capacity that has been another for long. A reduced one grows only as far as there is room.
func (h *share) weigh(ctx context.Context, s *Service, t *target.Target) {
	h.weighed = time.Now()
	told := s.Weigher.size.Load()
	size := s.Weigher.measure(ctx)
	size.Usable = s.Disks.InService(defaultReserve)
	if h.reduced && displacing(s.Disks) {
		size.Usable = told.Usable
	} else if h.reduced {
		size.Usable = int64(min(float64(size.Usable), float64(told.Usable)*s.outlook(ctx, t).growth()))
	}
	h.scales.told = capacityMiB(told)
	if h.scales.weigh(h.weighed, capacityMiB(size)) {
		h.tell(ctx, s, size.Usable)
	}
}

func (h *share) tell(ctx context.Context, s *Service, usable int64) {
	size := s.Weigher.measure(ctx)
	h.reduced = clearlyBelow(usable, size.Usable)
	size.Usable = usable
	s.Weigher.tell(ctx, size)
}
