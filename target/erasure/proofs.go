package erasure

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/lru"
	"github.com/ais/ais/internal/rpc"
)

// A holder proves that an absent target does not need a set by reading the set. The holders free their shards one by
// one, so the last ones cannot read it any more. They cannot tell that from a loss, after which the shards and entries
// of the absent target may be all that can save the objects. So each holder remembers what it has proved, and one that
// cannot read a set asks for such a proof. Without one, it keeps its shards.
//
// For example, nodes 1, 2 and 3 hold a 2+1 set, and node 1 is out. Node 2 reads the set, notes the proof, and frees
// its shard. Node 3 then has the only shard within reach, and frees it on the word of node 2. If instead the disk of
// node 2 has died, no node has a proof, and the set is readable again when node 1 returns.
//
// A proof lasts for one absence, because a target that has served since may refer to the set again. It is only in
// memory: when it is lost, fewer than K shards stay until the target returns, or a map settles without it.

// provedCall reports whether a node has freed a set during all of some absences.
var provedCall = rpc.Method[proofQuestion, proofAnswer]{Path: "/coded/proved", Rule: rpc.Rule{Roles: ais.RoleTarget}}

// proofs has the absences during which this node has freed each of its last listMost sets.
type proofs struct {
	during *lru.Cache[ais.SetID, []absence]
}

func newProofs() proofs { return proofs{during: lru.New[ais.SetID, []absence](listMost)} }

// note records that none of the targets that could not be asked needs some sets. Call it before a shard is removed.
func (p proofs) note(m *cmap.Map, away []ais.NodeID, sets []ais.SetID) {
	absent := absences(m, away)
	if len(absent) == 0 {
		return
	}
	for _, set := range sets {
		p.during.Add(set, absent, 1)
	}
}

func (p proofs) serve(_ context.Context, _ ais.NodeID, q proofQuestion) (proofAnswer, error) {
	during, freed := p.during.Get(q.Set)
	uncovered := func(a absence) bool { return !slices.Contains(during, a) }
	return proofAnswer{Proved: freed && !slices.ContainsFunc(q.Absent, uncovered)}, nil
}

// absences returns those of some targets that serve nothing. One that is merely silent may gain entries at any time.
func absences(m *cmap.Map, away []ais.NodeID) (absent []absence) {
	for _, id := range away {
		if n, ok := m.Node(id); ok && n.Still() {
			absent = append(absent, absence{Node: id, Since: n.Since})
		}
	}
	return absent
}

// provedUnneeded reports whether some holder has proved that none of the targets that cannot be asked needs a set.
func (s *Sets) provedUnneeded(ctx context.Context, m *cmap.Map, away []ais.NodeID, set ais.SetID) bool {
	q := proofQuestion{Set: set, Absent: absences(m, away)}
	if len(q.Absent) < len(away) {
		return false
	}
	var proved atomic.Bool
	eachTarget(m, func(id ais.NodeID) error {
		if slices.Contains(away, id) {
			return nil
		}
		a, err := s.askProof(ctx, id, q)
		if err == nil && a.Proved {
			proved.Store(true)
		}
		return err
	})
	return proved.Load()
}

func (s *Sets) askProof(ctx context.Context, id ais.NodeID, q proofQuestion) (proofAnswer, error) {
	if id == s.opt.Self { // a shard may have arrived after the set was freed here
		return s.proofs.serve(ctx, id, q)
	}
	return provedCall.Call(ctx, caller{s}, id, q)
}
