package diskset

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/precopy"
)

// Source returns the disks as the source of a pre-copy.
func (s *Set) Source() precopy.Source { return source{s.views, s.opt.Budget} }

// source offers the records that a scan would list, from the lead disk of each slot.
type source struct {
	views  *views
	budget *pacing.Budget
}

func (s source) LocateLogs(_ context.Context, _ ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	var located precopy.Located
	index := map[*volume.Store]int{}
	for _, log := range q.Logs {
		copies := int(log.Copies)
		if copies == 0 || copies > ais.CopiesMax || int(log.Slot) >= ais.Slots {
			return precopy.Located{}, ais.Errorf(ais.Invalid, "request has invalid slot %d or copy count %d", log.Slot, copies)
		}
		v := s.views.of(log.Slot, copies)
		lead := v.LeadDisk(copies)
		store := lead.Store()
		if !slices.Contains(v.Readers(copies), store) {
			continue
		}
		if _, known := index[store]; !known {
			index[store] = len(located.Disks)
			seeks, itemBytes := volume.NewWalker(store).Estimate()
			located.Disks = append(located.Disks, precopy.SourceDisk{ID: lead.Path.ID, Seeks: seeks, ItemBytes: itemBytes})
		}
		disk := &located.Disks[index[store]]
		items := int64(store.SlotDigest(log.Slot, log.Copies).Count)
		disk.Holdings = append(disk.Holdings, precopy.Holding{Log: log, Items: items, InSync: v.InSync.Has(copies)})
	}
	return located, nil
}

func (s source) ReadPage(ctx context.Context, _ ais.NodeID, q precopy.Read) (precopy.Page, error) {
	d, err := s.views.layout().member(q.Disk)
	if err != nil {
		return precopy.Page{}, err
	}
	store, err := d.Serving()
	if err != nil {
		return precopy.Page{}, err
	}
	return precopy.Serve(ctx, s.budget, store, q, func(log precopy.Log) bool {
		copies := int(log.Copies)
		return slices.Contains(s.views.of(log.Slot, copies).Readers(copies), store)
	})
}

// Unstarted returns the disks that lack a replica of the slot, and have no commit watermark to continue from.
func (v *View) Unstarted(slot ais.Slot, copies int) (disks []precopy.Destination) {
	for i, role := range v.Roles {
		if role.Lacks().Has(copies) && v.store(i) != nil && v.Resume(v.disk(i), slot, copies).IsZero() {
			disks = append(disks, precopy.Destination{Store: v.store(i), Progress: v.disk(i).backfilled})
		}
	}
	return disks
}

// Fills reports whether a store lacks a replica of the slot.
func (v *View) Fills(store *volume.Store, copies int) bool {
	i := slices.Index(v.state.stores, store)
	return i >= 0 && v.Roles[i].Lacks().Has(copies)
}

// ExpireProgress forgets the progress of the backfills before the settled map, which may have dropped their records.
func (s *Set) ExpireProgress() {
	settled := uint64(s.views.current().settled())
	for d, store := range s.Serving() {
		if d.backfilled.Tag() != settled {
			d.backfilled.Keep(nil)
			d.backfilled.SetTag(settled)
			d.backfilled.Save(store)
		}
	}
}

// Precopied reports whether a resilver has copied records of slots that have not switched yet.
func (s *Set) Precopied() bool {
	return slices.ContainsFunc(s.Disks(), func(d *Disk) bool { return !d.resilvered.Empty() })
}

// loadProgress continues the copies of the previous process. A resilver's copies count only if the disk has stayed in
// service. A loss begins an incarnation, so their progress must be of the one before this start.
func (d *Disk) loadProgress(store *volume.Store, started ais.Epoch) {
	d.backfilled.Load(store)
	d.resilvered.Load(store)
	if d.resilvered.Tag()+1 != uint64(started) {
		d.resilvered.Keep(nil)
	}
}
