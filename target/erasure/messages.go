package erasure

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.SetID with:uint64
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.MapVersion with:uint64

// disksQuestion asks a target where it has shards of some sets, and how much room its disks have for a purpose.
type disksQuestion struct {
	Sets    []ais.SetID `msg:"sets"`
	Purpose uint8       `msg:"purpose"`
}

type disksAnswer struct {
	Disks   []diskState `msg:"disks"`
	Damaged []uint32    `msg:"damaged"` // for each set, the shards that the node has, but not intact
	Paused  bool        `msg:"paused"`  // a further disk is expected back
}

// diskState is one mountpath in service.
type diskState struct {
	Dir        string `msg:"dir"`
	Filesystem int    `msg:"filesystem"` // the position of the first mountpath on the same one
	Leaving    bool   `msg:"leaving"`
	Closed     bool   `msg:"closed,omitempty"` // it then reports no room
	Room       int64  `msg:"room"`             // bytes, for the purpose
	Ample      int64  `msg:"ample"`            // bytes beyond those that are left to clients
	// Sets are the positions in the question of the sets with intact shards here, ascending. Shards has their masks.
	Sets   []uint32 `msg:"sets"`
	Shards []uint32 `msg:"shards"`
}

// proofQuestion asks a target whether it has freed a set during all of some absences.
type proofQuestion struct {
	Set    ais.SetID `msg:"set"`
	Absent []absence `msg:"absent"`
}

type proofAnswer struct {
	Proved bool `msg:"proved"`
}

// absence is one period in which a target serves nothing.
type absence struct {
	Node  ais.NodeID     `msg:"node"`
	Since ais.MapVersion `msg:"since"` // cmap.Node.Since
}
