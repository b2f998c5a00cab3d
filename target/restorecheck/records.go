package restorecheck

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.BucketID with:uint64
//msgp:replace ais.Slot with:uint16
//msgp:replace ais.Stamp with:[16]byte
//msgp:replace ais.VersionID with:[16]byte
//msgp:replace ais.WriteID with:[16]byte
//msgp:tuple slotKey

// slotKey names the records of a slot that have one copy count.
type slotKey struct {
	Slot   ais.Slot
	Copies uint8
}

type page struct {
	Usable    bool      `msg:"usable"` // false if the peer's own replica may be outdated or incomplete
	Watermark ais.Stamp `msg:"watermark"`
	Records   []record  `msg:"records"` // oldest first
	More      bool      `msg:"more"`    // only on the last page of a reply
}

// record is the head of a record.
type record struct {
	Key     recordKey `msg:"key"`
	Stamp   ais.Stamp `msg:"stamp"`
	Deleted bool      `msg:"deleted"` // a tombstone, or a closed upload
}

// recordKey is equal for two records if the newer one replaces the older.
type recordKey struct {
	Bucket  ais.BucketID  `msg:"bucket"`
	Name    string        `msg:"name"`
	Version ais.VersionID `msg:"version"`
	Upload  ais.WriteID   `msg:"upload"`
	Part    uint32        `msg:"part"`
}
