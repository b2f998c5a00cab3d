package restorecheck

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// Disks is how this package sees a target. All methods but Doubt work before the target runs.
type Disks struct {
	Self  ais.NodeID
	Slots []ais.Slot
	Placement
	Storage
	Claims
}

// Placement says what the target should hold.
type Placement interface {
	Map() *cmap.Map
	// Counts returns the copy counts in use.
	Counts() []int
	// Kept reports whether only a newer record removes a bucket's record of a map. That is not so once the bucket is
	// being deleted, or has changed its copy count.
	Kept(bucket ais.BucketID, stamped ais.MapVersion) bool
}

// Storage is what the target holds.
type Storage interface {
	// Epoch returns the incarnation under which the mountpaths are written.
	Epoch() ais.Epoch
	Mountpaths() []Mountpath
	// Stores returns the stores that together back the claim to a slot. The first one serves it, and is the only one
	// if it is in sync.
	Stores(slot ais.Slot, copies int) ([]Store, error)
	// Flush brings the commit watermarks in the stores up to date with the writes that the target has acknowledged.
	Flush()
}

// Claims is what the target says that it holds. A restore makes the claims untrue, and a finding withdraws them.
type Claims interface {
	// Word returns what the target claims of a slot.
	Word(slot ais.Slot, copies int) replica.Word
	// Intact reports that the target has neither lost a disk nor dropped a slot since the settled map.
	Intact(slot ais.Slot, copies int) bool
	// Rewound returns the disks whose claims end before the placement history begins. The target had extended them
	// before it allowed the history to be trimmed.
	Rewound() []ais.MountpathID
	// Outdate declares that some disks, or all if none is named, may lack writes made under maps up to a version.
	Outdate(ctx context.Context, upTo ais.MapVersion, only ...ais.MountpathID) error
	// Doubt withdraws the claims to some maps, which the backfill then fetches. It waits until the target runs.
	Doubt(context.Context, []Doubt) error
}

// Mountpath is a disk in service.
type Mountpath struct {
	ID    ais.MountpathID
	FS    disk.FS
	Dir   string // where ais keeps its files
	Store Store  // nil for WentBack, which precedes its opening
}

// Store is the part of volume.Store that a check reads.
type Store interface {
	Stats() volume.Stats
	Ends() volume.Ends
	FallsShort(before volume.Ends) bool
	HeldSlots() []volume.HeldSlot
	SlotDigest(slot ais.Slot, copies uint8) volume.Digest
	Newest(slot ais.Slot, copies uint8) (ais.Stamp, error)
	Log(slot ais.Slot, copies uint8, after ais.Stamp, limit int) ([]volume.Item, bool, error)
	ItemsLike(volume.Item) ([]volume.Item, error)
	Incomplete(of func(ais.BucketID) bool) bool
}
