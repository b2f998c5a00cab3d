package batch

import (
	"context"
	"math"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/member"
)

// singleShardsMax bounds the shards that a batch holds for single reads. Each may take a connection to another node.
const singleShardsMax = 32

// singles reads the entries that no lane delivers.
type singles struct {
	members member.Reader
	entries []Entry
	access  *permits

	// The plan is made for the first member that is read singly, and has the entries from that one on.
	first  int
	steps  []step
	shards []heldShard
	held   int
	room   *member.Room
}

// open authorizes and opens entry i. Lanes are expected to deliver the other members of its shard that have fewer than sizeMin bytes.
func (s *singles) open(ctx context.Context, i int, sizeMin int64) (ais.ObjectReader, error) {
	e := &s.entries[i]
	if e.Member != "" && s.room == nil {
		s.plan(i)
	}
	on := s.access.resource(i, e.Key)
	h, want := s.shardOf(i)
	if h != nil && h.open != nil {
		if err := s.access.gate.AllowFound(on, h.open.Object()); err != nil {
			return nil, err
		}
		return h.open.Open(want)
	}
	stored, err := s.access.gate.Caller.Open(gate.GetObject, on)
	if err != nil {
		return nil, err
	}
	if h == nil || s.held == singleShardsMax || s.room.Full() {
		return s.members.Extract(ctx, stored, e.Member)
	}
	if err := h.hold(ctx, &s.members, s.room, stored, sizeMin, math.MaxInt64); err != nil {
		return nil, err
	}
	s.held++
	return h.open.Open(want)
}

func (s *singles) plan(first int) {
	rest := make([]int32, len(s.entries)-first)
	for i := range rest {
		rest[i] = int32(first + i)
	}
	shards, steps := planShards(s.entries, s.access.permits, rest)
	for _, p := range shards {
		s.shards = append(s.shards, newHeldShard(p))
	}
	s.first = first
	s.steps = steps
	s.room = s.members.NewRoom()
}

// shardOf returns nil for an entry that is not in the plan.
func (s *singles) shardOf(i int) (h *heldShard, want int) {
	if s.room == nil || s.steps[i-s.first].shard == 0 {
		return nil, 0
	}
	at := s.steps[i-s.first]
	return &s.shards[at.shard-1], at.want
}

// done is called for every entry once it has been written.
func (s *singles) done(i int) {
	h, want := s.shardOf(i)
	if h != nil && h.isLast(want) {
		s.release(i)
	}
}

// release closes the shard of an entry if it is held.
func (s *singles) release(i int) {
	h, _ := s.shardOf(i)
	if h != nil && h.open != nil {
		h.close()
		s.held--
	}
}

func (s *singles) close() {
	for i := range s.shards {
		s.shards[i].close()
	}
	if s.room != nil {
		s.room.Close()
	}
}
