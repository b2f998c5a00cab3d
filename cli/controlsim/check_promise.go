package controlsim

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
)

// promise: a voter gives one vote in a term, its term never falls, and a log gives back what was written
// to it. Votes, acknowledgements and states in use are on the disk.
type promise struct {
	votes map[ballot]uint64
	terms map[ais.SeatID]uint64
}

type ballot struct {
	seat ais.SeatID
	term uint64
}

func newPromise() *promise {
	return &promise{votes: map[ballot]uint64{}, terms: map[ais.SeatID]uint64{}}
}

func (*promise) name() string { return "promise" }

func (p *promise) see(_ *world, what any) error {
	switch what := what.(type) {
	case opened:
		b, j := what.boot, what.n.mirror
		last := b.Snapshot.Index + uint64(len(b.Entries))
		switch {
		case b.Fresh:
			return nil
		case b.Seat != j.seat:
			return fmt.Errorf("the log of %s returns Raft member id %s, but it was %s", what.n.name, b.Seat, j.seat)
		case b.Hard.GetTerm() != j.term || b.Hard.GetVote() != j.vote:
			return fmt.Errorf("the log of %s returns term %d and vote %x, but %d and %x were written", what.n.name, b.Hard.GetTerm(), b.Hard.GetVote(), j.term, j.vote)
		case last != j.last() || b.Snapshot.Index != j.snapshot.Index:
			return fmt.Errorf("the log of %s holds entries %d to %d, but %d to %d were written", what.n.name, b.Snapshot.Index+1, last, j.snapshot.Index+1, j.last())
		case b.Hard.GetCommit() != j.commit:
			return fmt.Errorf("the log of %s returns commit %d, but %d was written", what.n.name, b.Hard.GetCommit(), j.commit)
		}
		for _, e := range b.Entries {
			if w := j.entry(e.GetIndex()); w.GetTerm() != e.GetTerm() || hashEntry(w) != hashEntry(e) {
				return fmt.Errorf("the log of %s returns a different entry at index %d than was written", what.n.name, e.GetIndex())
			}
		}
	case sent:
		if m := what.msg.Raft; m != nil && !backed(m, what.n.mirror) {
			return fmt.Errorf("%s sends %s of term %d and index %d before it is durable", what.n.name, m.GetType(), m.GetTerm(), m.GetIndex())
		}
	case viewed:
		if index := uint64(what.view.Index()); index > what.n.mirror.commit {
			return fmt.Errorf("%s uses the state of index %d before it is durable", what.n.name, index)
		}
	case persisted:
		j := what.n.mirror
		if j.term < p.terms[j.seat] {
			return fmt.Errorf("%s goes back from term %d to %d", what.n.name, p.terms[j.seat], j.term)
		}
		p.terms[j.seat] = j.term
		if j.vote == 0 {
			return nil
		}
		b := ballot{j.seat, j.term}
		if old := p.votes[b]; old != 0 && old != j.vote {
			return fmt.Errorf("%s votes twice in term %d: for members %x and %x", what.n.name, j.term, old, j.vote)
		}
		p.votes[b] = j.vote
	}
	return nil
}

// backed reports whether a log holds what a message says of it. In a later term it may have been overwritten.
func backed(m *raftpb.Message, j *journal) bool {
	if m.GetReject() || j.term > m.GetTerm() {
		return true
	}
	switch m.GetType() {
	case raftpb.MsgVote:
		return j.term == m.GetTerm() && j.vote == m.GetFrom() && j.last() >= m.GetIndex()
	case raftpb.MsgVoteResp:
		return j.term == m.GetTerm() && j.vote == m.GetTo()
	case raftpb.MsgAppResp:
		return j.term == m.GetTerm() && j.last() >= m.GetIndex()
	}
	return true
}
