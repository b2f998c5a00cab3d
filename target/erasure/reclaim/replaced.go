package reclaim

import (
	"context"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// A settled map ends the say of a target that is out, because other replicas then have all that it had. On a full
// cluster the map cannot settle before sets are freed. So the same is established here for the records of one set.

const (
	askBytes   = 256 << 10
	asksAtOnce = 32
)

// The bits of an Answer. They are sent between nodes.
const (
	covers = 1 << iota // all its local replicas have the record, or a newer one of its key
	lacks              // none of them has the record
	inSync             // and all that it has of the slot is committed
)

// Log is the part of volume.Store that tells how far a slot is committed.
type Log interface {
	Newest(slot ais.Slot, copies uint8) (ais.Stamp, error)
	Stable(slot ais.Slot, copies uint8) ais.Stamp
}

// Committed reports whether no local replica has an entry of a slot above its commit watermark. Such an entry may yet be
// lost, and the record that it replaced is then current again. The whole slot counts because an extent does not name its
// key. Call it after looking the record up.
func Committed[L Log](replicas []L, slot ais.Slot, copies uint8) bool {
	return !slices.ContainsFunc(replicas, func(l L) bool {
		newest, err := l.Newest(slot, copies)
		return err != nil || l.Stable(slot, copies).Less(newest)
	})
}

// Answer sums up what the local replicas of one target have of a record.
func Answer(replicas []volume.Presence, targetInSync, committed bool) (answer byte) {
	if len(replicas) == 0 || slices.Contains(replicas, volume.Unusable) {
		return 0
	}
	if !slices.Contains(replicas, volume.Absent) {
		answer |= covers
	}
	if !slices.Contains(replicas, volume.Present) {
		answer |= lacks
	}
	if targetInSync && committed {
		answer |= inSync
	}
	return answer
}

// redundant reports, by the answers of a whole replica set, whether a record has all its replicas or is deleted.
func redundant(answers []byte) bool {
	all, some := byte(covers|lacks), byte(0)
	for _, a := range answers {
		all, some = all&a, some|a
	}
	return len(answers) > 0 && all&covers != 0 || all&lacks != 0 && some&inSync != 0
}

// mayBeReplaced reports whether the absent targets are out, and only the backfill keeps the map from settling.
func mayBeReplaced(m *cmap.Map, away []ais.NodeID) bool {
	_, err := m.Settle(m.Version())
	return err == nil && !slices.ContainsFunc(away, func(id ais.NodeID) bool {
		n, ok := m.Node(id)
		return !ok || n.State != cmap.Out
	})
}

// census asks the replica sets of one map about the records of a coded set.
type census struct {
	rules *Rules
	view  *control.View
	m     *cmap.Map

	// The next question. All records of a set are of one bucket.
	bucket  ais.BucketID
	records []volume.Packed
	bytes   int
}

// run reports whether all records in the selected slots are redundant. An error is that of reading the set.
func (c *census) run(ctx context.Context, set ais.SetID, size int64, selected func(ais.Slot) bool) (bool, error) {
	data, _, _ := set.Shape()
	for i := range data {
		ok := true
		err := c.rules.References(ctx, set.Volume(i), size, func(bucket ais.BucketID, x volume.Packed) bool {
			if selected(x.Slot) && !c.view.Removed(bucket) {
				c.bucket, c.records, c.bytes = bucket, append(c.records, x), c.bytes+len(x.Reference)
			}
			ok = c.bytes < askBytes || c.ask(ctx)
			return ok
		})
		if err != nil || !ok {
			return false, err
		}
	}
	return len(c.records) == 0 || c.ask(ctx), nil
}

func (c *census) ask(ctx context.Context) bool {
	records := c.records
	c.records, c.bytes = nil, 0
	b, ok := c.view.BucketByID(c.bucket)
	if h := c.view.CopyHistories()[c.bucket]; !ok || h != nil && h.Rewriting() { // its records have several replica sets
		return false
	}
	copies, of := c.view.Copies(b), map[ais.NodeID][]int{}
	for i, x := range records {
		for _, id := range c.m.Group(x.Slot, copies) {
			of[id] = append(of[id], i)
		}
	}
	nodes := slices.Collect(maps.Keys(of))
	replies := flow.Map(len(nodes), asksAtOnce, func(n int) []byte {
		var own []volume.Packed
		for _, i := range of[nodes[n]] {
			own = append(own, records[i])
		}
		reply, err := c.rules.Ask(ctx, nodes[n], c.m.Version(), copies, own)
		if err != nil || len(reply) != len(own) {
			return make([]byte, len(own))
		}
		return reply
	})
	answers := make([][]byte, len(records))
	for n, id := range nodes {
		for at, i := range of[id] {
			answers[i] = append(answers[i], replies[n][at])
		}
	}
	return !slices.ContainsFunc(answers, func(a []byte) bool { return !redundant(a) })
}
