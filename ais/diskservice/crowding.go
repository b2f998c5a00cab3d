package diskservice

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

const (
	// shareStep is the percent by which a share changes. It rises only by two, so that slots do not move back and forth.
	shareStep = 10
	// shareAfter is how many checks in a row, one a second, must call for another share.
	shareAfter = 3
)

// slotSpace is what one filesystem has for slots, in bytes. Moving slots changes only live.
type slotSpace struct {
	usable  float64 // by clients, if it were empty
	reserve float64
	room    float64 // for slots, including those that it has
	live    float64
	foreign bool // other programs or heavy slots use a good part of it
}

func (f *slotSpace) add(other slotSpace) {
	f.usable += other.usable
	f.room += other.room
	f.live += other.live
}

// planShares lowers the shares of the crowded filesystems, on which other programs leave too little room for an even
// part of the slots. All then run out of room together. Nothing moves if that would nearly fill the others.
func planShares(all map[string]slotSpace, before map[string]int) mountpath.Shares {
	var total, others slotSpace
	for _, f := range all {
		total.add(f)
	}
	var crowded []string
	for id, f := range all {
		_, wasCrowded := before[id]
		evenPart := total.live * f.usable / total.usable
		if f.foreign && (wasCrowded || f.room < max(evenPart, f.live)+f.reserve/2) {
			crowded = append(crowded, id)
		} else {
			others.add(f)
		}
	}
	if len(crowded) > 0 && (others.room == 0 || total.live > total.room-total.room/sparePart) {
		return mountpath.Shares{Percent: before, Unknown: true}
	}
	after := map[string]int{}
	for _, id := range crowded {
		part := (all[id].room / all[id].usable) / (others.room / others.usable)
		percent := int(100*min(part, 1)) / shareStep * shareStep
		if old, ok := before[id]; ok && percent == old+shareStep {
			percent = old
		}
		after[id] = percent
	}
	return mountpath.Shares{Percent: after}
}

// isUncrowded reports whether the slots are spread by the sizes of the filesystems, and stay so as these fill.
func isUncrowded(all map[string]slotSpace, shares mountpath.Shares) bool {
	for _, f := range all {
		if f.foreign {
			return false
		}
	}
	return len(shares.Percent) == 0
}

// RelieveCrowdedDisks has the resilver move slots from a disk that another program or a large object fills, and
// back when it has room.
func (s *Service) RelieveCrowdedDisks(ctx context.Context, t *target.Target) error {
	heavy := heavySlots{}
	for checks := 0; flow.Poll(ctx, time.Second); {
		all, measured := s.slotSpaces(t)
		if !measured {
			continue
		}
		fixed, err := heavy.setApart(all, func(filesystem string) (map[ais.Slot]int64, error) { return s.slotBytes(t, filesystem) })
		if err != nil {
			continue // its store has stopped, and has said why
		}
		before := s.Disks.Shares()
		after := planShares(all, before.Percent)
		after.Heavy = fixed
		s.cramped.Store(after.Unknown && !s.movesSlots(t))
		s.uncrowded.Store(isUncrowded(all, before))
		if after.Equal(before) {
			checks = 0
			continue
		}
		checks++
		if checks < shareAfter && !before.Unknown {
			continue
		}
		checks = 0
		s.logShares(before.Percent, after.Percent)
		t.Disks().SetShares(after)
	}
	return nil
}

// movesSlots reports whether slots may be on both their old and their new disk, and so count twice.
func (s *Service) movesSlots(t *target.Target) bool {
	run := t.Disks().Resilver()
	return run.End.Before(run.Start) || s.Disks.Arrangement().Astray().Count() > 0
}

// slotSpaces measures the filesystems that take slots. It fails while a store or its shards are being opened.
func (s *Service) slotSpaces(t *target.Target) (all map[string]slotSpace, measured bool) {
	all = map[string]slotSpace{}
	arrangement := s.Disks.Arrangement()
	stores := t.Stores()
	for _, id := range arrangement.Aim.Members {
		if stores[id] == nil || !s.Sets.Arranged() {
			return nil, false
		}
		p := arrangement.Path(id)
		f, shared := all[p.Filesystem()]
		if !shared {
			f.reserve = float64(p.Space.Reserved())
			f.usable = max(1, float64(p.Space.Total())-f.reserve)
			f.room = float64(p.Space.Free()) - f.reserve
			f.foreign = s.hasForeignData(t, p)
		}
		stats := stores[id].Stats()
		f.live += float64(stats.Live + stats.Index)
		if !p.Space.Drained() { // otherwise vacuum cannot work, or another program takes what it frees
			f.room += float64(stats.Live + stats.Dead + stats.Index)
		}
		all[p.Filesystem()] = f
	}
	for id, f := range all {
		f.room = max(0, f.room)
		all[id] = f
	}
	return all, true
}

func (s *Service) logShares(before, after map[string]int) {
	for _, p := range s.Disks.Paths() {
		old, wasCrowded := before[p.Filesystem()]
		percent, crowded := after[p.Filesystem()]
		switch {
		case crowded && (!wasCrowded || percent != old):
			s.Log.Warn("a large object or another program fills a mountpath: the node's other disks take its slots", "mountpath", p.Dir, "kept_percent", percent)
		case wasCrowded && !crowded:
			s.Log.Info("a mountpath has room for its slots again", "mountpath", p.Dir)
		}
	}
}
