package diskset

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target/internal/claims"
)

// bypass prolongs the pause of a slow disk beyond its return. The disk is then a source for its slots: its records count,
// and the disks that have stood in go on taking the writes. Only the resilver would change that, so it waits.
//
// The node is not in sync meanwhile, and other repairs may need it to be. So a bypass ends when anything else changes,
// and at a limit, because no map settles until then.
type bypass struct {
	until   time.Time
	lastMap ais.MapVersion    // the one that records the pause
	members []ais.MountpathID // of the aim
}

// Bypass is Pause for a disk that is slow, if the target can do without its writes. It reports whether that is so.
func (s *Set) Bypass(id ais.MountpathID, reason error, limit time.Duration) bool {
	st := s.views.current()
	d := find(st.live, id)
	if d == nil || !s.atRest(st) || !st.othersTakeWrites(d) || !st.copiedElsewhere(d) {
		return false
	}
	if !st.arrangement.TakesSlots(d.Path) { // it gets no writes to keep away
		return false
	}
	s.pause(id, reason, &bypass{until: s.opt.Now().Add(limit), lastMap: st.m.Version() + 1, members: st.arrangement.Aim.Members})
	return true
}

// Bypassed reports whether a disk has returned, and its bypass lasts.
func (s *Set) Bypassed(id ais.MountpathID) bool {
	s.pauses.mu.Lock()
	defer s.pauses.mu.Unlock()
	p := s.pauses.byDisk[id]
	return p.bypass != nil && !p.away()
}

// atRest reports whether all nodes are alive and in sync, and the resilver is free to end a bypass.
func (s *Set) atRest(st *state) bool {
	absent := func(n *cmap.Node) bool { return n.State != cmap.Alive }
	clusterAtRest := st.m.Settled() == st.m.Version() && !slices.ContainsFunc(st.m.Members(), absent)
	disksAtRest := st.allServing() && !st.hasLossRecords() && len(st.arrangement.Earlier) == 0 && !s.Unborn(st.m)
	return clusterAtRest && disksAtRest && s.opt.Node.MayResilver()
}

// othersTakeWrites reports whether there are other disks than d, and each is fast and has room.
func (st *state) othersTakeWrites(d *Disk) bool {
	unfit := func(other *Disk) bool {
		room := other.Path.Space
		fit := !other.Path.Slow() && room.Room(space.Client) > room.Reserved()
		return other.Path.State() != mountpath.Enabled || other != d && !fit
	}
	return len(st.live) > 1 && !slices.ContainsFunc(st.live, unfit)
}

// copiedElsewhere reports whether each record of a disk is on another node too, and on no other disk of this one. Beside
// a local mirror, the records of a disk that has missed writes would no longer count.
func (st *state) copiedElsewhere(d *Disk) bool {
	held := claims.Counts(st.stores[st.index(d)].HeldCounts())
	return !held.Has(1) && st.most <= len(st.m.Members())
}

// bypassing reports whether the resilver must wait for a bypass, after ending those that are over.
func (ps *pauses) bypassing(st *state, now time.Time) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	lasts := false
	for id, p := range ps.byDisk {
		if p.bypass == nil || p.away() {
			continue
		}
		if p.bypass.lasts(st, id, now) {
			lasts = true
			continue
		}
		p.bypass = nil
		p.returned = now // the backfill now waits for the resilver
		ps.byDisk[id] = p
	}
	return lasts
}

func (b *bypass) lasts(st *state, id ais.MountpathID, now time.Time) bool {
	d := find(st.live, id)
	unchanged := st.m.Version() <= b.lastMap && slices.Equal(st.arrangement.Aim.Members, b.members)
	return d != nil && d.Path.Slow() && unchanged && now.Before(b.until)
}
