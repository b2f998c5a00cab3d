package tolerance

import "github.com/ais/ais"

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:ignore Report
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.BucketID with:uint64
//msgp:replace ais.SetID with:uint64
//msgp:replace ais.VolumeID with:uint64
//msgp:replace ais.MountpathID with:uint64
//msgp:replace ais.ControlIndex with:uint64

// Question asks a target for a Report that is made at or after a control index.
type Question struct {
	Index ais.ControlIndex `msg:"index"`
	Disks bool             `msg:"disks"` // the caller reads Answer.Disks; releases up to 0.3.0 read Answer.Shards
}

// Report is what one target holds under one map.
type Report struct {
	Node     ais.NodeID
	Map      ais.MapVersion
	Cut      ais.MapVersion
	Replicas []Replicas
	Disks    []Disk
	Backlogs []Backlog
	Sets     map[ais.BucketID][]ais.SetID // that its entries point into
	Lost     map[ais.BucketID]int         // damaged objects that no replica could repair
	Damaged  int                          // disks with known damage that awaits its repair
	// Older marks a release up to 0.3.0. It reports no Backlogs, and its Disks are filesystems with only their shards.
	Older bool
}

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

	Filesystem int            `msg:"filesystem"` // equal for the disks of a node that fail together
	Shards     []ais.VolumeID `msg:"shards"`     // the undamaged ones
	Room       int64          `msg:"room"`       // bytes that a repair may write
	Ample      int64          `msg:"ample"`      // bytes that it may write without crowding out new objects
}

// Share is slots of which a disk holds the same part, for buckets with one copy count.
type Share struct {
	Copies int    `msg:"copies"`
	Parts  []byte `msg:"parts"` // 0, Some or Whole for each replica set in a slot's history
	Slots  []byte `msg:"slots"`
}

// How much a disk holds of what a replica set acknowledged.
const (
	Some  = 1 // no disk of the node holds all of it, and this one may hold a part
	Whole = 2
)

// Backlog is the slots that a target has yet to copy, for buckets with one copy count.
type Backlog struct {
	Copies int    `msg:"copies"`
	Fetch  []byte `msg:"fetch"`  // from other nodes
	Mirror []byte `msg:"mirror"` // to a further disk of its own
	Move   []byte `msg:"move"`   // from one of its disks to another
}

// Answer is a Report on the wire, where maps have only strings as keys.
type Answer struct {
	Node     ais.NodeID       `msg:"node"`
	Map      ais.MapVersion   `msg:"map"`
	Cut      ais.MapVersion   `msg:"cut"`
	Replicas []Replicas       `msg:"replicas"`
	Sets     []bucketSets     `msg:"sets"`
	Shards   [][]ais.VolumeID `msg:"shards"` // by filesystem, in place of Disks
	Lost     []bucketLoss     `msg:"lost"`
	Damaged  int              `msg:"damaged"`
	Disks    []Disk           `msg:"disks"`
	Backlogs []Backlog        `msg:"backlogs"`
}

type bucketSets struct {
	Bucket ais.BucketID `msg:"bucket"`
	Sets   []ais.SetID  `msg:"sets"`
}

type bucketLoss struct {
	Bucket  ais.BucketID `msg:"bucket"`
	Objects int          `msg:"objects"`
}

// Sizes is how many bytes the slots and shards of one target take. Unlike a Report, it needs the disks.
type Sizes struct {
	Slots  []SlotSize  `msg:"slots"`
	Shards []ShardSize `msg:"shards"`
}

//msgp:tuple SlotSize ShardSize

// SlotSize is the replicated data of one slot, in the buckets with one copy count.
type SlotSize struct {
	Copies int
	Slot   uint16
	Bytes  int64
}

// ShardSize is the size of each shard of a set.
type ShardSize struct {
	Set   ais.SetID
	Bytes int64
}

// Reminder names sets that need maintenance to a target that holds shards of them.
type Reminder struct {
	Sets []ais.SetID `msg:"sets"`
}

// Answer returns the report in the form that a question asks for.
func (r *Report) Answer(q Question) Answer {
	a := Answer{Node: r.Node, Map: r.Map, Cut: r.Cut, Replicas: r.Replicas, Damaged: r.Damaged}
	if q.Disks {
		a.Disks = r.Disks
		a.Backlogs = r.Backlogs
	} else {
		a.Shards = r.shardsByFilesystem()
	}
	for bucket, sets := range r.Sets {
		a.Sets = append(a.Sets, bucketSets{bucket, sets})
	}
	for bucket, objects := range r.Lost {
		a.Lost = append(a.Lost, bucketLoss{bucket, objects})
	}
	return a
}

// Report returns the report that was sent.
func (a *Answer) Report() *Report {
	r := &Report{Node: a.Node, Map: a.Map, Cut: a.Cut, Replicas: a.Replicas, Disks: a.Disks, Backlogs: a.Backlogs,
		Damaged: a.Damaged, Older: len(a.Disks) == 0, Sets: map[ais.BucketID][]ais.SetID{}, Lost: map[ais.BucketID]int{}}
	for i, shards := range a.Shards {
		r.Disks = append(r.Disks, Disk{Filesystem: i, Shards: shards})
	}
	for _, x := range a.Sets {
		r.Sets[x.Bucket] = x.Sets
	}
	for _, x := range a.Lost {
		r.Lost[x.Bucket] = x.Objects
	}
	return r
}
