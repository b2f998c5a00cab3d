package claims

import (
	"fmt"
	"math/bits"

	"github.com/ais/ais/target/replica"
)

// violation is the panic that ends a run.
type violation string

func (r *run) fail(format string, args ...any) { panic(violation(fmt.Sprintf(format, args...))) }

func (r *run) failIfWrong(wrong keys, format string, args ...any) {
	switch {
	case wrong&r.truth.live() != 0:
		r.fail(format+" lacks an acknowledged write (keys %x)", append(args, wrong)...)
	case wrong != 0:
		r.fail(format+" lacks a delete, which revives a key (keys %x)", append(args, wrong)...)
	}
}

// checkClaim checks that a disk has every write that it claims.
func (r *run) checkClaim(n, i int) {
	d := &r.nodes[n].disks[i]
	if d.state != inService && d.state != lost {
		return
	}
	c := r.claimOf(n, i, r.cluster)
	claimed := r.written(func(w *write) bool {
		for _, s := range c.Spans {
			if (s.Counts & c.Current).Has(w.copies) && w.under <= s.To && (s.Complete || s.From <= w.under && w.nodes&(1<<n) != 0) {
				return true
			}
		}
		return false
	})
	if wrong := r.wrong(d.records, claimed); wrong != 0 {
		r.failIfWrong(wrong, "node %d disk %d claims %s but", n+1, i, claimText(c))
	}
}

// checkKept checks that the records which a disk gives up are on a disk that is in service or awaited.
func (r *run) checkKept(n, i int, gone records, what string) {
	gone = gone.only(r.truth).without(whole(r.purged | r.givenUp))
	for p := range r.nodes {
		for k := range r.nodes[p].disks {
			if d := &r.nodes[p].disks[k]; d.state == inService || d.state == unplugged || d.state == lost && d.needed {
				gone = gone.without(d.records)
			}
		}
	}
	if gone.keys() != 0 {
		r.fail("node %d disk %d: %s removes a last copy (keys %x)", n+1, i, what, gone.keys())
	}
}

// checkFinding checks a final answer for some keys. It returns those that a salvage may get wrong, because faults have
// destroyed all usable copies.
func (r *run) checkFinding(n int, f finding, of keys) keys {
	wrong := r.wrong(f.records, whole(of))
	excused := wrong & r.harmed
	if !f.salvage {
		excused = 0
	}
	for p := 0; p < sizeMax && excused != 0; p++ {
		for i := range r.nodes[p].disks {
			if d := &r.nodes[p].disks[i]; d.state == inService && d.settled == r.cluster.settled {
				usable := r.claimOf(p, i, r.cluster).Current & Above(r.cluster.positions[p].Local[0])
				excused &^= d.records.only(r.truth).only(r.layers(usable)).keys() &^ r.purged
			}
		}
	}
	if wrong != excused {
		r.failIfWrong(wrong&^excused, "the answer of node %d", n+1)
	}
	return excused
}

// check checks what all disks claim, and what all running nodes say and serve.
func (r *run) check() {
	for n := range r.nodes {
		for i := range r.nodes[n].disks {
			r.checkClaim(n, i)
		}
		if !r.running(n) {
			continue
		}
		v := r.look(n)
		if anyRewound(v.Verdict, r.inUse()) {
			r.fail("node %d takes a disk for one that has gone back in time", n+1)
		}
		for copies := 1; copies <= sizeMax; copies++ {
			if r.inUse().Has(copies) {
				r.checkVerdict(n, v, copies)
				r.checkWords(n, v, copies)
			}
		}
		for b := range r.copies {
			switch copies := r.readCopies(b); {
			case copies == 0:
			case v.InSync.Has(copies):
				r.checkFinding(n, finding{records: r.answer(n, copies)}, bucketKeys(b))
			case v.standing(copies).Home() == nodeID(n):
				f := r.inquire(n, copies)
				if higher := bits.Len32(uint32(r.counts(b))) - 1; f.salvage && !f.inSync && higher > copies {
					more := r.inquire(n, higher)
					f.records, f.final = f.records.merged(more.records), f.final && more.final
				}
				if f.final {
					r.checkFinding(n, f, bucketKeys(b))
				}
			}
		}
	}
}

// checkVerdict checks what each disk is trusted with for a copy count.
func (r *run) checkVerdict(n int, v *view, copies int) {
	own, served := r.layers(1<<copies), r.layers(1<<copies)
	if r.readCopies(0) == copies {
		served = served.or(whole(firstBucket))
	}
	for k, i := range v.disks {
		d, role := &r.nodes[n].disks[i], v.Roles[k]
		if wrong := r.wrong(d.records, served); wrong != 0 && (role.InSync&v.InSync | v.Full&role.Replica).Has(copies) {
			r.failIfWrong(wrong, "node %d disk %d is in sync for %d copies but", n+1, i, copies)
		}
		committed := r.written(func(w *write) bool { return w.copies == copies && w.number <= d.watermark[copies] })
		if wrong := r.wrong(d.records, committed); wrong != 0 && v.Resumes(k, copies) {
			r.failIfWrong(wrong, "node %d disk %d would resume a backfill at its watermark but", n+1, i)
		}
		if dead := d.records.only(own).live() & r.purged &^ r.givenUp; dead != 0 && (v.Disks[k].Claim.Current | role.Read&^v.Outdated).Has(copies) {
			r.failIfWrong(dead, "node %d disk %d may be read but", n+1, i)
		}
	}
}

// checkWords checks that a witness has all writes of a replica set, on as many disks as it reports.
func (r *run) checkWords(n int, v *view, copies int) {
	chain, words, answer := v.standing(copies).Chain, v.say(copies), r.answer(n, copies)
	for s, set := range chain {
		if !words.all[s] && !words.firm[s] && words.redundancy[s] == 0 {
			continue
		}
		acknowledged := r.written(func(w *write) bool {
			return w.copies == copies && (s == 0 || w.under >= replica.MomentOf(1, set.Version)) &&
				(s+1 == len(chain) || w.under < replica.MomentOf(1, chain[s+1].Version))
		})
		if wrong := r.wrong(answer, acknowledged); wrong != 0 {
			r.failIfWrong(wrong, "node %d is a witness of set %v for %d copies but", n+1, set, copies)
		}
		disks := 0
		for _, i := range v.disks {
			if r.wrong(r.nodes[n].disks[i].records, acknowledged) == 0 {
				disks++
			}
		}
		if int(words.redundancy[s]) > max(disks, 1) {
			r.fail("node %d reports %d disks for set %v of %d copies, and has %d", n+1, words.redundancy[s], set, copies, disks)
		}
	}
}

// heal ends all faults, and checks that the cluster then gets in sync and keeps nothing in excess.
func (r *run) heal() {
	for n := range r.nodes {
		for i := range r.nodes[n].disks {
			r.plugIn(n, i)
		}
		if r.nodes[n].exists && !r.running(n) {
			r.start(n)
		}
	}
	for pass := 0; ; pass++ {
		effects, cluster := r.effected, r.cluster
		r.background()
		r.eachRunning(r.resilver)
		r.rewrite()
		if r.settle(); effects == r.effected && cluster == r.cluster {
			break
		}
		if pass > 4*sizeMax {
			r.fail("the recovery does not end")
		}
	}
	r.check()
	r.eachRunning(r.checkHealed)
	if r.cluster.settled != r.cluster.version || r.stage == converting {
		r.fail("the map does not settle after the faults have ended")
	}
}

func (r *run) checkHealed(n int) {
	v := r.look(n)
	if lacking := v.Member & r.inUse() &^ v.Full; lacking != 0 {
		r.fail("node %d does not get in sync for %s after the faults have ended", n+1, countsText(lacking))
	}
	for k, d := range v.Disks {
		if excess := d.Held & r.inUse() &^ (v.Member & v.Roles[k].Replica); excess != 0 && r.stage == unconverted {
			r.fail("node %d disk %d keeps %s after the faults have ended", n+1, v.disks[k], countsText(excess))
		}
		if d.Position != d.Aim {
			r.fail("node %d does not finish its resilver after the faults have ended", n+1)
		}
	}
}

func anyRewound(v *Verdict, inUse Counts) bool {
	for disk := range v.Disks {
		if v.Rewound(disk, inUse) {
			return true
		}
	}
	return false
}
