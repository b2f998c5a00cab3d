package volume

import (
	"cmp"
	"slices"
	"sync"

	"github.com/ais/ais"
)

// A volume is idle if it is sealed and intact, and vacuum has not begun it. All others are active. A full disk has
// tens of thousands of idle volumes and a handful of active ones, so timers and probes visit only the active ones.

// Ranks 0 to 100 are those of idle volumes: the percentage that is dead or tombstones.
const (
	rankLittle = 101 // idle, with so few live bytes that it may be merged with others
	rankActive = 102
)

// volumeTable keeps the totals of a store's volumes, and sorts them by the work that they need. It is derived from
// their rows and marks, and whoever changes those calls update. It never waits for the disk.
type volumeTable struct {
	mu          sync.Mutex
	sum         volumeSum
	idle        idleSum
	byID        []*file
	byAge       []*file // the idle ones, by tableEntry.since
	byTomb      []*file // the idle ones that have tombstones, by tableEntry.newestTomb
	ranks       [rankActive + 1][]*file
	littleBytes int64        // an idle volume with fewer live bytes has rankLittle
	sealedTo    ais.VolumeID // the newest volume that was seen sealed
}

// tableEntry is a volume as the table has counted it. The table's lock guards it.
type tableEntry struct {
	listed     bool
	rank, at   int // it is ranks[rank][at]
	sum        volumeSum
	idle       idleSum
	since      int64     // of an idle volume: as in Inspection
	newestTomb ais.Stamp // of an idle volume with tombstones
}

// volumeSum is the part of Stats that comes from the rows of volumes.
type volumeSum struct {
	records, live, dead, tombs int64
	waiting                    int64 // bytes of the files that wait for copies, which are not among the dead
	quarantined, missing       int32
}

func (v *volumeSum) add(x volumeSum, sign int32) {
	v.records += int64(sign) * x.records
	v.live += int64(sign) * x.live
	v.dead += int64(sign) * x.dead
	v.tombs += int64(sign) * x.tombs
	v.waiting += int64(sign) * x.waiting
	v.quarantined += sign * x.quarantined
	v.missing += sign * x.missing
}

// idleSum is what InspectionSummary needs of idle volumes.
type idleSum struct {
	bytes                     int64
	unchecked, uncheckedInUse int32
}

func (v *idleSum) add(x idleSum, sign int32) {
	v.bytes += int64(sign) * x.bytes
	v.unchecked += sign * x.unchecked
	v.uncheckedInUse += sign * x.uncheckedInUse
}

func (t *volumeTable) add(f *file) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.byID = insertSorted(t.byID, f, byID)
	t.replace(f, t.entryOf(f))
}

func (t *volumeTable) remove(f *file) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.byID = deleteSorted(t.byID, f, byID)
	t.replace(f, tableEntry{})
}

// update counts a volume as it is now.
func (t *volumeTable) update(f *file) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if f.entry.listed {
		t.replace(f, t.entryOf(f))
	}
}

func (t *volumeTable) entryOf(f *file) tableEntry {
	unchecked := f.unchecked() // first, so that a check that ends meanwhile shows its damage
	row, dead := f.known()
	e := tableEntry{listed: true, rank: rankActive, sum: volumeSum{records: row.Count, live: row.Live, dead: dead, tombs: row.Tombs}}
	if f.waits(&row) {
		e.sum = volumeSum{waiting: row.End}
	}
	switch row.State {
	case StateQuarantined:
		e.sum.quarantined = 1
	case StateMissing:
		e.sum.missing = 1
	case StateSealed:
		t.sealedTo = max(t.sealedTo, f.id)
	}
	damaged := f.data.Damaged() || f.unreadable.Load() || f.cut.Load() || f.missing.Load()
	if damaged || !row.trustworthy() {
		return e
	}
	e.rank = int(min(100, 100*(dead+row.Tombs)/max(1, row.End-headerEnd-row.Footer)))
	if row.Live < t.littleBytes {
		e.rank = rankLittle
	}
	e.since = max(row.Checked, row.LastUnix)
	e.idle.bytes = row.End
	if row.Tombs > 0 {
		e.newestTomb = row.NewestTomb
	}
	if unchecked {
		e.idle.unchecked = 1
		e.idle.uncheckedInUse = int32(min(1, row.Count))
	}
	return e
}

func (e *tableEntry) isIdle() bool { return e.listed && e.rank != rankActive }

// replace takes a volume's entry out of the sums and lists, and puts another in.
func (t *volumeTable) replace(f *file, next tableEntry) {
	old := f.entry
	t.sum.add(old.sum, -1)
	t.sum.add(next.sum, +1)
	t.idle.add(old.idle, -1)
	t.idle.add(next.idle, +1)

	aged := old.isIdle() != next.isIdle() || old.since != next.since
	buried := old.newestTomb != next.newestTomb
	ranked := old.listed != next.listed || old.rank != next.rank
	if aged && old.isIdle() {
		t.byAge = deleteSorted(t.byAge, f, byAge)
	}
	if buried && !old.newestTomb.IsZero() {
		t.byTomb = deleteSorted(t.byTomb, f, byNewestTomb)
	}
	if ranked && old.listed {
		peers := t.ranks[old.rank]
		last := len(peers) - 1
		peers[old.at] = peers[last]
		peers[old.at].entry.at = old.at
		t.ranks[old.rank] = slices.Delete(peers, last, last+1)
	}

	next.at = old.at
	f.entry = next
	if aged && next.isIdle() {
		t.byAge = insertSorted(t.byAge, f, byAge)
	}
	if buried && !next.newestTomb.IsZero() {
		t.byTomb = insertSorted(t.byTomb, f, byNewestTomb)
	}
	if ranked && next.listed {
		f.entry.at = len(t.ranks[next.rank])
		t.ranks[next.rank] = append(t.ranks[next.rank], f)
	}
}

func byAge(a, b *file) int { return cmp.Or(cmp.Compare(a.entry.since, b.entry.since), byID(a, b)) }

func byNewestTomb(a, b *file) int {
	return cmp.Or(a.entry.newestTomb.Compare(b.entry.newestTomb), byID(a, b))
}

func insertSorted(files []*file, f *file, order func(a, b *file) int) []*file {
	i, _ := slices.BinarySearchFunc(files, f, order)
	return slices.Insert(files, i, f)
}

func deleteSorted(files []*file, f *file, order func(a, b *file) int) []*file {
	i, _ := slices.BinarySearchFunc(files, f, order)
	return slices.Delete(files, i, i+1)
}

// all returns every volume, in order of id.
func (t *volumeTable) all() []*file {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.byID)
}

// oldest returns the least id of a volume, or firstShard if there is none.
func (t *volumeTable) oldest() ais.VolumeID {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.byID) == 0 {
		return firstShard
	}
	return t.byID[0].id
}

// active returns the active volumes, in order of id.
func (t *volumeTable) active() []*file {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.SortedFunc(slices.Values(t.ranks[rankActive]), byID)
}

// findActive returns an active volume that matches, or nil. match must not wait.
func (t *volumeTable) findActive(match func(*file) bool) *file {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.IndexFunc(t.ranks[rankActive], match)
	if i < 0 {
		return nil
	}
	return t.ranks[rankActive][i]
}

// totals returns the number of volumes and their sums.
func (t *volumeTable) totals() (int, volumeSum) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.byID), t.sum
}

// fileBytes returns the space that the volumes take, with what is reserved behind the open ones.
func (t *volumeTable) fileBytes() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	bytes := t.idle.bytes
	for _, f := range t.ranks[rankActive] {
		row, _ := f.known()
		switch row.State {
		case StateMissing:
		case StateOpen:
			bytes += max(row.End, f.data.Reserved())
		default:
			bytes += row.End
		}
	}
	return bytes
}

// candidates returns, in order of id, the volumes to which some rules may apply, and the dead bytes of all others.
func (t *volumeTable) candidates(r *vacuumRules) (files []*file, otherDead int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.littleBytes != r.volume/2 { // volume.size has changed
		t.littleBytes = r.volume / 2
		t.updateAll()
	}
	files = slices.Concat(t.ranks[min(100, int(100*r.garbage)):]...)
	otherDead = t.sum.dead
	for _, f := range files {
		otherDead -= f.entry.sum.dead
	}
	slices.SortFunc(files, byID)
	return files, otherDead
}

func (t *volumeTable) updateAll() {
	for _, f := range t.byID {
		t.replace(f, t.entryOf(f))
	}
}

// tombsAfter returns the bytes of the tombstones in those volumes that have had one after a stamp.
func (t *volumeTable) tombsAfter(purged ais.Stamp) (bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, f := range t.ranks[rankActive] {
		row, _ := f.known()
		if purged.Less(row.NewestTomb) {
			bytes += row.Tombs
		}
	}
	for _, f := range slices.Backward(t.byTomb) {
		if !purged.Less(f.entry.newestTomb) {
			break
		}
		bytes += f.entry.sum.tombs
	}
	return bytes
}

// recount replaces the sums by those of all rows, and returns both. No row may change meanwhile.
func (t *volumeTable) recount() (kept, counted volumeSum) {
	t.mu.Lock()
	defer t.mu.Unlock()
	kept = t.sum
	t.updateAll()
	t.sum = volumeSum{}
	for _, f := range t.byID {
		t.sum.add(f.entry.sum, +1)
	}
	return kept, t.sum
}
