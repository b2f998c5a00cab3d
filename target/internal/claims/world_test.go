package claims

import (
	"fmt"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

const (
	sizeMax = 3 // nodes, disks of a node, and copies
	rounds  = 8 // of writes. The last never comes, so its keys are never deleted.
)

// keys is a set of object keys. Each of the two buckets has one key for each pair of rounds: the first puts it, and
// the second deletes it. A key whose rounds are equal is not deleted.
type keys uint64

// key returns one key. Bucket 1 does not exist in round 0, so both buckets fit into 64 bits.
func key(bucket, put, deleted int) keys {
	if bucket == 0 {
		return 1 << (put*rounds + deleted)
	}
	return 1 << (deleted*rounds + put - 1)
}

const (
	firstBucket keys = 0x80c0e0f0f8fcfeff
	rotProof    keys = 0xff80808080808080 // the keys of the last round: rot hides all others
)

func bucketKeys(bucket int) keys { return [...]keys{firstBucket, ^firstBucket}[bucket] }

// records has the newest record of each key, in one of four layers. A later layer supersedes an earlier one.
type records [4]keys

const (
	putLayer       = 0
	tombstoneLayer = 2
	converted      = 1 // added to a layer: written with the copy count of the new policy
)

func whole(k keys) records { return records{k, k, k, k} }

func (r records) keys() keys { return r[0] | r[1] | r[2] | r[3] }
func (r records) live() keys { return r[0] | r[1] }

func (r records) only(o records) records {
	return records{r[0] & o[0], r[1] & o[1], r[2] & o[2], r[3] & o[3]}
}

func (r records) without(o records) records {
	return records{r[0] &^ o[0], r[1] &^ o[1], r[2] &^ o[2], r[3] &^ o[3]}
}

func (r records) or(o records) records {
	return records{r[0] | o[0], r[1] | o[1], r[2] | o[2], r[3] | o[3]}
}

// merged keeps the newest record of each key.
func (r records) merged(o records) records {
	r = r.or(o)
	return records{r[0] &^ (r[1] | r[2] | r[3]), r[1] &^ (r[2] | r[3]), r[2] &^ r[3], r[3]}
}

// atMost selects each record and those that it supersedes.
func (r records) atMost() records { return records{r.keys(), r[1] | r[2] | r[3], r[2] | r[3], r[3]} }

// write is an acknowledged write, and the head of the list of all earlier ones.
type write struct {
	earlier *write
	number  uint8 // from 1
	copies  int
	under   replica.Moment
	nodes   uint8 // a bit for each node that confirmed it
	records records
}

type diskState uint8

const (
	absent    diskState = iota // never attached, or forgotten
	spare                      // may be attached
	inService                  // in the Facts
	unplugged                  // gone while its node is stopped; the next start records the loss
	lost
)

// disk is all that is durable of one disk and the slot. Its index is its rank in the aim.
type disk struct {
	claim      *Claim // nil until the first is stored
	records    records
	watermark  [sizeMax + 1]uint8 // the number of a write, for each copy count
	state      diskState
	position   uint8
	returning  bool
	needed     bool  // the slot is in its loss record
	lostAt     uint8 // this and the following are map versions
	since      uint8
	settled    uint8
	intactFrom uint8
	damage     uint8
}

// node is one target. Its index is its rank.
type node struct {
	disks   [sizeMax]disk
	applied *cluster // nil while it is stopped
	stepped Counts   // in use at its last Step
	exists  bool
}

// Stages of a policy change.
const (
	unconverted = iota
	converting  // new records have the new count
	rewritten   // so have all others
	finished    // a map has settled since
)

// world is a state of the enumeration.
type world struct {
	nodes    [sizeMax]node
	snapshot *[sizeMax]node
	cluster  *cluster
	log      *write

	truth   records // the newest acknowledged record of each key
	purged  keys    // their tombstones may be gone
	harmed  keys    // rot, a restore or an operator has destroyed records since they were written
	givenUp keys    // a salvage has found no copy of their newest record

	copies      [2]uint8 // of each bucket; 0 if it does not exist
	newCopies   uint8    // of bucket 0
	stage       uint8
	rewrittenAt uint8
	round       uint8

	faults, crashes uint8 // so far
	faulty          uint8 // a bit for each node that has had a disk event
}

// counts returns the copy counts with which a bucket may have current records.
func (w *world) counts(bucket int) Counts {
	switch {
	case bucket == 1 || w.stage == unconverted:
		return 1 << w.copies[bucket] & All
	case w.stage == finished:
		return 1 << w.newCopies
	}
	return 1<<w.copies[0] | 1<<w.newCopies
}

func (w *world) inUse() Counts { return w.counts(0) | w.counts(1) }

// readCopies returns the copy count whose replica sets answer for a bucket.
func (w *world) readCopies(bucket int) int {
	switch {
	case bucket == 1 || w.stage == unconverted:
		return int(w.copies[bucket])
	case w.stage == converting:
		return int(min(w.copies[0], w.newCopies))
	}
	return int(w.newCopies)
}

// layers selects the records that are written with some copy counts.
func (w *world) layers(counts Counts) (r records) {
	if counts.Has(int(w.copies[0])) {
		r = records{firstBucket, 0, firstBucket, 0}
	}
	if counts.Has(int(w.newCopies)) {
		r = r.or(records{0, firstBucket, 0, firstBucket})
	}
	if counts.Has(int(w.copies[1])) {
		r = r.or(whole(^firstBucket))
	}
	return r
}

// buckets selects the records of the buckets that have a copy count.
func (w *world) buckets(copies int) (r records) {
	for b := range w.copies {
		if w.counts(b).Has(copies) {
			r = r.or(whole(bucketKeys(b)))
		}
	}
	return r
}

// retired selects the records of a converted bucket that have its former copy count. All are superseded or deleted.
func (w *world) retired(counts Counts) records {
	if w.stage != finished || !counts.Has(int(w.newCopies)) {
		return records{}
	}
	return records{firstBucket, 0, firstBucket, 0}
}

func (w *world) held(d *disk) (held Counts) {
	if (d.records[putLayer]|d.records[tombstoneLayer])&firstBucket != 0 {
		held |= 1 << w.copies[0]
	}
	if d.records[putLayer+converted]|d.records[tombstoneLayer+converted] != 0 {
		held |= 1 << w.newCopies
	}
	if d.records.keys()&^firstBucket != 0 {
		held |= 1 << w.copies[1]
	}
	return held
}

// written selects the records of some acknowledged writes.
func (w *world) written(by func(*write) bool) (r records) {
	for x := w.log; x != nil; x = x.earlier {
		if by(x) {
			r = r.or(x.records)
		}
	}
	return r
}

// wrong returns the keys for which some records do not show the outcome of writes that are still the newest.
func (w *world) wrong(have, writes records) keys {
	writes = writes.only(w.truth)
	return (writes.without(have).keys()&^w.purged | writes.keys()&w.purged&have.live()) &^ w.givenUp
}

func (w *world) String() string {
	var b strings.Builder
	m := w.cluster.Map
	fmt.Fprintf(&b, "      map %d, settled %d, trimmed %d, history %v, counts %s\n", m.Version(), m.Settled(), m.Cut(),
		w.cluster.standings[sizeMax].Chain, countsText(w.inUse()))
	for n := range w.nodes {
		for i, d := range w.nodes[n].disks {
			if d.state < inService {
				continue
			}
			fmt.Fprintf(&b, "      node %d disk %d: position %d, holds %s, %s", n+1, i, d.position, countsText(w.held(&d)), claimText(d.claim))
			if d.state != inService || d.returning {
				fmt.Fprintf(&b, ", lost under %d, needed %v", d.lostAt, d.needed)
			}
			b.WriteByte('\n')
		}
	}
	return b.String()
}

// countsText names the copy counts that the enumeration uses.
func countsText(c Counts) string {
	text := ""
	for copies := 1; copies <= sizeMax; copies++ {
		if c.Has(copies) {
			text += fmt.Sprint(copies)
		}
	}
	return "{" + text + "}"
}

func claimText(c *Claim) string {
	if c == nil {
		return "no claim"
	}
	text := "current " + countsText(c.Current)
	for _, s := range c.Spans {
		from, to := fmt.Sprint(s.From.Version()), fmt.Sprint(s.To.Version())
		if s.Complete {
			from = "all"
		}
		if s.To == Forever {
			to = ""
		}
		if s.Counts&^Above(sizeMax) != 0 {
			text += fmt.Sprintf(" %s:%s..%s", countsText(s.Counts), from, to)
		}
	}
	return text
}

func nodeID(n int) ais.NodeID { return ais.NodeID(n + 1) }

func moment(version uint8) replica.Moment { return replica.MomentOf(1, ais.MapVersion(version)) }
