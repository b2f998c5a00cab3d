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
}

// Report is what one target holds under one map.
type Report struct {
	Node     ais.NodeID
	Map      ais.MapVersion
	Cut      ais.MapVersion
	Replicas []Replicas
	Sets     map[ais.BucketID][]ais.SetID // that its entries point into
	Shards   [][]ais.VolumeID             // the undamaged ones, for each disk in service
	Lost     map[ais.BucketID]int         // damaged objects that no replica could repair
	Damaged  int                          // disks with known damage that awaits its repair
}

// Answer is a Report on the wire, where maps have only strings as keys.
type Answer struct {
	Node     ais.NodeID       `msg:"node"`
	Map      ais.MapVersion   `msg:"map"`
	Cut      ais.MapVersion   `msg:"cut"`
	Replicas []Replicas       `msg:"replicas"`
	Sets     []bucketSets     `msg:"sets"`
	Shards   [][]ais.VolumeID `msg:"shards"`
	Lost     []bucketLoss     `msg:"lost"`
	Damaged  int              `msg:"damaged"`
}

type bucketSets struct {
	Bucket ais.BucketID `msg:"bucket"`
	Sets   []ais.SetID  `msg:"sets"`
}

type bucketLoss struct {
	Bucket  ais.BucketID `msg:"bucket"`
	Objects int          `msg:"objects"`
}

// Replicas are slots that a target holds in the same way, for buckets with one copy count.
type Replicas struct {
	Copies int `msg:"copies"`
	// Disks has, for each replica set in a slot's history, the number of disks that hold all that the set
	// acknowledged. A single element stands for all sets.
	Disks []byte `msg:"disks"`
	Slots []byte `msg:"slots"` // ais.SlotSet.AppendTo
}

// Answer returns the report in its wire form.
func (r *Report) Answer() Answer {
	a := Answer{Node: r.Node, Map: r.Map, Cut: r.Cut, Replicas: r.Replicas, Shards: r.Shards, Damaged: r.Damaged}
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
	r := &Report{Node: a.Node, Map: a.Map, Cut: a.Cut, Replicas: a.Replicas, Shards: a.Shards, Damaged: a.Damaged,
		Sets: map[ais.BucketID][]ais.SetID{}, Lost: map[ais.BucketID]int{}}
	for _, x := range a.Sets {
		r.Sets[x.Bucket] = x.Sets
	}
	for _, x := range a.Lost {
		r.Lost[x.Bucket] = x.Objects
	}
	return r
}
