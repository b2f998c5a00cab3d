package tolerance

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false
//msgp:replace ais.VolumeID with:uint64
//msgp:replace ais.MountpathID with:uint64

// Replicas are slots that a target holds in the same way, for buckets with one copy count.
type Replicas struct {
	Copies int `msg:"copies"`
	// Disks has, for each replica set in a slot's history, the number of disks that hold all that the set
	// acknowledged. A single element stands for all sets.
	Disks []byte `msg:"disks"`
	Slots []byte `msg:"slots"` // ais.SlotSet.AppendTo
}

// Disk is one mountpath of a target, in any state.
type Disk struct {
	ID       ais.MountpathID `msg:"id"`
	Offline  bool            `msg:"offline"`  // it is out of service, so nothing is known of its shards
	Drained  bool            `msg:"drained"`  // it is offline, and this process has emptied it
	Damaged  bool            `msg:"damaged"`  // it counts in Report.Damaged
	Draining bool            `msg:"draining"` // it is being emptied
	Shares   []Share         `msg:"shares"`
	Missed   []byte          `msg:"missed"` // the slots of which it may have writes that the node's other disks lack

	Filesystem int            `msg:"filesystem"`       // equal for the disks of a node that fail together
	Shards     []ais.VolumeID `msg:"shards"`           // the undamaged ones
	Closed     bool           `msg:"closed,omitempty"` // see spread.Disk
	Room       int64          `msg:"room"`             // bytes that a repair may write
	Ample      int64          `msg:"ample"`            // bytes that it may write without crowding out new objects

	// DamagedShards count for no tolerance, but a repair may need their other blocks, or read them after all.
	DamagedShards []ais.VolumeID `msg:"damaged_shards,omitempty"`
}

// Share is slots of which a disk holds the same part, for buckets with one copy count.
type Share struct {
	Copies int    `msg:"copies"`
	Parts  []byte `msg:"parts"` // 0, Some, Whole or Arriving for each replica set in a slot's history
	Slots  []byte `msg:"slots"`
}

// How much a disk holds of what a replica set acknowledged.
const (
	Some  = 1 // no disk of the node holds all of it, and this one may hold a part
	Whole = 2
	// Arriving: a whole copy is moving here from another disk of the node, and may leave that one at any moment.
	Arriving = 3
)

// Backlog is the slots that a target has yet to copy, for buckets with one copy count.
type Backlog struct {
	Copies int    `msg:"copies"`
	Fetch  []byte `msg:"fetch"`  // from other nodes
	Mirror []byte `msg:"mirror"` // to a further disk of its own
	Move   []byte `msg:"move"`   // from one of its disks to another
}
