package peers

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.Slot with:uint16

type replacesRequest struct {
	Map    ais.MapVersion `msg:"map"`
	Copies uint8          `msg:"copies"`
	Slots  []byte         `msg:"slots"` // ais.SlotSet.AppendTo
}

type replacesReply struct {
	Slots []replacedSlot `msg:"slots"`
}

// replacedSlot is what a former replica needs of a replica.SlotWord.
type replacedSlot struct {
	Slot ais.Slot       `msg:"slot"`
	Map  ais.MapVersion `msg:"map"`
	Home bool           `msg:"home"`
}
