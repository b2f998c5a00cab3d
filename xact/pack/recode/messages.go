package recode

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported

//msgp:tuple record shrinkage

// setList names coded sets.
type setList struct {
	Sets []uint64 `msg:"sets"`
}

// usage is a target's answer to a survey.
type usage struct {
	Sets []setUsage `msg:"sets"` // those that it refers to
	// Unsure says that one of its disks cannot be asked, so no set can be freed.
	Unsure bool `msg:"unsure,omitempty"`
}

// setUsage is the sum over a target's stores.
type setUsage struct {
	Set    uint64 `msg:"set"`
	Bucket uint64 `msg:"bucket"`
	Live   int64  `msg:"live"`
	Dead   int64  `msg:"dead"`
	Busy   bool   `msg:"busy,omitempty"` // rows are still being pointed into the set
}

// shardRange asks for the live records that begin in [From, To).
type shardRange struct {
	Shard uint64 `msg:"shard"`
	From  int64  `msg:"from"`
	To    int64  `msg:"to"`
}

type recordList struct {
	Records []record `msg:"records"`
}

type record struct {
	Off     int64
	Size    int64
	HeadLen int32
	Slot    uint16
}

// references are the new locations of records, in wire form.
type references struct {
	Records [][]byte `msg:"records"`
}

// departure asks a target to release the shards of sets in which it has nothing live.
type departure struct {
	Sets []uint64 `msg:"sets"`
	Copy bool     `msg:"copy,omitempty"` // release the others too, by copying their records into volumes
	// Gains says that those copies take less than the sets, so they may use the reserve.
	Gains bool `msg:"gains,omitempty"`
}

// position is a point in the journal of a target. The zero value is before all journals.
type position struct {
	Life  uint64 `msg:"life"`  // names the journal: a restart begins another
	Count uint64 `msg:"count"` // of the entries before the point
}

// changes are the entries of a journal since a position.
type changes struct {
	Sets []shrinkage `msg:"sets"`
	End  position    `msg:"end"`
}

// shrinkage says that the stores of a target have lost live bytes in a set. The set 0 stands for others that are not known.
type shrinkage struct {
	Set   uint64
	Bytes int64
}
