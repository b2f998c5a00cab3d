package tally

import "github.com/ais/ais"

//go:generate ../../../.ci/tool msgp -io=false -tests=false
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.SetID with:uint64

// Question asks a node for its Totals.
type Question struct {
	Wide    bool       `msg:"wide"`    // a sketch of 48 KiB for about 1,000 incomplete sets, instead of 1.5 KiB for 25
	Without ais.NodeID `msg:"without"` // the shards that the map assigns to this node are left out; 0 is none
}

// Totals is what a node says of all its shards. Its size does not depend on their number.
type Totals struct {
	Shards int64  `msg:"shards"`
	Disks  uint64 `msg:"disks"` // a fingerprint of the node's disks and of what they are open to
	// Epoch changes whenever the node may have lost a shard. Moving or freeing one is no loss.
	Epoch uint64 `msg:"epoch"`

	// Placement is that of the map under which the node has counted. It is 0, and Groups and Sketch are empty, until it has.
	Placement uint64  `msg:"placement"`
	Groups    []Group `msg:"groups"`
	Sketch    []byte  `msg:"sketch"`

	Due    []ais.SetID `msg:"due"`    // some of the sets that the node's maintenance or its census is concerned with
	Moving int64       `msg:"moving"` // sets of which it is about to move a shard; at least 1 while it is looking for such
}

// Recounted is the state of a comparison of a node's totals with a full count.
type Recounted struct {
	Done     bool `msg:"done"` // or else the next call goes on
	Differed bool `msg:"differed"`
}

// Group is the sets that a node holds in the same way.
type Group struct {
	Class    Class       `msg:"class"`
	Sets     int64       `msg:"sets"`
	Examples []ais.SetID `msg:"examples"`
}

// Code is the numbers of data and parity shards.
type Code struct {
	Data   int `msg:"k"`
	Parity int `msg:"m"`
}

// Class is how a node holds a set. The numbers are of intact shards.
type Class struct {
	Code         Code `msg:"code"`
	Held         int  `msg:"held"`
	OnFilesystem int  `msg:"filesystem"` // on the one that has most
	OnDisk       int  `msg:"disk"`       // on the mountpath that has most
	Strays       int  `msg:"strays"`     // that the map assigns to another node
	Foreign      int  `msg:"foreign"`    // of those, to another zone
	NodeShare    int  `msg:"node"`       // the most that the map assigns to any one node
	ZoneShare    int  `msg:"zone"`       // and to any one zone
	Vacating     bool `msg:"vacating"`   // one is on a disk that it should leave, or on two
	Damaged      bool `msg:"damaged"`    // there is a damaged shard too
}
