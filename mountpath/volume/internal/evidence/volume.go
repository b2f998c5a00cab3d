package evidence

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/internal/facts"
)

// Volume is what is known about one volume.
type Volume struct {
	ID     ais.VolumeID
	File   *File // nil if it is not in the directory
	Row    *Row  // nil if the index has none
	Limit  int64 // of its limit record
	List   facts.VolumeList
	Gone   bool // there is a notice of its removal
	Tick   Tick
	Damage *Damage // a finding of this recovery or an earlier one
}

// File is what the volume's file shows.
type File struct {
	Size          int64
	HeaderDamaged bool
	NoFooter      bool // it was looked for, and is not there
	Gaps          []Gap
}

// Gap is a range in which a scan has found no valid record.
type Gap struct {
	From, To   int64
	DurableTo  int64 // the highest of the records behind it
	Unreadable bool  // it has a bad sector
}

// Row is what the index says.
type Row struct {
	Unlinking bool  // the volume was emptied, and its file may be gone
	Records   int64 // that the index points at
	IndexedTo int64 // the end of the last record that the index covers
	// ToldTo is how far the index covered the volume when the store opened, if nothing was appended behind that.
	ToldTo int64
	// KeepsItsEnd says that the volume has no footer, no known damage, and no reason to become shorter.
	KeepsItsEnd bool
	Untorn      int64 // where the first torn write begins, or else the end of the last record
}

// Tick is how far the volume was durable at an earlier moment.
type Tick struct {
	Unsealed bool         // the tick names the volume, as one without a footer
	Bytes    int64        // the durable part of such a volume
	Untorn   bool         // no write in that part was torn
	SealedTo ais.VolumeID // each volume up to this one that the tick does not name was sealed
	LSN      ais.LSN      // below that of each later record
}

// Damage is a damaged range of the volume.
type Damage struct {
	From       int64
	Unrecorded bool // the file "unrecorded" has it
	LossRecord bool // the volume has a loss record
}
