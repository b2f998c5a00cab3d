package replica

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume/format"
)

// Record is one record of a volume on its way: its head, key, metadata, payload and block table, as they lie on
// disk at offset 0 of volume 0. Hashes are those of the writer, so damage on the way shows.
type Record []byte

// Write brings records to a copy, from the home of the slot. The copy has them durably before it answers.
type Write struct {
	Slot   ais.Slot
	Copies uint8          // of the bucket
	Epoch  ais.MapVersion // of the slot for that count, by the sender's map
	// Incarnation of the sender: what an older one than the map's has sent is refused.
	Incarnation ais.Epoch
	// Stable: all entries of (Slot, Copies) stamped up to it are on the whole group. A whole copy stores it.
	Stable ais.Stamp
	// HandedOn: the sender was the home when it stamped the records, and is so no more. A home that serves
	// already refuses them.
	HandedOn bool
	Records  []Record // applied in this order, all or none
}

// EpochOwed as the Epoch of an Extent says that its record is stamped already, so that it may use the receiver's space
// reserve. Receivers use the field for nothing else.
const EpochOwed = ^ais.MapVersion(0)

// Extent brings one extent of a write whose record will follow. One that is Last and has no Record is answered with
// kind Exhausted if the receiver has no room for new writes.
type Extent struct {
	Slot   ais.Slot
	Copies uint8
	Epoch  ais.MapVersion
	Write  ais.WriteID
	Last   bool   // no more of this write follow: make all of it durable
	Drop   bool   // the write is given up; no Record
	Record Record // of type EXTENT

	// The buffers are optional, begin with Record, and are not part of the message. Whoever is called with the Extent may
	// hold them beyond that call, instead of copying Record.
	Lent  *bufpool.Shared // the sender's, to be read only
	Given *bufpool.Shared // the receiver's, for one store to change and write

	// Record[PlainFrom:PlainTo] is payload that may travel outside TLS. That is not part of the message either.
	PlainFrom, PlainTo int
}

// LentFrom is the offset from which on a lent record stays unchanged. The lender still places the head before it.
const LentFrom = 4 << 10

// Stable tells a copy how far slots are on their whole groups.
type Stable struct{ Slots []SlotStamp }

// SlotStamp is a stamp of one slot for one count of copies.
type SlotStamp struct {
	Slot   ais.Slot
	Copies uint8
	Epoch  ais.MapVersion
	Stamp  ais.Stamp
}

// Seal asks whether a target has applied a map, and ended all that it did under older ones.
type Seal struct{ Map ais.MapVersion }

// Sealed answers Seal.
type Sealed struct{ Map ais.MapVersion }

// Look asks a copy for all that it holds of a name, or for one page of that.
type Look struct {
	Map    ais.MapVersion // the asker's: the copy answers once it has applied that
	Slot   ais.Slot
	Copies uint8
	Bucket ais.BucketID
	Name   string
	// Limit, unless it is 0, asks for a page: the null version, and so many rows of the other version ids from From down.
	// A zero From is above all. Uploads come only if they are asked for, or if the page has all versions.
	Limit   int
	From    ais.Stamp
	Uploads bool
}

// Word is for which groups of the asker's chain a copy may speak, and how far its slot was stable.
type Word struct {
	// Map and Cut are those of the copy's map; the asker counts its word only if they are its own.
	Map, Cut ais.MapVersion
	// Groups has one entry for each group of Standing.Chain under that map, in order: whether the copy is
	// a witness of it.
	Groups []bool
	Whole  bool // the copy is whole under Map
	Home   bool // the copy is the home's
	Stable ais.Stamp
	// Pending are the stamps of writes under way at the home: it may have more than it lists.
	Pending []ais.Stamp
}

// Held answers Look.
type Held struct {
	Word  Word
	Items []format.Item
	Rest  ais.Stamp // the highest version id below the page; zero if there is none
	Above ais.Stamp // when the oldest version or delete marker above the page was created; zero if there is none
}

// Scan asks for a page of what a copy holds of a slot, in order of Modified.
type Scan struct {
	Map    ais.MapVersion
	Slot   ais.Slot
	Copies uint8
	After  ais.Stamp // entries stamped later
	Limit  int       // items; at most ScanMax
	Bytes  int       // of records that come with the first items; 0: none
}

// ScanMax bounds the items of a page.
const ScanMax = 4096

// Scanned answers Scan.
type Scanned struct {
	Word  Word
	Items []format.Item
	More  bool
	// Records are those of the first items, as Fetch would give them: as many as were asked for, and have room.
	Records [][]Record
}

// Fetch asks for the records of items, with what of their payload lies in them.
type Fetch struct {
	Slot  ais.Slot
	Items []format.Item // as Scan or Look gave them
	Bytes int           // stop after so many bytes of records, at least one is given; 0 asks for the head of one item, without payload
	// References: of what is packed the place will do, for whoever stores it.
	References bool
}

// Fetched answers Fetch: for each item asked, in order, its records; those not answered for want of room are
// missing at the end. An item that is not there any more (something newer took its place) has none.
type Fetched struct{ Records [][]Record }

// FetchExtent asks for one extent of a write.
type FetchExtent struct {
	Slot       ais.Slot
	Write      ais.WriteID
	Sequence   uint32
	References bool // as in Fetch
}

// FetchedExtent answers FetchExtent. The asker's kind of error for one that is not there is NotFound.
type FetchedExtent struct{ Record Record }

// Packed tells a copy that records lie in coded sets, too: references to them. What it holds at just that stamp it may
// repoint. It is question and answer, too: a copy that has missed that asks by references to where its records lie, and is told
// where they lie at the home, if that is a coded set.
type Packed struct{ References []Record }

// Repointed answers Packed, once that is durable. What was not held is no error.
type Repointed struct{}

// States asks how slots stand at a copy.
type States struct {
	Map   ais.MapVersion
	Slots *ais.SlotSet
}

// SlotState is how one slot stands, for one count of copies of which it holds anything.
type SlotState struct {
	Slot   ais.Slot
	Copies uint8
	Sum    [2]uint64 // the slot's digest
	Count  uint64
	Stable ais.Stamp
	Newest ais.Stamp // of what it holds
}

// Stated answers States: of each slot asked one SlotState per count of copies of which the target holds
// anything. Lacking are those of the slots of which the copy is not whole for every count that it is to hold.
type Stated struct {
	Map     ais.MapVersion
	States  []SlotState
	Lacking *ais.SlotSet
}

// Words asks a copy for its words on many slots, for one count of copies.
type Words struct {
	Map    ais.MapVersion
	Copies uint8
	Slots  *ais.SlotSet
}

// Worded answers Words, slot by slot in their order. Slots that were changing are left out. Empty are those of which the
// copy held nothing for that count of copies while its word was good: no tombstone, no upload.
type Worded struct {
	Words []SlotWord
	Empty *ais.SlotSet
}

// ListRaw asks for all that a copy holds of a bucket in name order, tombstones too, of some slots.
type ListRaw struct {
	Map      ais.MapVersion
	Slots    *ais.SlotSet // only names in these
	Bucket   ais.BucketID
	Prefix   string
	After    string         // names behind it
	Versions bool           // noncurrent versions and markers, too
	Uploads  bool           // open uploads instead of entries
	Limit    int            // names
	Tags     *ais.TagFilter // only the names of which a version may match, without their rows
}

// RawEntry is one row of a ListRaw.
type RawEntry struct {
	Item  format.Item
	Entry ais.ListEntry // of entries and markers; Name, Version as in Item
	// Upload is set of items of kind upload.
	Upload *ais.Upload
}

// RawList answers ListRaw. If More is set nothing is said of names behind the last one.
type RawList struct {
	Map     ais.MapVersion
	Entries []RawEntry // by name; of one name newest first
	More    bool
	Next    string // if More: the last name looked at, whether it is there or not
	// Whole are those of the slots asked for which the copy is a witness of every group of its chain; Words has
	// one for each other slot of which it is a witness of some.
	Whole *ais.SlotSet
	Words []SlotWord
}

// SlotWord is a copy's word on one slot.
type SlotWord struct {
	Slot ais.Slot
	Word Word
}

// ListHomed asks a target for one page of the names in the slots that it is the home of.
type ListHomed struct {
	Map     ais.MapVersion // the page is of exactly this one
	Request ais.ListRequest
	Uploads *ais.UploadListRequest // set: open uploads instead
}
