package tolerance

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:maps binkeys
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
	Node     ais.NodeID                   `msg:"node"`
	Map      ais.MapVersion               `msg:"map"`
	Cut      ais.MapVersion               `msg:"cut"`
	Replicas []Replicas                   `msg:"replicas"`
	Sets     map[ais.BucketID][]ais.SetID `msg:"sets"`   // that its entries point into
	Shards   [][]ais.VolumeID             `msg:"shards"` // the undamaged ones, for each disk in service
	Lost     map[ais.BucketID]int         `msg:"lost"`   // damaged objects that no replica could repair
}

// Replicas are slots that a target holds in the same way, for buckets with one copy count.
type Replicas struct {
	Copies int `msg:"copies"`
	// Disks has, for each replica set in a slot's history, the number of disks that hold all that the set
	// acknowledged. A single element stands for all sets.
	Disks []byte `msg:"disks"`
	Slots []byte `msg:"slots"` // ais.SlotSet.AppendTo
}
