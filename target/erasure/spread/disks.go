package spread

import (
	"cmp"
	"math/bits"
	"slices"
)

// Room says whether one more shard of a set fits on a disk.
type Room uint8

const (
	Full  Room = iota
	Tight      // it fits only into the reserve, or the space that is left to clients
	Ample
)

// RoomFor returns the Room for a shard of so many bytes, on a disk that has some bytes at all and some to spare.
func RoomFor(bytes, room, ample int64) Room {
	switch {
	case ample >= max(bytes, 1):
		return Ample
	case room >= max(bytes, 1):
		return Tight
	}
	return Full
}

// Disk is one mountpath, as far as one set is concerned.
type Disk struct {
	Shards     uint32 // the intact shards of the set, a bit for each
	Filesystem int    // equal for the mountpaths of a node that fail together
	Room       Room
	Leaving    bool // it is being emptied
	// Closed: it leaves shards to its node's capacity pool, and keeps one only until that has an equally safe disk for it.
	// Invariant: its Room is Full.
	Closed     bool
	Used, Size int64 // bytes of all its shards, and of its filesystem; only Pick and Keep need them
}

// Close marks a disk as Closed.
func (d *Disk) Close() {
	d.Closed = true
	d.Room = Full
}

func (d *Disk) has(shard int) bool { return d.Shards>>shard&1 != 0 }

func (d *Disk) takesShards() bool { return !d.Leaving && !d.Closed }

// preference is higher for a disk with more room, and lowest for a closed one.
func (d *Disk) preference() int {
	if d.Closed {
		return -1
	}
	return int(d.Room)
}

func (d *Disk) load(more int64) float64 { return float64(d.Used+more) / float64(max(d.Size, 1)) }

// crowding orders disks by the other shards of the set on their filesystem, and then on the mountpath itself.
func crowding(disks []Disk, at, shard int) int {
	var together uint32
	for i := range disks {
		if disks[i].Filesystem == disks[at].Filesystem && !disks[i].Leaving {
			together |= disks[i].Shards
		}
	}
	others := ^(uint32(1) << shard)
	return bits.OnesCount32(together&others)<<8 | bits.OnesCount32(disks[at].Shards&others)
}

// best returns the best of the eligible disks for a shard of so many bytes, or -1.
func best(disks []Disk, shard int, bytes int64, eligible func(*Disk) bool) int {
	found := -1
	for i := range disks {
		if d := &disks[i]; eligible(d) && (found < 0 || cmp.Or(
			cmp.Compare(crowding(disks, i, shard), crowding(disks, found, shard)),
			cmp.Compare(disks[found].preference(), d.preference()),
			cmp.Compare(d.load(bytes), disks[found].load(bytes))) < 0) {
			found = i
		}
	}
	return found
}

// Pick returns the disk of a node for a new shard of so many bytes, or -1 if all are leaving or closed. With apart, a lack
// of room is no reason to put it beside another shard of its set. The result is Full if no suitable disk has room.
func Pick(disks []Disk, shard int, bytes int64, apart bool) int {
	if at := best(disks, shard, bytes, func(d *Disk) bool { return !d.Leaving && d.Room != Full }); at >= 0 && !apart {
		return at
	}
	return best(disks, shard, bytes, (*Disk).takesShards)
}

// Vacant reports whether a node has a mountpath in service without a shard of the set.
func Vacant(disks []Disk) bool {
	return slices.ContainsFunc(disks, func(d Disk) bool { return d.takesShards() && d.Shards == 0 })
}

// Keep returns the disk of a node on which a shard of so many bytes should be, or -1 if the node has no intact copy. If
// that disk lacks the shard, it is to be copied there. The result is Full only if it has the shard.
func Keep(disks []Disk, shard int, bytes int64) int {
	at := best(disks, shard, 0, func(d *Disk) bool { return d.has(shard) && !d.Leaving })
	if at < 0 {
		at = best(disks, shard, 0, func(d *Disk) bool { return d.has(shard) })
	}
	to := Pick(disks, shard, bytes, false)
	if at >= 0 && to >= 0 && disks[to].Room != Full && (disks[at].Leaving || crowding(disks, to, shard) < crowding(disks, at, shard)) {
		return to
	}
	if at >= 0 && to >= 0 && disks[at].Closed && disks[to].Room == Ample && crowding(disks, to, shard) == crowding(disks, at, shard) {
		return to
	}
	return at
}

// unevenness is how much fuller with shards a disk must be than another before any move for balance.
const unevenness = 1.1

// Emptier reports whether a disk with so many more bytes would still hold clearly less than another.
func (d *Disk) Emptier(than *Disk, more int64) bool { return d.load(more)*unevenness < than.load(0) }

// Level is Keep, but also moves a shard to an equally safe disk that holds less in proportion to its size.
func Level(disks []Disk, shard int, bytes int64) int {
	at := Keep(disks, shard, bytes)
	if at < 0 || !disks[at].has(shard) {
		return at
	}
	to := best(disks, shard, bytes, func(d *Disk) bool { return !d.Leaving && d.Room == Ample && !d.has(shard) })
	if to >= 0 && crowding(disks, to, shard) <= crowding(disks, at, shard) && disks[to].Emptier(&disks[at], bytes) {
		return to
	}
	return at
}
