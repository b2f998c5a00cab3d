package diskset

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// View is how a slot stands on the disks at one moment. It never changes, and slots with equal facts share it. The
// slices that it returns must not be changed.
type View struct {
	*claims.Verdict
	Lost *Disk // a disk that is awaited. Invariant: nil exactly if Awaited is false

	state   *state
	stored  []stored // of each live disk
	routes  []route  // by copy count, from 1 to state.most
	holders []*Disk  // those with any record or role
}

// route lists the disks that serve one copy count, in the slot's order.
type route struct {
	lead     *Disk
	replicas []*Disk // invariant: includes lead
	writers  []*Disk
	readers  []*volume.Store
}

func newView(st *state, verdict *claims.Verdict, lost *Disk, disks []stored) *View {
	v := &View{Verdict: verdict, Lost: lost, state: st, stored: disks, routes: make([]route, st.most+1)}
	order := make([]int, len(disks))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(disks[a].position, disks[b].position) })
	for _, i := range order {
		if v.hasRole(i) || v.Disks[i].Held != claims.None {
			v.holders = append(v.holders, v.disk(i))
		}
	}
	for copies := 1; copies <= st.most; copies++ {
		v.routes[copies] = v.newRoute(order, copies)
	}
	return v
}

func (v *View) newRoute(order []int, copies int) route {
	var r route
	lead := v.Lead(copies)
	for _, i := range order {
		role := v.Roles[i]
		if i == lead {
			r.lead = v.disk(i)
		}
		if i == lead || role.Replica.Has(copies) {
			r.replicas = append(r.replicas, v.disk(i))
		}
		if role.Write.Has(copies) {
			r.writers = append(r.writers, v.disk(i))
		}
		if role.Read.Has(copies) && !v.Outdated.Has(copies) && v.store(i) != nil {
			r.readers = append(r.readers, v.store(i))
		}
	}
	return r
}

// LeadDisk returns the disk that orders and serves the slot for a copy count.
func (v *View) LeadDisk(copies int) *Disk { return v.routes[copies].lead }

// FasterMirror returns the store of another replica that is in sync, if the lead disk is slow and that one is not.
func (v *View) FasterMirror(copies int) *volume.Store {
	if !v.LeadDisk(copies).Path.Slow() {
		return nil
	}
	for i, store := range v.state.stores {
		if store != nil && v.disk(i).inService() && !v.disk(i).Path.Slow() && v.Serves(store, copies) {
			return store
		}
	}
	return nil
}

// Readers returns the stores whose records together are those of the node, or none if some are outdated.
func (v *View) Readers(copies int) []*volume.Store { return v.routes[copies].readers }

// Serves reports whether a store that was the lead in an earlier view may go on serving.
func (v *View) Serves(lead *volume.Store, copies int) bool {
	i := slices.Index(v.state.stores, lead)
	if i < 0 {
		return false
	}
	if v.disk(i) == v.LeadDisk(copies) {
		return true
	}
	role := v.Roles[i]
	return v.InSync.Has(copies) && role.InSync.Has(copies) && role.Replica.Has(copies)
}

// SetWatermark advances the commit watermark of the slot, on the disks where it may.
func (v *View) SetWatermark(slot ais.Slot, copies int, to ais.Stamp) {
	if to.IsZero() {
		return
	}
	for i, store := range v.state.stores {
		if store != nil && v.TakesWatermark(i, copies) {
			store.SetStable(slot, uint8(copies), to)
		}
	}
}

// Resume returns the stamp up to which a disk has all records of the slot, where its backfill starts.
func (v *View) Resume(d *Disk, slot ais.Slot, copies int) ais.Stamp {
	i := v.state.index(d)
	if i >= 0 && v.Resumes(i, copies) {
		return v.store(i).Stable(slot, uint8(copies))
	}
	return ais.Stamp{}
}

func (v *View) disk(i int) *Disk { return v.state.live[i] }

// store returns nil if the disk did not serve when the view was made.
func (v *View) store(i int) *volume.Store { return v.state.stores[i] }

func (v *View) copier(from, to int) copier { return copier{from: v.store(from), to: v.store(to)} }

// hasRole reports whether a disk is written or read for any copy count.
func (v *View) hasRole(i int) bool { return v.Roles[i].Write.Union(v.Roles[i].Read) != claims.None }

// unmigrated reports whether a store has no claim for the slot yet. The order of its disks must not change then.
func (v *View) unmigrated() bool {
	for i := range v.stored {
		if !v.stored[i].hasClaim() && v.Disks[i].Readable {
			return true
		}
	}
	return false
}
