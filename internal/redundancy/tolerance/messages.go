package tolerance

import "github.com/ais/ais"

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:ignore Report
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.BucketID with:uint64
//msgp:replace ais.SetID with:uint64
//msgp:replace ais.VolumeID with:uint64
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
	Damaged  int                          // disks with damage that awaits its repair, or with unchecked volumes
	// Older marks a release up to 0.3.0. It reports no Backlogs, and its Disks are filesystems with only their shards.
	Older bool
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
