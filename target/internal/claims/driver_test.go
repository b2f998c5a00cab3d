package claims

import (
	"fmt"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// run changes a world as the driver of the package does, one durable effect at a time.
type run struct {
	world
	*tables
	effected int      // counts the effects
	crashing bool     // collect crashed
	crashed  []crash  // the world after each effect
	story    []string // nil unless a failure is replayed
}

type crash struct {
	world
	node int
}

// did ends an effect. A crash may follow, so the claims of the node must be true now.
func (r *run) did(n, i int, what string) {
	if r.effected++; r.story != nil {
		r.story = append(r.story, fmt.Sprintf("    node %d disk %d: %s; holds %s, %s\n", n+1, i, what,
			countsText(r.held(&r.nodes[n].disks[i])), claimText(r.nodes[n].disks[i].claim)))
	}
	r.checkClaim(n, i)
	if r.crashing {
		r.crashed = append(r.crashed, crash{r.world, n})
	}
}

func (r *run) store(n, i int, c *Claim, what string) {
	if d := &r.nodes[n].disks[i]; d.claim != c {
		d.claim = c
		r.did(n, i, what)
	}
}

func (r *run) add(n, i int, more records, what string) {
	if d := &r.nodes[n].disks[i]; d.records.merged(more) != d.records {
		d.records = d.records.merged(more)
		r.did(n, i, what)
	}
}

func (r *run) remove(n, i int, gone records, what string) {
	d := &r.nodes[n].disks[i]
	if gone = gone.only(d.records); gone.keys() == 0 {
		return
	}
	d.records = d.records.without(gone)
	wasOut := r.cluster.Map.SettledWithout(nodeID(n))
	if d.settled < r.cluster.settled && !wasOut { // faults on other nodes since the settled map cannot be known here
		gone = gone.without(whole(r.harmed))
	}
	r.checkKept(n, i, gone, what)
	r.did(n, i, what)
}

func (r *run) running(n int) bool { return r.nodes[n].applied != nil }

// claimOf returns the claim of a disk as it enters the Facts.
func (r *run) claimOf(n, i int, under *cluster) *Claim {
	d := &r.nodes[n].disks[i]
	c := d.claim
	if c == nil {
		f, m := Facts{Map: under.Map, Position: under.positions[n], Most: bits.Len32(uint32(r.inUse())) - 1}, Marked{}
		if d.since != 0 {
			m.Since = moment(d.since)
		}
		c = r.claim(Migrate(&f, &Disk{Position: int(d.position)}, m))
	}
	if d.damage > uint8(c.Damage) {
		c = r.claim(c.Damaged(c.Damage+1, moment(d.intactFrom)))
	}
	if d.returning || d.state == lost {
		c = r.claim(c.Returned(d.needed && under.settled <= d.lostAt, moment(d.lostAt)))
	}
	if under.Map.SettledWithout(nodeID(n)) {
		f := Facts{Map: under.Map, Position: under.positions[n], Most: r.inUse().Highest(), Outside: true}
		c = r.claim(f.Lapsed(&Disk{Claim: *c, Held: r.held(d), Unsettled: d.settled < under.settled}))
	}
	return c
}

func (r *run) look(n int) *view { return r.lookUnder(n, r.nodes[n].applied) }

func (r *run) lookUnder(n int, c *cluster) *view {
	k := viewKey{cluster: c, node: uint8(n), inUse: uint8(r.inUse())}
	for i := range r.nodes[n].disks {
		switch d, x := &r.nodes[n].disks[i], &k.disks[i]; {
		case d.state == lost && d.needed && c.settled <= d.lostAt:
			k.awaited = 1
		case d.state == inService:
			k.claims[i], x.held, x.position = r.claimOf(n, i, c), uint8(r.held(d)), d.position
			if d.settled < c.settled {
				x.unsettled = 1
			}
			if r.stage == finished && d.settled < r.rewrittenAt {
				x.rewritten = 1 << r.newCopies
			}
		}
	}
	return r.view(k)
}

// step runs Step for a node that has accepted no write under a map later than last.
func (r *run) step(n int, last uint8, report bool) {
	v, disks := r.look(n), &r.nodes[n].disks
	effects := r.effects(v, Occasion{InUse: r.inUse(), Next: moment(last + 1), Report: report})
	r.nodes[n].stepped = r.inUse()
	r.carryOut(n, v, effects)
	for _, i := range v.disks {
		d := &disks[i]
		if d.settled = v.key.cluster.settled; d.returning {
			d.returning = false
			r.did(n, i, "end of the return")
		}
	}
	for i := range disks {
		if d := &disks[i]; d.needed && (v.key.cluster.settled > d.lostAt || r.look(n).MissingUpTo(moment(d.lostAt))&r.inUse() == 0) {
			d.needed = false
			r.checkKept(n, i, d.records.without(whole(r.harmed)), "the end of the wait for a lost disk")
			r.did(n, i, "not needed")
		}
	}
}

// carryOut runs effects in phases over all disks.
func (r *run) carryOut(n int, v *view, effects []storedEffect) {
	for k, e := range effects {
		if e.drop != 0 {
			r.store(n, v.disks[k], e.before, "claim before a drop")
		}
	}
	for k, e := range effects {
		for b := range r.copies {
			if e.drop != 0 && r.counts(b)&^e.drop == 0 {
				r.remove(n, v.disks[k], whole(bucketKeys(b)), "drop")
			}
		}
	}
	for k, e := range effects {
		r.store(n, v.disks[k], e.after, "claim")
	}
}

func (r *run) stepNow(n int) { r.step(n, r.nodes[n].applied.version, false) }

// command changes the map, and reports whether the primary accepts that.
func (r *run) command(x change) bool {
	next := r.changed(r.cluster, x)
	if next == nil {
		return false
	}
	if r.cluster = next; r.stage == rewritten && next.settled >= r.rewrittenAt {
		r.stage = finished
	}
	r.applyMap()
	return true
}

func (r *run) applyMap() {
	for n := range r.nodes {
		old := r.nodes[n].applied
		if old == nil || old == r.cluster {
			continue
		}
		before := r.look(n)
		r.nodes[n].applied = r.cluster
		if old.settled != r.cluster.settled || old.Map.Cut() != r.cluster.Map.Cut() ||
			!slices.EqualFunc(before.Roles, r.look(n).Roles, func(a, b Role) bool { return a.Write == b.Write }) {
			r.step(n, old.version, false)
		}
	}
}

// start starts or restarts a node, which then gets a new incarnation in the map.
func (r *run) start(n int) {
	r.nodes[n].applied = r.cluster
	var gone []int
	for i, d := range r.nodes[n].disks {
		if d.state == unplugged {
			gone = append(gone, i)
		}
	}
	r.recordLoss(n, gone...)
	r.stepNow(n)
	if _, known := r.cluster.Map.Node(nodeID(n)); !known {
		r.command(change{verb: "join", node: n})
	} else if !r.command(change{"set", n, cmap.Alive}) {
		r.command(change{verb: "touch"})
	}
}

func (r *run) stop(n int) {
	r.nodes[n].applied = nil
	if x, known := r.cluster.Map.Node(nodeID(n)); known && x.State == cmap.Alive {
		r.command(change{"set", n, cmap.Down})
	}
}

// recordLoss takes disks out of the order, in one effect with their loss records.
func (r *run) recordLoss(n int, gone ...int) {
	if len(gone) == 0 {
		return
	}
	disks := &r.nodes[n].disks
	for _, i := range gone {
		position := disks[i].position
		disks[i].state, disks[i].position = lost, Unplaced
		for k := range disks {
			if p := &disks[k].position; position < *p && *p < Unplaced {
				*p--
			}
		}
	}
	if !slices.ContainsFunc(disks[:], func(d disk) bool { return d.state == inService && d.position == 0 }) {
		r.takeAim(n)
	}
	missing := r.look(n).Missing&r.inUse() != 0
	for _, i := range gone {
		d := &disks[i]
		if !d.returning { // otherwise its claim does not reflect the earlier loss yet
			d.needed, d.lostAt = missing, r.cluster.version
		}
	}
	for _, i := range gone {
		r.checkKept(n, i, disks[i].records.without(whole(r.harmed)), "a loss record without the slot")
	}
	r.did(n, gone[0], "loss record")
}

// takeAim makes the aim the order, and reports whether that changes it.
func (r *run) takeAim(n int) (changed bool) {
	position := uint8(0)
	for i := range r.nodes[n].disks {
		if d := &r.nodes[n].disks[i]; d.state == inService {
			changed = changed || d.position != position
			d.position, position = position, position+1
		}
	}
	return changed
}

func (r *run) resilver(n int) {
	v, disks := r.look(n), &r.nodes[n].disks
	if !slices.ContainsFunc(v.Disks, func(d Disk) bool { return d.Position != d.Aim }) {
		return
	}
	transfers, ok := v.Plan(r.inUse())
	if !ok {
		return
	}
	var effects []storedEffect
	for k := range v.disks {
		effects = append(effects, r.stored(v.Clean(k, transfers)))
	}
	r.carryOut(n, v, effects)
	for _, t := range transfers {
		r.add(n, v.disks[t.To], disks[v.disks[t.From]].records.only(r.layers(t.Counts)), "transfer")
	}
	for _, t := range transfers {
		for copies, w := range disks[v.disks[t.From]].watermark {
			if to := &disks[v.disks[t.To]].watermark[copies]; t.Counts.Has(copies) {
				*to = max(*to, w)
			}
		}
		r.copied(n, v.disks[t.To], v.Disks[t.From].Claim, t.Counts)
	}
	r.takeAim(n)
	r.did(n, v.disks[0], "switch")
	r.stepNow(n)
}

func (r *run) copied(n, i int, source Claim, counts Counts) {
	r.store(n, i, r.claim(r.claimOf(n, i, r.cluster).Copied(source, counts)), "copied")
}

// release drops a former replica before the map settles, as a node does that is short of space.
func (r *run) release(n int) {
	v, mixed := r.look(n), None
	if r.stage == converting || r.stage == rewritten {
		mixed = r.counts(0)
	}
	former := v.Releasable(r.inUse(), mixed)
	for copies := 1; copies <= sizeMax; copies++ {
		successors, enough := Successors(v.standing(copies))
		behind := func(id ais.NodeID) bool { return !r.look(int(id) - 1).Replaces(copies) }
		if former == None || former.Has(copies) && (!enough || slices.ContainsFunc(successors, behind)) {
			return
		}
	}
	r.carryOut(n, v, r.effects(v, Occasion{InUse: r.inUse(), Next: moment(r.cluster.version + 1), Replaced: true}))
}

// settle lets each node report that can, and the primary settle or trim if all have.
func (r *run) settle() {
	m, all, alive := r.cluster.Map, true, 0
	if m.Settled() == m.Version() {
		return
	}
	away := slices.ContainsFunc(m.Nodes(), func(x cmap.Node) bool { return x.State == cmap.Down })
	for n := range r.nodes {
		if x, _ := m.Node(nodeID(n)); !r.running(n) || x.State != cmap.Alive {
			continue
		}
		alive++
		v := r.look(n)
		if v.Lacks(r.inUse()) != 0 || away && len(v.Disks) > 1 && m.FewestAlive(m.Version()) < v.Most {
			all = false
			continue
		}
		r.step(n, r.cluster.version, true)
	}
	if all && alive > 0 {
		r.command(change{verb: "settle"})
	}
}

// acknowledge writes records to the replica set of a copy count.
func (r *run) acknowledge(copies int, x records) {
	w := write{earlier: r.log, number: 1, copies: copies, under: moment(r.cluster.version), records: x}
	if r.log != nil {
		w.number += r.log.number
	}
	for _, id := range r.cluster.standings[copies].Group() {
		n := int(id) - 1
		v := r.look(n)
		for k, i := range v.disks {
			d := &r.nodes[n].disks[i]
			if v.Roles[k].Write.Has(copies) {
				d.records = d.records.merged(x)
			}
			if v.TakesWatermark(k, copies) {
				d.watermark[copies] = w.number
			}
		}
		w.nodes |= 1 << n
	}
	if w.nodes != 0 {
		r.log, r.truth = r.write(w), r.truth.merged(x)
	}
}

// writeRound puts and deletes keys in each bucket, and purges tombstones as early as is allowed.
func (r *run) writeRound() {
	round := int(r.round)
	for b, copies := range r.copies {
		var x records
		era := 0
		if b == 0 && r.stage != unconverted {
			copies, era = r.newCopies, converted
		}
		if copies == 0 {
			continue
		}
		for other := b; other < rounds; other++ {
			if other >= round {
				x[putLayer+era] |= key(b, round, other)
			} else {
				x[tombstoneLayer+era] |= key(b, other, round) & r.truth.live()
			}
		}
		r.acknowledge(int(copies), x)
	}
	r.round++
	r.purge()
}

func (r *run) purge() {
	if m := r.cluster.Map; m.Cut() != m.Settled() || r.stage == converting || r.stage == rewritten {
		return
	}
	st := r.cluster.standings[bits.Len32(uint32(r.inUse()))-1]
	if len(st.Chain) > 1 || slices.ContainsFunc(st.Group(), func(id ais.NodeID) bool {
		v := r.look(int(id) - 1)
		return v.Member&r.inUse()&^v.InSync != 0
	}) {
		return
	}
	dead := r.truth.keys() &^ r.truth.live()
	for _, id := range st.Group() {
		r.purged |= dead
		for i := range r.nodes[id-1].disks {
			if d := &r.nodes[id-1].disks[i]; d.state == inService {
				d.records = d.records.without(records{0, 0, dead, dead})
			}
		}
	}
}

// rewrite ends the conversion of bucket 0, if its home is in sync.
func (r *run) rewrite() {
	if r.stage != converting {
		return
	}
	copies := r.readCopies(0)
	home := int(r.cluster.standings[copies].Home()) - 1
	if home < 0 || !r.look(home).InSync.Has(copies) {
		return
	}
	old := r.answer(home, copies).only(whole(firstBucket))
	r.acknowledge(int(r.newCopies), records{0, old[putLayer], 0, old[tombstoneLayer]})
	r.stage, r.rewrittenAt = rewritten, r.cluster.version+1
	r.command(change{verb: "touch"})
}
