package batch

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/member"
)

// shardID names the shard of an entry.
type shardID struct {
	bucket ais.BucketID
	cut    ais.Cut
	key    string
}

// step is the place of an entry in a plan.
type step struct {
	shard int // counted from 1; 0 for an entry that is read on its own
	want  int
}

// planShards groups entries by shard, and returns a step for each. A shard with only one of them is left out.
func planShards(entries []Entry, permits []permit, chosen []int32) (shards []planned, steps []step) {
	idOf := func(i int32) shardID { return shardID{permits[i].bucket.ID, permits[i].bucket.AtCut(), entries[i].Key} }
	counts := map[shardID]int{}
	for _, i := range chosen {
		if entries[i].Member != "" {
			counts[idOf(i)]++
		}
	}
	numbers := map[shardID]int{}
	steps = make([]step, len(chosen))
	for at, i := range chosen {
		e, id := &entries[i], idOf(i)
		if e.Member == "" || counts[id] < 2 {
			continue
		}
		if numbers[id] == 0 {
			shards = append(shards, planned{Wants: make([]plannedWant, 0, counts[id])})
			numbers[id] = len(shards)
		}
		p := &shards[numbers[id]-1]
		steps[at] = step{shard: numbers[id], want: len(p.Wants)}
		p.Wants = append(p.Wants, plannedWant{e.Member, e.Offset, e.Length})
	}
	return shards, steps
}

// heldShard is a shard of a plan, which is open from its first want to its last.
type heldShard struct {
	wants []member.Want
	open  *member.Shard // nil before the first want, after the last, and after a failure
}

func newHeldShard(p planned) heldShard {
	h := heldShard{wants: make([]member.Want, len(p.Wants))}
	for i, w := range p.Wants {
		h.wants[i] = member.Want{Name: w.Member, Offset: w.Offset, Length: w.Length}
	}
	return h
}

// hold takes over stored. Only the wants of sizeMin to sizeMax bytes are expected to be read.
func (h *heldShard) hold(ctx context.Context, members *member.Reader, room *member.Room, stored ais.ObjectReader, sizeMin, sizeMax int64) (err error) {
	h.open, err = members.Hold(ctx, stored, member.Plan{Wants: h.wants, SizeMin: sizeMin, SizeMax: sizeMax}, room)
	return err
}

func (h *heldShard) isLast(want int) bool { return want == len(h.wants)-1 }

func (h *heldShard) close() {
	if h.open != nil {
		_ = h.open.Close() // it was only read
		h.open = nil
	}
}
