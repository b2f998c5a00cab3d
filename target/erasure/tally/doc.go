// Package tally sums up the shards of a node, so that a cluster can find its incomplete sets without listing the others.
// It does no I/O, and stores nothing: a node counts its shards after each start, and then follows each change.
//
//	shards of a node ── Book ────▶ Totals ─┬─ of all nodes ── Incomplete ──▶ the sets that lack a shard, or have one twice
//	                                       └─ Most ──▶ how many shards of one set a node or a disk holds
//
// The shards of a set form a ring. Each adds its own id to the node's sketch, and subtracts the id of the next. In the
// sum over all nodes a complete set therefore leaves nothing, wherever its shards are. The sketch is an invertible Bloom
// lookup table (Goodrich and Mitzenmacher, 2011), from which what is left can be read as long as that is little.
//
// A book also keeps, for each node, the correction that closes the rings without the shards that the map assigns to
// that node. So the comparison works as well while one node is away or has lost a disk.
package tally
