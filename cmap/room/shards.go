package room

import (
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// codeFor returns the code that new sets get, or false if objects stay in copies.
func codeFor(nodes []node, policy ais.Policy) (ais.Policy, bool) {
	for code := policy.Explicit(); code.Data > 0; code.Data-- {
		if newLayout(nodes, code).possible() {
			return code, true
		}
		if narrows := pooled(nodes) || policy.Auto && code.Data > 2; !narrows { // as interim sets do
			break
		}
	}
	return ais.Policy{}, false
}

func pooled(nodes []node) bool {
	return slices.ContainsFunc(nodes, func(n node) bool { return n.forShards[0].Capacity })
}

// layout is how the shards of a set may be spread.
type layout struct {
	nodes            []node
	code             ais.Policy
	shards           int64
	perNode, perZone int64 // the most shards
}

func newLayout(nodes []node, code ais.Policy) layout {
	shards := code.Data + code.Parity
	perNode, perZone := cmap.ShardLimits(members(nodes), shards)
	return layout{nodes: nodes, code: code, shards: int64(shards), perNode: int64(perNode), perZone: int64(perZone)}
}

// possible reports whether each shard has a disk, and parity covers the loss of any one of several nodes.
func (l layout) possible() bool {
	if len(l.nodes) > 1 && l.perNode > int64(l.code.Parity) {
		return false
	}
	return l.holds(1, func(p pool) int64 { return int64(len(p)) })
}

// zones returns what the nodes of each zone take of shards of some size, if takes says that of their disks.
func (l layout) zones(shard int64, takes func(pool) int64) map[string]int64 {
	zones := map[string]int64{}
	for i := range l.nodes {
		zones[l.nodes[i].Zone] += min(takes(l.nodes[i].forShards), l.perNode*shard)
	}
	return zones
}

// holds reports whether the zones take all shards of some size.
func (l layout) holds(shard int64, takes func(pool) int64) bool {
	var total int64
	for _, bytes := range l.zones(shard, takes) {
		total += min(bytes, l.perZone*shard)
	}
	return total >= l.shards*shard
}

// fitShards is Fit for a code whose layout is possible.
//
// Unlike a copy, a shard goes elsewhere if its disk or node is full, as long as the set survives as much. So think of all
// new objects as one set, whose shards may be cut up. A disk takes at most one shard's worth of it, and a node or zone at
// most its number of shards. The largest shard size for which they take all K+M gives the room.
//
// With 2+2 on five nodes of 100, 100, 100, 100 and 400 GB, the large node takes one shard, and the others share three.
// A shard has 400 ÷ 3 GB, and 267 GB fit.
func fitShards(nodes []node, code ais.Policy) fit {
	l := newLayout(nodes, code)
	var free int64
	for i := range nodes {
		free += nodes[i].forShards.free()
	}
	shard := largest(free/l.shards, func(shard int64) bool {
		return l.holds(shard, func(p pool) int64 { return p.takes(shard) })
	})
	bytes := shard * int64(code.Data)
	return fit{Bytes: bytes, even: bytes, Policy: code, Limit: l.limit(shard + 1), Unused: free - shard*l.shards}
}

// limit returns, for shards that are too large, the fullest of the nodes on which more room would help.
func (l layout) limit(shard int64) (limit Limit) {
	zones := l.zones(shard, func(p pool) int64 { return p.takes(shard) })
	least := int64(math.MaxInt64)
	for i := range l.nodes {
		p := l.nodes[i].forShards
		helps := p[0].Free < shard && p.takes(shard) < l.perNode*shard && zones[l.nodes[i].Zone] < l.perZone*shard
		if helps && p.free() < least {
			least = p.free()
			limit = p.limit(shard)
		}
	}
	return limit
}
