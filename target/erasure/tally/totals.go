package tally

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// CodeOf returns the code of a set.
func CodeOf(set ais.SetID) Code {
	data, parity, _ := set.Shape()
	return Code{data, parity}
}

// Usual reports whether a node's shards of a set are where maintenance leaves them, whatever the other nodes have.
func (c Class) Usual() bool { return c.Strays == 0 && c.OnFilesystem <= 1 && !c.Vacating && !c.Damaged }

// Placement returns a fingerprint of all that cmap.Map.Holders depends on. It is never 0.
func Placement(m *cmap.Map) (hash uint64) {
	for _, n := range m.Members() {
		hash = Fingerprint(hash, uint64(n.ID))
		hash = Fingerprint(hash, uint64(n.Weight)<<32|uint64(n.Capacity))
		for _, b := range []byte(n.Zone) {
			hash = Fingerprint(hash, uint64(b))
		}
	}
	return hash | 1
}

// Usual reports whether all groups are.
func (t *Totals) Usual() bool {
	return !slices.ContainsFunc(t.Groups, func(g Group) bool { return !g.Class.Usual() })
}

// Most returns the largest of each number among the classes of a code.
func (t *Totals) Most(code Code) (most Class) {
	for _, g := range t.Groups {
		c := g.Class
		if c.Code != code {
			continue
		}
		most.Held = max(most.Held, c.Held)
		most.OnDisk = max(most.OnDisk, c.OnDisk)
		most.Strays = max(most.Strays, c.Strays)
		most.Foreign = max(most.Foreign, c.Foreign)
		most.NodeShare = max(most.NodeShare, c.NodeShare)
		most.ZoneShare = max(most.ZoneShare, c.ZoneShare)
	}
	return most
}

// Incomplete returns, in order, the sets of which the nodes together have some shards more often than others. All
// must have answered the same Question under one placement. It reports false if they are too many for the sketches.
//
// Every other set has all its shards on these nodes, or none, not counting those that the Question has left out.
func Incomplete(all []*Totals) (sets []ais.SetID, ok bool) {
	var sum sketch
	for _, t := range all {
		one := decodeSketch(t.Sketch)
		if sum == nil {
			sum = make(sketch, len(one))
		}
		if one == nil || len(one) != len(sum) || t.Placement != all[0].Placement {
			return nil, false
		}
		sum.merge(one)
	}
	shards, ok := sum.drain()
	if !ok {
		return nil, false
	}
	for _, v := range shards {
		set, _ := v.Shard()
		sets = append(sets, set)
	}
	slices.Sort(sets)
	return slices.Compact(sets), true
}
