package restorecheck

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.Stamp with:[16]byte
//msgp:tuple confirmation position

// confirmation says that a node was in the slot's replica set from the map of Stamp until Map, and that all records
// up to Stamp were committed by then.
type confirmation struct {
	Key   slotKey
	Stamp ais.Stamp
	Map   ais.MapVersion // of the generation in Stamp
	Exact bool           // Stamp is that of a record; otherwise it is a commit watermark. No check reads it
}

// position is how far a target's replica had got when the target started.
type position struct {
	Key       slotKey
	Watermark ais.Stamp
	Frontier  ais.Stamp // the later of Watermark and the newest record
}

// ledgerFile is the content of the file "confirmed".
type ledgerFile struct {
	Peers []peerConfirmations `msg:"peers"`
}

type peerConfirmations struct {
	Node  ais.NodeID     `msg:"node"`
	Slots []confirmation `msg:"slots"`
}

// uncheckedFile is the content of the file "unchecked".
type uncheckedFile struct {
	Starts []start `msg:"starts"`
}

// start is one start of this target, and the peers with which it has not been compared.
type start struct {
	Peers       []ais.NodeID `msg:"peers"`
	Positions   []position   `msg:"positions"` // sorted by key; those that are zero are omitted
	Ticks       []tick       `msg:"ticks"`
	Incarnation uint32       `msg:"incarnation"` // only the ticks of earlier ones are evidence
}
