package restore

import (
	"github.com/ais/ais"
	"github.com/ais/ais/replica"
)

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.ControlIndex with:uint64
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.Slot with:uint16
//msgp:replace replica.Moment with:uint64
//msgp:tuple Doubt

// tailsRequest asks for the records after the caller's positions, in slots where the callee is not in sync.
type tailsRequest struct {
	Map       ais.MapVersion `msg:"map"`
	Positions []position     `msg:"positions"`
	// Digests, one for each position, ask instead for the records of the replica sets that the caller was not in.
	Digests [][2]uint64 `msg:"digests"`
}

type tailsReply struct {
	Index    ais.ControlIndex `msg:"index"`
	Answered int              `msg:"answered"` // the first positions, at least one
	Tails    []tail           `msg:"tails"`
}

// tail has records of the replica sets that the callee is a witness of.
type tail struct {
	Key     slotKey  `msg:"key"`
	InSync  bool     `msg:"in_sync"` // by a map that is older than the caller's
	Records []record `msg:"records"`
}

// Doubt says that a target lacks a record of a slot, which may have been acknowledged under a map.
type Doubt struct {
	Slot   ais.Slot
	Copies int
	Map    replica.Moment
}

// doubtList is the request of doubtsCall.
type doubtList struct {
	Doubts []Doubt `msg:"doubts"`
}
