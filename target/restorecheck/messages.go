package restorecheck

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.ControlIndex with:uint64
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.Slot with:uint16
//msgp:replace ais.Stamp with:[16]byte
//msgp:tuple evidence

// status is the reply to statusCall.
type status struct {
	Opening   bool   `msg:"opening"`   // the target cannot answer the other calls yet
	Unchecked bool   `msg:"unchecked"` // it has yet to compare its own disks with the caller, or to record its doubts
	Ticks     []tick `msg:"ticks"`     // the newest that the caller has sent
}

// tickList is the request of ticksCall: the newest durable tick of each of the caller's mountpaths.
type tickList struct {
	Ticks []tick `msg:"ticks"`
}

// summaryRequest asks for the caller's confirmations in requestSlots slots.
type summaryRequest struct {
	From ais.Slot `msg:"from"`
}

type summary struct {
	Index ais.ControlIndex `msg:"index"`
	Slots []evidence       `msg:"slots"`
}

// evidence is a confirmation with the current digest of the peer's replica.
type evidence struct {
	Confirmed confirmation
	Digest    [2]uint64
}

type recordsRequest struct {
	Ranges []logRange `msg:"ranges"`
}

// logRange selects the records of a slot after a version stamp.
type logRange struct {
	Key   slotKey   `msg:"key"`
	After ais.Stamp `msg:"after"`
}

// recordsReply has a page for each of the first ranges, and at least one.
type recordsReply struct {
	Index   ais.ControlIndex `msg:"index"`
	Settled ais.MapVersion   `msg:"settled"`
	Pages   []page           `msg:"pages"`
}
