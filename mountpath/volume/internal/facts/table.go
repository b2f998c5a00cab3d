package facts

import (
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Table is what the system records of one store say. It is safe for concurrent use.
type Table struct {
	slotOf func(ais.BucketID, string) ais.Slot

	mu      sync.RWMutex  // a leaf; it guards all that follows
	floors  bySlot        // of all buckets
	narrow  []narrowFloor // of some buckets
	names   map[bucketName][]nameFloor
	marks   bySlot
	ledger  bySlot
	purges  bySlot
	losses  map[ais.VolumeID]*Loss
	pending []*Loss // found, and in no system record yet
	list    VolumeList
	settled ais.MapVersion
	made    ais.MapVersion // when the store was made
	madeLSN ais.LSN        // of the record that says so
	hasMade bool           // there is such a record

	lossAtOpen ais.LSN // of the last loss that was known when the store had opened
}

// Record identifies a system record.
type Record struct {
	Kind format.SystemKind
	LSN  ais.LSN
}

// VolumeList is the newest list of volumes. A newer notice of a removal overrides it.
type VolumeList struct {
	Volumes []ais.VolumeID // in order of id; read-only
	LSN     ais.LSN
}

// New returns an empty table. now is the map version at which the store counts as made, unless a record says otherwise.
// slotOf must be a pure function.
func New(now ais.MapVersion, slotOf func(ais.BucketID, string) ais.Slot) *Table {
	return &Table{slotOf: slotOf, names: make(map[bucketName][]nameFloor), losses: make(map[ais.VolumeID]*Loss), made: now}
}

// Apply takes a durable system record into the table, which keeps y's sets and lists. It returns the records that say nothing
// any more, and whether this one says anything. It does not report those that it replaces by subject: a list of volumes, the
// loss of one volume, settled and made.
func (t *Table) Apply(y *format.System, record ais.LSN) (gone []Record, keep bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	keep = true
	switch y.Kind {
	case format.SystemFloor:
		slots := &ais.SlotSet{}
		slots.Add(y.Slot)
		gone, keep = t.learnFloor(&format.System{Kind: y.Kind, All: y.All, Buckets: y.Buckets, LSN: y.LSN, Slots: slots}, record)
	case format.SystemFloors:
		gone, keep = t.learnFloor(y, record)
	case format.SystemPurge:
		gone, keep = t.learnPurges([]format.Purge{{From: y.From, To: y.To, UpTo: y.UpTo}}, record)
	case format.SystemPurges:
		gone, keep = t.learnPurges(y.Purges, record)
	case format.SystemMarks:
		gone, keep = t.learnMarks(y, record)
	case format.SystemClaims:
		gone, keep = t.learnClaims(y, record)
	case format.SystemLoss:
		gone = t.learnLoss(&Loss{Volume: y.Volume, LSN: y.LSN, Version: y.Version, Slots: y.Slots})
	case format.SystemNameFloor:
		keep = t.learnNameFloor(y, record, &gone)
	case format.SystemSettled:
		t.settled = max(t.settled, y.Version)
	case format.SystemMade:
		if record >= t.madeLSN {
			t.made = y.Version
			t.madeLSN = record
			t.hasMade = true
		}
	case format.SystemVolumeList:
		if record >= t.list.LSN {
			t.list = VolumeList{Volumes: slices.Sorted(slices.Values(y.Volumes)), LSN: record}
		}
	}
	return gone, keep
}

// List returns the newest list of volumes.
func (t *Table) List() VolumeList {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.list
}

// Settled returns the newest map of which all slots were given up that it assigns elsewhere, or 0.
func (t *Table) Settled() ais.MapVersion {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.settled
}

// UnwrittenMade returns the record of when the store was made, or nil if there is one already.
func (t *Table) UnwrittenMade() *format.System {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if t.hasMade {
		return nil
	}
	return &format.System{Kind: format.SystemMade, Version: t.made}
}

// appendRecords appends each record under every kind that it may have: old volumes have kinds of their own for a fact about
// one slot or range.
func appendRecords(gone []Record, records []ais.LSN, kinds ...format.SystemKind) []Record {
	for _, lsn := range records {
		for _, k := range kinds {
			gone = append(gone, Record{Kind: k, LSN: lsn})
		}
	}
	return gone
}

// without is a list of records but for one.
func without(l []ais.LSN, record ais.LSN) []ais.LSN {
	return slices.DeleteFunc(l, func(x ais.LSN) bool { return x == record })
}
