package control

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// The kinds of NodeDisks and DeparturePlan.
const (
	KindNodeDisks     Kind = "node.disks"
	KindDeparturePlan Kind = "departure.plan"
)

// Disk is a mountpath of a target, from its attachment until it is detached or forgotten. A failure does not change it.
type Disk struct {
	ID       ais.MountpathID `json:"id"`
	Capacity bool            `json:"capacity,omitempty"` // it is in the capacity pool
	// SizeMiB is what clients can fill. Of the mountpaths of one pool that share a filesystem, all but one have 0.
	SizeMiB uint32 `json:"size,omitempty"`
}

// NodeDisks records the disks of a target, and ends the departures of those that it no longer has.
type NodeDisks struct {
	ID    ais.NodeID `json:"id"`
	Disks []Disk     `json:"disks"`
}

// Kind implements Command.
func (NodeDisks) Kind() Kind { return KindNodeDisks }

func (c NodeDisks) check() error {
	if len(c.Disks) == 0 {
		return ais.Errorf(ais.Invalid, "node %s: want at least one disk", c.ID)
	}
	return nil
}

func (NodeDisks) checkLevel(v *View) error { return requireAuto(v) }

func (c NodeDisks) apply(next *View, _ ais.ControlIndex) (Result, error) {
	if n, ok := next.nodes.Node(c.ID); !ok || !n.IsTarget() {
		return Result{}, ais.Errorf(ais.NotFound, "node %s is no target of the map", c.ID)
	}
	next.disks = except(next.disks, func(old NodeDisks) bool { return old.ID == c.ID })
	at, _ := searchDisks(next.disks, c.ID)
	next.disks = slices.Insert(next.disks, at, c)
	next.departures = except(next.departures, func(d Departure) bool { return d.Node == c.ID && !next.hasHardware(d) })
	return Result{}, nil
}

func searchDisks(all []NodeDisks, id ais.NodeID) (int, bool) {
	return slices.BinarySearchFunc(all, id, func(n NodeDisks, id ais.NodeID) int { return cmp.Compare(n.ID, id) })
}

// Disks returns the disks of a target, or nil if it has not reported them.
func (v *View) Disks(id ais.NodeID) []Disk {
	if at, found := searchDisks(v.disks, id); found {
		return v.disks[at].Disks
	}
	return nil
}

// Departure is a node or a disk that an operator has removed, and that stays in service until the coded sets of the
// policy auto can do without it. The primary then decommissions or detaches it.
type Departure struct {
	Node ais.NodeID      `json:"node"`
	Disk ais.MountpathID `json:"disk,omitzero"` // 0: the whole node
}

// Departures returns the departures, the oldest first.
func (v *View) Departures() []Departure { return v.departures }

// Departs reports whether a departure is planned.
func (v *View) Departs(d Departure) bool { return slices.Contains(v.departures, d) }

// DeparturePlan plans or cancels a departure. Repeating it has no effect.
type DeparturePlan struct {
	Departure Departure `json:"departure"`
	Cancel    bool      `json:"cancel,omitempty"`
}

// Kind implements Command.
func (DeparturePlan) Kind() Kind { return KindDeparturePlan }

func (DeparturePlan) check() error { return nil }

func (DeparturePlan) checkLevel(v *View) error { return requireAuto(v) }

func (c DeparturePlan) apply(next *View, _ ais.ControlIndex) (Result, error) {
	switch {
	case c.Cancel:
		next.departures = except(next.departures, func(d Departure) bool { return d == c.Departure })
	case !next.hasHardware(c.Departure):
		return Result{}, ais.Errorf(ais.Precondition, "node %s is being decommissioned, or its disks have changed: try again", c.Departure.Node)
	case !next.Departs(c.Departure):
		next.departures = append(slices.Clone(next.departures), c.Departure)
	}
	return Result{}, nil
}

// hasHardware reports whether the node or disk of a departure is there, and is not being drained for good already.
func (v *View) hasHardware(d Departure) bool {
	n, ok := v.nodes.Node(d.Node)
	named := func(disk Disk) bool { return d.Disk == 0 || disk.ID == d.Disk }
	return ok && n.State != cmap.Decommission && slices.ContainsFunc(v.Disks(d.Node), named)
}

// dropHardware forgets the disks of the nodes that have left the map, and the departures that have taken place.
func (v *View) dropHardware() {
	v.disks = except(v.disks, func(n NodeDisks) bool {
		_, listed := v.nodes.Node(n.ID)
		return !listed
	})
	v.departures = except(v.departures, func(d Departure) bool { return !v.hasHardware(d) })
}

func (s *snapshot) hardware(v *View) error {
	for _, n := range s.Disks {
		if at, found := searchDisks(v.disks, n.ID); found || at != len(v.disks) {
			return s.corrupt("holds the disks of node %s twice or out of order", n.ID)
		}
		v.disks = append(v.disks, n)
	}
	if err := (AutoSet{s.Auto}).check(); err != nil {
		return s.corrupt("holds an %v", err)
	}
	v.departures = s.Departures
	v.auto = s.Auto
	return nil
}
