package diskset

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/volume"
)

// View is how a slot stands on the disks at one moment. It never changes, and slots with equal facts share it. The
// slices that it returns must not be changed.
type View struct {
	*holding.Verdict
	Lost *Disk // a disk that is awaited, or nil

	state  *state
	stored []stored
	counts []roles // by copy count, up to the highest in use
	all    []*Disk
}

type roles struct {
	lead              *Disk
	replicas, writers []*Disk
	readers           []*volume.Store
}

func newView(st *state, verdict *holding.Verdict, lost *Disk, all []stored) *View {
	v := &View{Verdict: verdict, Lost: lost, state: st, stored: all, counts: make([]roles, st.most+1)}
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(all[a].position, all[b].position) })
	for _, i := range order {
		d, role := st.live[i], v.Roles[i]
		if role.Write|role.Read|v.Disks[i].Held != 0 {
			v.all = append(v.all, d)
		}
		for copies := 1; copies <= st.most; copies++ {
			r := &v.counts[copies]
			if i == v.Lead(copies) {
				r.lead = d
			}
			if role.Replica.Has(copies) || r.lead == d {
				r.replicas = append(r.replicas, d)
			}
			if role.Write.Has(copies) {
				r.writers = append(r.writers, d)
			}
			if (role.Read &^ v.Outdated).Has(copies) && st.stores[i] != nil {
				r.readers = append(r.readers, st.stores[i])
			}
		}
	}
	return v
}

func (v *View) index(d *Disk) int { return slices.Index(v.state.live, d) }

// LeadDisk returns the disk that orders and serves the slot for a copy count.
func (v *View) LeadDisk(copies int) *Disk { return v.counts[copies].lead }

// InSync reports whether one disk has every acknowledged write of a slot, and the node is in its replica set.
func (s *Set) InSync(slot ais.Slot, copies int) bool { return s.View(slot, copies).InSync.Has(copies) }

// Lead returns the store of View.LeadDisk.
func (s *Set) Lead(slot ais.Slot, copies int) (*volume.Store, error) {
	return s.View(slot, copies).LeadDisk(copies).Serving()
}

// Replicas returns the disks that are to hold all records of a slot.
func (s *Set) Replicas(slot ais.Slot, copies int) []*Disk {
	return s.View(slot, copies).counts[copies].replicas
}

// Writers returns the disks that must have a write before it is acknowledged.
func (s *Set) Writers(slot ais.Slot, copies int) []*Disk {
	return s.View(slot, copies).counts[copies].writers
}

// Readers returns the stores whose records together are those of the node, or none if some are outdated.
func (v *View) Readers(copies int) []*volume.Store { return v.counts[copies].readers }

// Holders returns all disks that may have a record of the slot, outdated ones too. They serve requests for one exact record.
func (s *Set) Holders(slot ais.Slot) []*Disk { return s.View(slot, 1).all }

// Serves reports whether a store that was the lead in an earlier view may go on serving.
func (v *View) Serves(lead *volume.Store, copies int) bool {
	i := slices.Index(v.state.stores, lead)
	return i >= 0 && (v.state.live[i] == v.LeadDisk(copies) || (v.InSync & v.Roles[i].InSync & v.Roles[i].Replica).Has(copies))
}

// SetWatermark advances the commit watermark of the slot, on the disks where it may.
func (v *View) SetWatermark(slot ais.Slot, copies int, to ais.Stamp) {
	for i, st := range v.state.stores {
		if st != nil && !to.IsZero() && v.TakesWatermark(i, copies) {
			st.SetStable(slot, uint8(copies), to)
		}
	}
}

// Committed returns the stamp up to which a store's records are on all replicas. That is its commit watermark, unless
// another disk that is in sync has a lower one: that disk may have gone back in time.
func (s *Set) Committed(st *volume.Store, slot ais.Slot, copies int) ais.Stamp {
	v, least := s.View(slot, copies), st.Stable(slot, uint8(copies))
	for i, other := range v.state.stores {
		if v.Roles[i].InSync.Has(copies) && other.Stable(slot, uint8(copies)).Less(least) {
			least = other.Stable(slot, uint8(copies))
		}
	}
	return least
}

// Resume returns the stamp up to which a disk has all records of the slot, where its backfill starts.
func (v *View) Resume(d *Disk, slot ais.Slot, copies int) ais.Stamp {
	if i := v.index(d); i >= 0 && v.Resumes(i, copies) {
		return v.state.stores[i].Stable(slot, uint8(copies))
	}
	return ais.Stamp{}
}

// unmigrated reports whether a store has no claim for the slot yet. The order of its disks must not change then.
func (v *View) unmigrated() bool {
	for i := range v.stored {
		if v.stored[i].Claim == "" && v.Disks[i].Readable {
			return true
		}
	}
	return false
}
