package restorecheck

import (
	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.ControlIndex with:uint64
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.Slot with:uint16
//msgp:replace replica.Moment with:uint64
//msgp:tuple Doubt question

// lastRequest asks for the records that the caller may have lost of the replica sets that it claims.
type lastRequest struct {
	Map       ais.MapVersion `msg:"map"`
	Questions []question     `msg:"questions"`
}

// question describes the caller's replica of a slot.
type question struct {
	At         position
	Digest     [2]uint64 // of its records now; zero if unknown
	Lagging    bool      // it has records above its watermark, all on one disk, and is not in sync
	Backfilled bool      // it also claims a replica set that the callee was in without it
}

type lastReply struct {
	Index    ais.ControlIndex `msg:"index"`
	Answered int              `msg:"answered"` // the first questions, at least one
	Tails    []tail           `msg:"tails"`
}

// tail has records of the replica sets that the callee is a witness of.
type tail struct {
	Key     slotKey  `msg:"key"`
	InSync  bool     `msg:"in_sync"` // by the callee's map, which may be older than the caller's
	Current bool     `msg:"current"` // that map is not older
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
