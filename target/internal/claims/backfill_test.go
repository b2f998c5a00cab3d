package claims

import (
	"slices"

	"github.com/ais/ais/target/replica"
)

// repair runs all backfills and checks that can finish.
func (r *run) repair() {
	for pass, before := 0, -1; before != r.effected; pass++ {
		if before = r.effected; pass > 4*sizeMax {
			r.fail("the repair does not end")
		}
		for n := range r.nodes {
			if r.running(n) {
				r.backfill(n)
				r.checkOutdated(n)
				r.catchUp(n)
			}
		}
	}
}

// answer returns the records with which a node answers for a copy count.
func (r *run) answer(n, copies int) (x records) {
	v := r.look(n)
	if v.InSync.Has(copies) {
		return r.nodes[n].disks[v.disks[v.Lead(copies)]].records
	}
	for k, i := range v.disks {
		if v.Roles[k].Read.Has(copies) {
			x = x.merged(r.nodes[n].disks[i].records)
		}
	}
	return x
}

// outdated reports whether a node has outdated records of a bucket with a copy count. Those of a converted bucket may
// have its other count.
func (r *run) outdated(n, copies int) bool {
	v := r.look(n)
	for k, role := range v.Roles {
		if !v.InSync.Has(copies) && role.Write.Has(copies) && r.layers(v.Disks[k].Outdated()&role.Write).only(r.buckets(copies)).keys() != 0 {
			return true
		}
	}
	return v.Outdated.Has(copies)
}

// finding is the result of a get-from-neighbor for all keys.
type finding struct {
	records records
	final   bool
	inSync  bool // the records are those of an in-sync peer
	salvage bool // somebody has waived or was forgotten
}

// inquire asks no more peers than the home must.
func (r *run) inquire(n, copies int) finding {
	v := r.look(n)
	st, self := v.standing(copies), nodeID(n)
	if r.outdated(n, copies) {
		for _, id := range st.Group() {
			if r.look(int(id) - 1).InSync.Has(copies) {
				return finding{records: r.answer(int(id)-1, copies), final: true, inSync: true}
			}
		}
		return finding{}
	}
	f, q := finding{records: r.answer(n, copies), salvage: st.Map.HasForgotten()}, replica.NewInquiry(st)
	q.Answer(self, v.say(copies).firm)
	for asked := [sizeMax]bool{}; !q.Final(); {
		peer := n
		for _, id := range slices.Backward(q.Ask(self)) {
			if p := int(id) - 1; !asked[p] && r.running(p) && !r.outdated(p, copies) {
				peer = p
			}
		}
		if asked[peer] {
			return finding{}
		}
		asked[peer] = true
		p := r.look(peer)
		q.Answer(nodeID(peer), p.say(copies).all)
		if peer != n && p.InSync.Has(copies) && q.Final() {
			return finding{records: r.answer(peer, copies), final: true, inSync: true}
		}
		f.records, f.salvage = f.records.merged(r.answer(peer, copies)), f.salvage || p.waives(copies)
	}
	f.final, f.salvage = true, f.salvage && (st.Map.HasForgotten() || !q.Witnessed())
	return f
}

func (r *run) backfill(n int) {
	v := r.look(n)
	lacking := v.Lacks(r.inUse())
	if lacking == 0 {
		return
	}
	above := v.Unfilled(r.inUse())
	if lacking &= Above(above); lacking == 0 {
		return
	}
	var found [sizeMax + 1]finding
	for copies := 1; copies <= sizeMax; copies++ {
		switch home := int(v.standing(copies).Home()) - 1; {
		case !lacking.Has(copies):
			continue
		case v.InSync.Has(copies):
			found[copies] = finding{final: true}
		case home == n:
			found[copies] = r.inquire(n, copies)
		case r.look(home).InSync.Has(copies):
			found[copies] = finding{records: r.answer(home, copies), final: true, inSync: true}
		}
		if !found[copies].final {
			return
		}
	}
	for copies, f := range found {
		if f.final {
			r.fill(n, v, copies, f)
		}
	}
	for k, i := range v.disks {
		if v.backfilled[k] == nil {
			v.backfilled[k] = r.claim(v.Backfilled(k, above))
		}
		r.store(n, i, v.backfilled[k], "backfilled")
	}
	r.stepNow(n)
}

// fill brings one copy count to the replica disks of a node.
func (r *run) fill(n int, v *view, copies int, f finding) {
	scope, own := r.layers(1<<copies), records{}
	if f.salvage {
		r.givenUp |= r.checkFinding(n, f, r.truth.only(scope).keys())
	}
	if !r.outdated(n, copies) {
		own = r.answer(n, copies).only(scope)
	}
	for k, i := range v.disks {
		d, scanned := &r.nodes[n].disks[i], scope
		if v.Resumes(k, copies) {
			scanned = scope.only(r.written(func(w *write) bool { return w.number > d.watermark[copies] }))
		}
		if v.Roles[k].Replica.Has(copies) {
			r.add(n, i, own.only(scanned), "local copy")
			r.add(n, i, f.records.only(scanned), "backfill")
		}
		if v.Roles[k].Write.Has(copies) && f.inSync {
			r.remove(n, i, scanned.without(f.records), "drop of what the source lacks")
		}
		if v.Roles[k].Write.Has(copies) && (f.inSync || v.InSync.Has(copies)) {
			r.remove(n, i, r.retired(1<<copies), "drop of records with a former count")
		}
	}
}

// checkOutdated removes the outdated records that a witness lacks, and declares the others usable.
func (r *run) checkOutdated(n int) {
	for copies := 1; copies <= sizeMax; copies++ {
		v := r.look(n)
		if !v.Outdated.Has(copies) || v.Dormant() {
			continue
		}
		for k, i := range v.disks {
			if !(v.Disks[k].Outdated() & (r.inUse() | v.Roles[k].Write)).Has(copies) {
				continue
			}
			// The set of a converted bucket's present count knows about its records with the former one.
			outdated, retired := r.layers(1<<copies).only(r.nodes[n].disks[i].records), r.retired(All)
			if r.checkAgainst(n, v, k, copies, outdated.without(retired)) && r.checkAgainst(n, v, k, int(r.newCopies), outdated.only(retired)) {
				r.store(n, i, r.claim(v.Disks[k].Claim.Checked(1<<copies)), "checked")
			}
		}
		if r.look(n) != v {
			r.stepNow(n)
		}
	}
}

// checkAgainst checks some records of a disk against the first replica set of a copy count, or reports that it must wait.
func (r *run) checkAgainst(n int, v *view, disk, copies int, x records) bool {
	if x.keys() == 0 {
		return true
	}
	horizon, local := v.Horizon(v.standing(copies), nodeID(n))
	puts := x.only(r.written(func(w *write) bool { return w.under <= horizon })).only(records{x.live(), x.live()})
	witness, found, keep := r.firstWitness(n, v, copies, local)
	if found {
		r.remove(n, v.disks[disk], puts.without(witness.only(r.layers(1<<copies)).atMost()), "drop of what a witness lacks")
	} else if keep {
		r.givenUp |= (puts.keys()&r.purged | x.only(r.retired(All)).keys()) & r.harmed
	}
	return found || keep
}

// firstWitness returns the records of a witness of the first replica set. If there is none, keep says that none can come.
func (r *run) firstWitness(n int, v *view, copies int, local bool) (x records, found, keep bool) {
	if local {
		for k, i := range v.disks {
			if v.Disks[k].Claim.Current.Has(copies) {
				x = x.merged(r.nodes[n].disks[i].records)
			}
		}
		return x, true, false
	}
	keep = !v.Awaited
	for p := range r.nodes {
		if p != n && r.running(p) && r.look(p).say(copies).all[0] {
			return r.answer(p, copies), true, false
		}
		if p != n && v.standing(copies).Had(nodeID(p)) {
			keep = keep && r.running(p) && r.look(p).waives(copies)
		}
	}
	return x, false, keep
}

// catchUp copies the lead to the disks that stand in for an absent node and are behind.
func (r *run) catchUp(n int) {
	v := r.look(n)
	for copies := 1; copies <= sizeMax; copies++ {
		for k, i := range v.disks {
			if r.inUse().Has(copies) && v.Behind(k, copies) != 0 {
				lead := v.Lead(copies)
				r.add(n, i, r.nodes[n].disks[v.disks[lead]].records.only(r.layers(1<<copies)), "copy to a stand-in")
				r.copied(n, i, v.Disks[lead].Claim, 1<<copies)
				return
			}
		}
	}
}
