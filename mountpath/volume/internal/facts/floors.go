package facts

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// narrowFloor says that records of some buckets in some slots, below an LSN, were given up.
type narrowFloor struct {
	record, lsn ais.LSN
	slots       *ais.SlotSet
	buckets     []ais.BucketID
}

type bucketName struct {
	bucket ais.BucketID
	name   string
}

// nameFloor says that records of one name below an LSN, stamped up to upTo, are dead.
type nameFloor struct {
	record, lsn ais.LSN
	upTo        ais.Stamp
	ofVersion   bool // only those of version
	version     ais.VersionID
}

// includes reports whether n is about all the stamps and versions that another floor is about.
func (n *nameFloor) includes(other *nameFloor) bool {
	return n.upTo.Compare(other.upTo) >= 0 && (!n.ofVersion || other.ofVersion && n.version == other.version)
}

func (n *nameFloor) reaches(lsn ais.LSN, modified ais.Stamp) bool {
	return lsn < n.lsn && modified.Compare(n.upTo) <= 0
}

// learnFloor notes that slots were given up. Marks of them that are older die.
func (t *Table) learnFloor(y *format.System, record ais.LSN) (gone []Record, keep bool) {
	floorKinds := []format.SystemKind{format.SystemFloor, format.SystemFloors}
	if y.All {
		l := t.floors.take(fact{record: record, lsn: y.LSN, version: y.Version}, y.Slots.All(), nil)
		keep = t.floors.has(record)
		gone = appendRecords(gone, without(l, record), floorKinds...)
		gone = append(gone, t.voidMarks(y.Slots, y.LSN)...)
		for k, l := range t.names {
			if slot := t.slotOf(k.bucket, k.name); y.Slots.Has(slot) {
				l = slices.DeleteFunc(l, func(n nameFloor) bool {
					if n.lsn >= y.LSN {
						return false
					}
					gone = appendRecords(gone, []ais.LSN{n.record}, format.SystemNameFloor)
					return true
				})
				if t.names[k] = l; len(l) == 0 {
					delete(t.names, k)
				}
			}
		}
	} else if !slices.ContainsFunc(t.narrow, func(n narrowFloor) bool { return n.record == record }) {
		t.narrow = append(t.narrow, narrowFloor{record, y.LSN, y.Slots, y.Buckets})
	}
	var superfluous []ais.LSN
	var narrow []narrowFloor
	for i := range t.narrow {
		if n := &t.narrow[i]; t.covered(n) {
			superfluous = append(superfluous, n.record)
		} else {
			narrow = append(narrow, *n)
		}
	}
	t.narrow = narrow
	if !y.All {
		keep = !slices.Contains(superfluous, record)
	}
	return appendRecords(gone, without(superfluous, record), floorKinds...), keep
}

// covered reports whether newer floors say all that a narrow one says.
func (t *Table) covered(n *narrowFloor) bool {
	by := func(o *narrowFloor) bool {
		if o.lsn <= n.lsn {
			return false
		}
		for _, id := range n.buckets {
			if !slices.Contains(o.buckets, id) {
				return false
			}
		}
		return subset(n.slots, o.slots)
	}
	for i := range t.narrow {
		if by(&t.narrow[i]) {
			return true
		}
	}
	for slot := range n.slots.All() {
		if f := t.floors.get(slot); f == nil || f.lsn < n.lsn {
			return false
		}
	}
	return true
}

// subset reports whether all of a is in b.
func subset(a, b *ais.SlotSet) bool {
	for i := range a {
		if a[i]&^b[i] != 0 {
			return false
		}
	}
	return true
}

// learnNameFloor notes that records of a name are dead.
func (t *Table) learnNameFloor(y *format.System, record ais.LSN, gone *[]Record) (keep bool) {
	if f := t.floors.get(t.slotOf(y.Bucket, y.Name)); f != nil && f.lsn > y.LSN {
		return false
	}
	k := bucketName{y.Bucket, y.Name}
	l := t.names[k]
	floor := nameFloor{record, y.LSN, y.UpTo, y.OfVersion, y.VersionID}
	for i := range l {
		if l[i].record == record {
			return true
		}
		if l[i].lsn > y.LSN && l[i].includes(&floor) {
			return false
		}
	}
	l = slices.DeleteFunc(l, func(n nameFloor) bool {
		if n.lsn > y.LSN || !floor.includes(&n) {
			return false
		}
		*gone = appendRecords(*gone, []ais.LSN{n.record}, format.SystemNameFloor)
		return true
	})
	t.names[k] = append(l, floor)
	return true
}

// GivenUp reports whether what came with an LSN lies below a floor of its slot, or of its bucket in it.
func (t *Table) GivenUp(slot ais.Slot, bucket ais.BucketID, lsn ais.LSN) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.givenUp(slot, bucket, lsn)
}

func (t *Table) givenUp(slot ais.Slot, bucket ais.BucketID, lsn ais.LSN) bool {
	if f := t.floors.get(slot); f != nil && lsn < f.lsn {
		return true
	}
	for i := range t.narrow {
		if n := &t.narrow[i]; lsn < n.lsn && n.slots.Has(slot) && slices.Contains(n.buckets, bucket) {
			return true
		}
	}
	return false
}

// Dead reports whether an entry, upload or part lies below a floor: of its slot, of its bucket in it, or of its name.
// The floors of single versions are left to DeadVersions.
func (t *Table) Dead(slot ais.Slot, bucket ais.BucketID, name []byte, lsn ais.LSN, modified ais.Stamp) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if t.givenUp(slot, bucket, lsn) {
		return true
	}
	if len(t.names) == 0 {
		return false
	}
	for _, n := range t.names[bucketName{bucket, string(name)}] {
		if !n.ofVersion && n.reaches(lsn, modified) {
			return true
		}
	}
	return false
}

// DeadVersions returns the version ids of a name for which a record with this LSN and stamp lies below a floor of the version.
func (t *Table) DeadVersions(bucket ais.BucketID, name []byte, lsn ais.LSN, modified ais.Stamp) (versions []ais.VersionID) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if len(t.names) == 0 {
		return nil
	}
	for _, n := range t.names[bucketName{bucket, string(name)}] {
		if n.ofVersion && n.reaches(lsn, modified) {
			versions = append(versions, n.version)
		}
	}
	return versions
}

// Floor returns the LSN at which the whole slot was last given up, or 0.
func (t *Table) Floor(slot ais.Slot) ais.LSN {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if f := t.floors.get(slot); f != nil {
		return f.lsn
	}
	return 0
}
