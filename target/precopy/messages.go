package precopy

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.MountpathID with:uint64
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.Slot with:uint16
//msgp:replace ais.Stamp with:[16]byte
//msgp:replace ais.VolumeID with:uint64
//msgp:replace ais.WriteID with:[16]byte
//msgp:tuple Log Holding position extentID itemHead

// Log names the records of a slot that have one copy count.
type Log struct {
	Slot   ais.Slot
	Copies uint8
}

// Locate asks a node which of its disks have some logs.
type Locate struct {
	Map  ais.MapVersion `msg:"map"`
	Logs []Log          `msg:"logs"`
}

// Located is the reply to Locate. It omits the logs that the node cannot offer.
type Located struct {
	Disks []SourceDisk `msg:"disks"`
}

// SourceDisk is a disk with the results of volume.Walker.Estimate.
type SourceDisk struct {
	ID        ais.MountpathID `msg:"id"`
	Seeks     int64           `msg:"seeks"`
	ItemBytes int64           `msg:"item_bytes"`
	Holdings  []Holding       `msg:"holdings"`
}

// Holding is what a disk has of a log.
type Holding struct {
	Log    Log
	Items  int64
	InSync bool
}

// Read asks for a Page: of extents if it names any, and otherwise of the next items of a walk.
type Read struct {
	Map     ais.MapVersion  `msg:"map"`
	Disk    ais.MountpathID `msg:"disk"`
	Bytes   int             `msg:"bytes"`
	Extents []extentID      `msg:"extents"`
	Slots   [][]byte        `msg:"slots"` // an encoded ais.SlotSet for each copy count, from 1
	From    position        `msg:"from"`
	Until   position        `msg:"until"`
	Before  ais.Stamp       `msg:"before"`
}

type position struct {
	Volume ais.VolumeID
	Offset int64
}

type extentID struct {
	Write    ais.WriteID
	Sequence uint32
}

// pageHead begins an encoded Page. The extents and the records of the items follow, each as one binary value.
type pageHead struct {
	Extents uint16     `msg:"extents"`
	Items   []itemHead `msg:"items"`
	Next    position   `msg:"next"`
	Ahead   int        `msg:"ahead"`
}

type itemHead struct {
	Log     Log
	Object  bool
	Size    int64
	Records uint8
}

type savedProgress struct {
	Tag     uint64        `msg:"tag"`
	Cursors []savedCursor `msg:"cursors"`
}

type savedCursor struct {
	Node ais.NodeID      `msg:"node"`
	Disk ais.MountpathID `msg:"disk"`
	At   position        `msg:"at"`
	Logs []Log           `msg:"logs"`
}
