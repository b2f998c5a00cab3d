package autocode

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/room"
)

// Disks returns the disks that the cluster is to keep, without some further ones. Failed nodes and disks are among them
// until they are removed. Each disk is a filesystem, and its name is the id of a mountpath.
func Disks(v *control.View, without ...control.Departure) (disks []room.Disk) {
	leaves := func(d control.Departure) bool { return v.Departs(d) || slices.Contains(without, d) }
	for _, n := range v.Map().Targets() {
		if n.State == cmap.Decommission || leaves(control.Departure{Node: n.ID}) {
			continue
		}
		for _, d := range v.Disks(n.ID) {
			if d.SizeMiB == 0 || leaves(control.Departure{Node: n.ID, Disk: d.ID}) {
				continue
			}
			size := int64(d.SizeMiB) << 20
			disks = append(disks, room.Disk{Node: n.ID, Zone: n.Zone, Name: d.ID.String(), Capacity: d.Capacity, Size: size, Free: size})
		}
	}
	return disks
}

// Next returns what the state should say of the policy auto at some time. The code is chosen again only if Disks has
// changed, and all members have reported theirs.
//
// K does not rise while a node is down or out, because the new hardware may be its replacement. Six nodes with 4+2
// would otherwise write 5+2 once a seventh stands in for a dead one, and survive one failure fewer.
//
// Sets that a change leaves too wide are held until there has been none for ec.rewrite_after. A server that is joined by
// five others thus rewrites its data once, and not for each of them. A departure waits for that work, and ends the hold.
func Next(v *control.View, now time.Time) control.Auto {
	old, disks := v.Auto(), Disks(v)
	shape, missing := fingerprint(disks), lacksNode(v.Map(), disks)
	unreported := slices.ContainsFunc(v.Map().Members(), func(n *cmap.Node) bool { return v.Disks(n.ID) == nil })
	next := old
	if due := shape != old.Shape || old.Capped && !missing; due && len(disks) > 0 && !unreported {
		next = Choose(disks)
		next.Shape = shape
		if next.Widest < old.Widest || old.HeldUnix != 0 {
			next.HeldUnix = now.UnixMilli()
		}
		if missing && next.Data > old.Data && next.Pooled == old.Pooled {
			next.Data = old.Data
			next.Capped = true
		}
	}
	if len(v.Departures()) > 0 || !now.Before(HeldUntil(v, next)) {
		next.HeldUnix = 0
	}
	return next
}

func lacksNode(m *cmap.Map, disks []room.Disk) bool {
	return slices.ContainsFunc(disks, func(d room.Disk) bool {
		n, _ := m.Node(d.Node)
		return n.State == cmap.Down || n.State == cmap.Out
	})
}

// HeldUntil returns when the sets that a choice holds are to be rewritten. If it holds none, that is long ago.
func HeldUntil(v *control.View, a control.Auto) time.Time {
	return time.UnixMilli(a.HeldUnix).Add(v.Config().Get(control.ECRewriteAfter).Duration())
}

func fingerprint(disks []room.Disk) uint64 {
	h := fnv.New64a()
	for _, d := range disks {
		_, _ = fmt.Fprintln(h, d.Node, d.Zone, d.Name, d.Capacity) // a hash takes every write
	}
	return max(h.Sum64(), 1)
}
