package consensus

import (
	"cmp"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
)

// A vote moves for the sake of zones only between nodes that are known to work.
const (
	answerWithin = ais.Instant(500 * time.Millisecond) // five heartbeats
	contactGap   = ais.Instant(2 * time.Second)        // a longer silence restarts a learner's probation
	probation    = voterPatience
)

// noteHeard records a Raft message from a member.
func (o *office) noteHeard(now ais.Instant, from ais.SeatID) {
	if _, known := o.contact[from]; !known || now-o.heard[from] > contactGap {
		o.contact[from] = now
	}
	o.heard[from] = now
}

// proven reports whether a member has answered without a gap for the whole probation.
func (o *office) proven(now ais.Instant, s ais.SeatID) bool {
	since, known := o.contact[s]
	return known && now-since >= probation
}

// chooseVoters returns up to want candidates, by rank. Within a rank it takes the zone with the fewest votes first.
func chooseVoters(candidates []seat, want int, self ais.SeatID) map[ais.SeatID]bool {
	left := slices.Clone(candidates)
	voters := map[ais.SeatID]bool{}
	votes := map[string]int{}
	for range min(want, len(candidates)) {
		best := slices.MinFunc(left, func(a, b seat) int {
			return cmp.Or(a.rank(self)-b.rank(self), votes[a.zone]-votes[b.zone])
		})
		voters[best.id] = true
		votes[best.zone]++
		left = slices.DeleteFunc(left, func(s seat) bool { return s.id == best.id })
	}
	return voters
}

// spreadVote moves one vote to a proven learner whose zone has at least two votes fewer, or returns nil. Nodes without a
// zone form one zone, as in the placement.
//
// Each move lowers the sum of the squares of the zones' votes, so the moves end. All voters must answer, and only one is
// replaced, so that both the old and the new voters keep their majority if any one node fails during the change.
func spreadVote(seats []seat, self ais.SeatID) *raftpb.ConfChangeV2 {
	if slices.ContainsFunc(seats, func(s seat) bool { return s.votes && !s.reliable() }) {
		return nil
	}
	from, to, improves := bestMove(seats, self, func(s seat) bool { return s.reliable() && s.near && s.proven })
	if !improves {
		return nil
	}
	return &raftpb.ConfChangeV2{Changes: []*raftpb.ConfChangeSingle{
		{Type: new(raftpb.ConfChangeType_ConfChangeAddLearnerNode), NodeId: new(uint64(from))},
		{Type: new(raftpb.ConfChangeType_ConfChangeAddNode), NodeId: new(uint64(to))},
	}}
}

func (s *seat) reliable() bool { return s.fits && s.healthy && s.answers }

// votersSpread reports whether no learner could improve the spread, however healthy it becomes.
func votersSpread(seats []seat, self ais.SeatID) bool {
	_, _, improves := bestMove(seats, self, func(s seat) bool { return s.fits })
	return !improves
}

// bestMove pairs a voter of the zone with the most votes and an eligible learner of the zone with the fewest.
func bestMove(seats []seat, self ais.SeatID, eligible func(seat) bool) (from, to ais.SeatID, improves bool) {
	votes := map[string]int{}
	var givers, takers []seat
	for _, s := range seats {
		if s.votes {
			votes[s.zone]++
		}
		switch {
		case s.id == self:
		case s.votes:
			givers = append(givers, s)
		case eligible(s):
			takers = append(takers, s)
		}
	}
	if len(givers) == 0 || len(takers) == 0 {
		return 0, 0, false
	}
	byVotes := func(a, b seat) int { return votes[a.zone] - votes[b.zone] }
	giver := slices.MaxFunc(givers, byVotes)
	taker := slices.MinFunc(takers, byVotes)
	return giver.id, taker.id, byVotes(giver, taker) >= 2
}
