package diskset

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
)

// runLosses gives the slots of failed disks to the others, and ends the record of a loss when it is made good.
func (s *Set) runLosses(ctx context.Context) {
	for seen := uint64(0); ctx.Err() == nil; {
		changed, version := s.opt.Changed(), s.Version()
		a := s.Arrangement()
		if len(s.abandonFallen()) > 0 || s.untidy.Load() || version != seen && len(a.Missed)+len(a.Forgotten)+len(a.Returning) > 0 {
			s.arranging.Lock()
			err := s.lose(ctx)
			if err != nil && !s.serves(nil) && ctx.Err() == nil {
				s.opt.Bereft(err)
			}
			err = cmp.Or(err, s.tidyUp(ctx), s.clearLosses(ctx))
			s.arranging.Unlock()
			if err != nil {
				s.complain(ctx, err)
				_ = flow.Sleep(ctx, retryAfter)
				continue
			}
			seen = version
		}
		flow.Wait(ctx, changed)
	}
}

// serves reports whether any disk but one is in service.
func (s *Set) serves(but *Disk) bool {
	return slices.ContainsFunc(s.now.Load().live, func(d *Disk) bool { return d != but && d.Path.Err() == nil })
}

// abandonFallen returns the disks that have failed and are not recorded as lost yet. It ends all waits for them, which
// may be holding the locks.
func (s *Set) abandonFallen() (fallen []*Disk) {
	for _, d := range s.now.Load().live {
		if d.Path.State().Readable() && d.Path.Err() != nil {
			d.abandon()
			fallen = append(fallen, d)
		}
	}
	return fallen
}

// away returns the disks that were lost, and may come back by themselves.
func (s *Set) away() []*Disk {
	return slices.DeleteFunc(slices.Clone(s.Disks()), func(d *Disk) bool { return d.Path.State() != mountpath.Lost })
}

// lose takes failed disks out of every slot's order. One durable change records which slots need them, and begins a new
// incarnation, because what the target has told others may no longer be true. s.arranging is held.
func (s *Set) lose(ctx context.Context) error {
	fallen := s.abandonFallen()
	if len(fallen) == 0 {
		return nil
	}
	if !s.serves(nil) {
		return ais.Errorf(ais.Unavailable, "no mountpath is left in service")
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	before := s.state()
	// A disk that falls while it returns keeps the record of its first loss, where its claims end. After a restore there
	// is no such record: the disk is needed, and its records are outdated.
	since, recorded := ^ais.MapVersion(0), map[*Disk]bool{}
	for _, d := range fallen {
		if _, restored := before.losses(0, d); slices.Contains(before.arrangement.Returning, d.Path.ID) {
			recorded[d], since = restored == 0, min(since, cmp.Or(ais.MapVersion(restored), since))
		}
	}
	needed, err := s.needed(before, fallen, recorded)
	if err != nil {
		return err
	}
	life := s.life.Swap(uint32(s.opt.Clock.Epoch() + 1))
	lostAt := s.opt.Clock.Moment() // after the swap: no write is accepted under a later map
	epoch, err := s.opt.Paths.Lose(ctx, needed, min(since, lostAt), true)
	if err != nil {
		s.life.Store(life)
		return err
	}
	s.opt.Clock.Renew(epoch)
	s.abandonFallen() // one that hung while the loss was recorded
	after := newLayout(s.opt.Paths.Arrangement(), before.disks, nil)
	err = s.stepAll(ctx, s.draft(before.m, after), holding.Occasion{Next: replica.Moment(lostAt) + 1})
	s.publish(nil, after)
	for _, d := range fallen {
		s.interrupt(before, d)
		s.opt.Logger.Error("mountpath lost", "mountpath", d.Path.Dir, "id", d.Path.ID, "missed", needed[d.Path.ID].Count(), "life", epoch, "err", d.Path.Err())
	}
	s.standIns.Store(true)
	s.opt.Notify()
	s.opt.Reborn(epoch)
	return err
}

// needed returns, for each failed disk, the slots of which it may hold writes that the other disks lack.
func (s *Set) needed(st *state, fallen []*Disk, recorded map[*Disk]bool) (map[ais.MountpathID]*ais.SlotSet, error) {
	needed, inUse := map[ais.MountpathID]*ais.SlotSet{}, s.opt.Buckets.InUse()
	for _, d := range fallen {
		needed[d.Path.ID] = &ais.SlotSet{}
	}
	for _, slot := range s.opt.Scope {
		v := st.view(slot)
		if v.unmigrated() {
			s.untidy.Store(true)
			return nil, ais.Errorf(ais.Unavailable, "the claims of slot %d are not written yet", slot)
		}
		for _, d := range fallen {
			role, unknown := v.Roles[v.index(d)], d.last.Load() == nil // it may have been a source without a position
			if v.Missing&inUse != 0 && (role.Write|role.Read != 0 || unknown) && !recorded[d] {
				needed[d.Path.ID].Add(slot)
			}
		}
	}
	return needed, nil
}

// clearLosses ends the record of a loss for the slots whose disks have its writes again, and for all slots once a map
// that knows of it has settled. s.arranging is held.
func (s *Set) clearLosses(ctx context.Context) error {
	st, inUse, found := s.state(), s.opt.Buckets.InUse(), &ais.SlotSet{}
	a := st.arrangement
	if len(a.Missed)+len(a.Forgotten) == 0 || len(a.Returning) > 0 {
		return nil
	}
	if me, ok := st.m.Node(s.opt.Self); ok && me.Epoch >= s.opt.Clock.Epoch() && st.m.Settled() == st.m.Version() {
		defer s.rearrange(nil)
		return s.opt.Paths.Settled(ctx)
	}
	for _, missed := range a.Missed {
		for slot := range missed.Slots.All() {
			if s.View(slot, 1).Missing&inUse == 0 {
				found.Add(slot)
			}
		}
	}
	if found.Count() == 0 {
		return nil
	}
	defer s.rearrange(nil)
	return s.opt.Paths.Recovered(ctx, a, found)
}

// takeBack enables lost mountpaths that are there again. s.arranging is held.
func (s *Set) takeBack(ctx context.Context, lost []*Disk) {
	for _, d := range lost {
		if err := s.enable(ctx, d.Path.ID, ""); err != nil {
			s.opt.Logger.Warn("cannot re-enable a lost mountpath", "mountpath", d.Path.Dir, "err", err)
		} else {
			s.opt.Logger.Info("lost mountpath is back in service", "mountpath", d.Path.Dir)
		}
	}
}
