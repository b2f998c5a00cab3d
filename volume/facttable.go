package volume

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/volume/format"
)

// systemState is what the system records of a mountpath say, kept in memory and in the index. The
// committer writes it; systemMu guards it for readers.
type systemState struct {
	floors  facts         // of all buckets
	narrow  []narrowFloor // of some buckets
	names   map[latchKey][]nameFloor
	marks   facts
	ledger  facts
	purges  facts
	losses  map[ais.VolumeID]*loss
	pending []*loss        // found, and in no system record yet
	listed  []ais.VolumeID // as the newest list has them, in order of id; a newer notice overrides it
	listLSN ais.LSN        // of that list
	settled ais.MapVersion
	made    ais.MapVersion // when the store was made
	hasMade bool           // a record says so

	lossAtOpen ais.LSN // of the last loss that was known when the store had opened
}

func newSystemState(made ais.MapVersion) systemState {
	return systemState{names: make(map[latchKey][]nameFloor), losses: make(map[ais.VolumeID]*loss), made: made}
}

// learn takes a system record into memory. It returns the keys of records that say nothing any more, and
// whether this one says anything.
func (s *Store) learn(y *format.System, record ais.LSN) (gone [][]byte, keep bool) {
	s.systemMu.Lock()
	defer s.systemMu.Unlock()
	t := &s.system
	keep = true
	switch y.Kind {
	case format.SystemFloor:
		slots := &ais.SlotSet{}
		slots.Add(y.Slot)
		gone, keep = t.learnFloor(s, &format.System{Kind: y.Kind, All: y.All, Buckets: y.Buckets, LSN: y.LSN, Slots: slots}, record)
	case format.SystemFloors:
		gone, keep = t.learnFloor(s, y, record)
	case format.SystemPurge:
		gone, keep = t.learnPurges([]format.Purge{{From: y.From, To: y.To, UpTo: y.UpTo}}, record)
	case format.SystemPurges:
		gone, keep = t.learnPurges(y.Purges, record)
	case format.SystemMarks:
		gone, keep = t.learnMarks(y, record)
	case format.SystemClaims:
		gone, keep = t.learnClaims(y, record)
	case format.SystemLoss:
		gone = t.learnLoss(&loss{volume: y.Volume, lsn: y.LSN, version: y.Version, slots: y.Slots})
	case format.SystemNameFloor:
		keep = t.learnNameFloor(s, y, record, &gone)
	case format.SystemSettled:
		t.settled = max(t.settled, y.Version)
	case format.SystemMade:
		t.made, t.hasMade = y.Version, true
	case format.SystemVolumeList:
		t.listed = slices.Sorted(slices.Values(y.Volumes))
		t.listLSN = record
	}
	return gone, keep
}

// factKeys gives the keys of records of facts, that of a fact of either kind: old volumes have kinds of their
// own for a fact about one slot or range.
func factKeys(gone [][]byte, records []ais.LSN, kinds ...format.SystemKind) [][]byte {
	for _, lsn := range records {
		for _, k := range kinds {
			gone = append(gone, systemKey(nil, &format.System{Kind: k}, lsn))
		}
	}
	return gone
}

// without is a list of records but for one.
func without(l []ais.LSN, record ais.LSN) []ais.LSN {
	return slices.DeleteFunc(l, func(x ais.LSN) bool { return x == record })
}
