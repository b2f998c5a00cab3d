package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// A replay that meets damage inside synced data does not learn what the records there said. The index may then have an
// older value of a key, or a deleted one, or none. A doubt says which keys that can be. It is as narrow as the evidence:
//
//	the heads of the records verify   their keys
//	the volume has a footer           the keys of their slots
//	otherwise                         all keys
//
// Extents hide no key. Nor is a key in doubt whose record arrived after the damaged ones: if a volume holds A, B, a gap, C
// and D, then C and D are certain, but the gap may have replaced A and B.
//
// In a copy, a volume that is missing or too short puts all keys in doubt, unless the index says what it held.

// doubtsName is the file that keeps the doubts, as a line of JSON and its checksum.
const doubtsName = "doubts"

// doubt is one damaged range.
type doubt struct {
	Volume ais.VolumeID `json:"volume"`
	From   int64        `json:"from"`
	To     int64        `json:"to"`
	Before ais.LSN      `json:"before"` // a record with a higher LSN arrived after those that were there
	Slots  []byte       `json:"slots"`  // ais.SlotSet.AppendTo
	Keys   []doubtedKey `json:"keys"`   // nil: any key of the slots
	// Supplied has bit c if other disks have these slots for the buckets with c copies.
	Supplied uint32 `json:"supplied,omitempty"`

	slots *ais.SlotSet
}

type doubtedKey struct {
	Bucket ais.BucketID `json:"bucket"`
	Name   []byte       `json:"name"`
}

// doubtTable has the doubts of a store.
type doubtTable struct {
	found map[damage]doubt // by this recovery, guarded by Store.damageMu
	kept  atomic.Pointer[keptDoubts]
}

// keptDoubts is the content of the file. It never changes.
type keptDoubts struct {
	all   []doubt
	slots ais.SlotSet
	count int // of slots
}

func (t *doubtTable) keep(all []doubt) {
	kept := &keptDoubts{all: all}
	for _, d := range all {
		for i, word := range d.slots {
			kept.slots[i] |= word
		}
	}
	kept.count = kept.slots.Count()
	t.kept.Store(kept)
}

// Doubts says of which keys a store may lack the newest record, through damage that recovery has found. It needs no I/O
// unless it returns an error.
type Doubts struct {
	s *Store
	*keptDoubts
	anySlot bool
}

// InAnySlot returns the doubts for a caller whose Options.Slot may be wrong.
func (d Doubts) InAnySlot() Doubts {
	d.anySlot = true
	return d
}

// Doubts returns the doubts as they are now. They outlast restarts, until DropDoubts.
func (s *Store) Doubts() Doubts { return Doubts{s: s, keptDoubts: s.doubts.kept.Load()} }

// Count returns the number of slots with keys in doubt.
func (d Doubts) Count() int { return d.count }

// Has reports whether a slot has keys in doubt.
func (d Doubts) Has(slot ais.Slot) bool { return d.slots.Has(slot) }

// Counts returns a set with bit c if a slot has keys in doubt in the buckets with c copies.
func (d Doubts) Counts(slot ais.Slot) (counts uint32) {
	for i := range d.all {
		if d.all[i].slots.Has(slot) {
			counts |= ^d.all[i].Supplied
		}
	}
	return counts
}

// Narrow durably ends the doubts of each slot for a set of copy counts, and all of them if that has every count in use.
func (d Doubts) Narrow(inUse uint32, supplied map[ais.Slot]uint32) error {
	var all []doubt
	for _, whole := range d.all {
		parts := map[uint32]*ais.SlotSet{}
		for slot := range whole.slots.All() {
			counts := (whole.Supplied | supplied[slot]) & inUse
			if parts[counts] == nil {
				parts[counts] = &ais.SlotSet{}
			}
			parts[counts].Add(slot)
		}
		delete(parts, inUse)
		for _, counts := range slices.Sorted(maps.Keys(parts)) {
			part := whole
			part.Supplied = counts
			part.slots = parts[counts]
			part.Slots = part.slots.AppendTo(nil)
			all = append(all, part)
		}
	}
	if len(all) == 0 {
		return d.s.DropDoubts()
	}
	if err := d.s.writeFile(d.s.doubtsFile(), encodeChecked(all)); err != nil {
		return d.s.diskError(err)
	}
	d.s.doubts.keep(all)
	return nil
}

// Under reports whether a key of a slot that begins with a prefix is in doubt.
func (d Doubts) Under(slot ais.Slot, bucket ais.BucketID, prefix string) bool {
	return d.last(slot, func(k doubtedKey) bool { return k.Bucket == bucket && strings.HasPrefix(string(k.Name), prefix) }) != 0
}

// Key reports whether any record of a key may be lost.
func (d Doubts) Key(bucket ais.BucketID, name string) bool { return d.lastOf(bucket, name) != 0 }

// Names returns the keys of a bucket that the heads of damaged records name. Other damage leaves no names.
func (d Doubts) Names(bucket ais.BucketID) (names []string) {
	for i := range d.all {
		for _, k := range d.all[i].Keys {
			if k.Bucket == bucket {
				names = append(names, string(k.Name))
			}
		}
	}
	return names
}

// SparesVersion reports whether the index has a record of a version that no lost one can have replaced. For nil, the
// current version, that may be the tombstone of an unversioned object.
func (d Doubts) SparesVersion(bucket ais.BucketID, name string, v *ais.VersionID) (_ Item, spared bool, err error) {
	s := d.s
	if err := s.enter(); err != nil {
		return Item{}, false, err
	}
	defer s.leave()
	x, _, err := s.lookup(bucket, name, v)
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounMarker {
		if v == nil && s.isVersioned(bucket) {
			return Item{}, false, nil // a version may be lost beside the deleted one
		}
		if v == nil {
			v = new(ais.NullVersion)
		}
		var at where
		x, at, _, _, err = s.find(s.db, nil, bucket, name, *v)
		if err != nil || at == nowhere {
			return Item{}, false, s.readError(err)
		}
	} else if err != nil && ais.NounOf(err) != ais.NounMarker {
		return Item{}, false, err
	}
	// A change of attributes is a later record of what may be an older version.
	newest := v != nil || x.Created == x.Modified || !s.isVersioned(bucket)
	return rowItem(bucket, name, &x), newest && x.LSN > d.lastOf(bucket, name), nil
}

// SparesUpload reports whether an upload was begun or ended after all lost records of its key.
func (d Doubts) SparesUpload(bucket ais.BucketID, name string, id ais.WriteID) (bool, error) {
	if err := d.s.enter(); err != nil {
		return false, err
	}
	defer d.s.leave()
	u, ok, err := d.s.uploadAt(d.s.db, id)
	return ok && u.LSN > d.lastOf(bucket, name), d.s.readError(err)
}

func (d Doubts) lastOf(bucket ais.BucketID, name string) ais.LSN {
	return d.last(d.s.opt.Slot(bucket, name), func(k doubtedKey) bool { return k.Bucket == bucket && string(k.Name) == name })
}

// last returns the highest doubt.Before that applies to some keys, or 0 if none does.
func (d Doubts) last(slot ais.Slot, match func(doubtedKey) bool) (last ais.LSN) {
	for _, x := range d.all {
		if (d.anySlot || x.slots.Has(slot)) && (x.Keys == nil || slices.ContainsFunc(x.Keys, match)) {
			last = max(last, x.Before)
		}
	}
	return last
}

// DropDoubts ends all doubts durably: the keys were restored, or an operator has accepted their loss.
// It also ends the report of the volumes that a copy lacked.
func (s *Store) DropDoubts() error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	if lacking := s.Shortfall(); lacking != nil && lacking.Objects == 0 {
		if err := s.AcceptShortfall(); err != nil {
			return err
		}
	}
	_, err := unlessAbandoned(s, func() (struct{}, error) {
		if err := s.opt.FS.Remove(s.doubtsFile()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return struct{}{}, err
		}
		return struct{}{}, s.opt.FS.SyncDir(s.opt.Dir)
	})
	if err != nil {
		return ais.Errorf(ais.Unavailable, "remove %s: %w", s.doubtsFile(), err)
	}
	s.doubts.keep(nil)
	return nil
}

func (s *Store) doubtsFile() string { return path.Join(s.opt.Dir, doubtsName) }

// loadDoubts takes over the doubts of earlier processes. If their file is damaged, all keys are in doubt.
func (s *Store) loadDoubts() error {
	s.doubts.found = map[damage]doubt{}
	s.doubts.keep(nil)
	text, err := s.opt.FS.ReadFile(s.doubtsFile())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil && !disk.IsUnreadable(err):
		return err
	}
	all, ok := parseDoubts(text)
	if !ok {
		s.opt.Logger.Error("the list of keys in doubt is damaged: all keys are in doubt", "file", s.doubtsFile(), "err", err)
		all = []doubt{s.doubtOfAll(damage{})}
	}
	s.doubts.keep(all)
	return nil
}

func parseDoubts(text []byte) (all []doubt, ok bool) {
	if !decodeChecked(text, &all) {
		return nil, false
	}
	for i := range all {
		slots, err := ais.ReadSlotSet(all[i].Slots)
		if err != nil {
			return nil, false
		}
		all[i].slots = slots
	}
	return all, true
}

// keepDoubts adds to the file the doubts of the damage that hides keys. The caller holds damageMu.
func (s *Store) keepDoubts(hiding map[damage]bool) error {
	before := s.doubts.kept.Load().all
	all := slices.Clone(before)
	for at := range hiding {
		d, ok := s.doubts.found[at]
		if f := s.file(at.volume); !ok && f != nil && (f.unreadable.Load() || s.copied.lacks(f, at)) {
			d, ok = s.doubtOfAll(at), true
		}
		if ok && !slices.ContainsFunc(all, d.repeats) {
			d.Slots = d.slots.AppendTo(nil)
			all = append(all, d)
		}
	}
	if len(all) == len(before) {
		return nil
	}
	if err := s.writeFile(s.doubtsFile(), encodeChecked(all)); err != nil {
		return fmt.Errorf("cannot record the damage that was found: %w", s.diskError(err))
	}
	s.doubts.keep(all)
	return nil
}

// repeats reports whether two doubts are about the same damage, which has not grown.
func (d *doubt) repeats(other doubt) bool {
	samePlace := d.Volume == other.Volume && d.From == other.From && d.To == other.To
	return samePlace && *d.slots == *other.slots && len(d.Keys) == len(other.Keys)
}

// doubtOfAll is the doubt without any evidence.
func (s *Store) doubtOfAll(at damage) doubt {
	d := doubt{Volume: at.volume, From: at.from, To: at.to, Before: s.opt.Clock.LSN(), slots: &ais.SlotSet{}}
	for i := range d.slots {
		d.slots[i] = ^uint64(0)
	}
	d.Slots = d.slots.AppendTo(nil)
	return d
}

// gapBounds follows a scan, to find for each gap an LSN above which every record arrived after those in the gap.
type gapBounds struct {
	highest ais.LSN
	open    bool
	behind  []gapBound // in order of offset
}

// gapBound is the bound that the record at an offset gives to the gaps before it.
type gapBound struct {
	offset int64
	lsn    ais.LSN
}

func (b *gapBounds) pass(x *found) {
	b.open = b.open || x.torn
	if x.rec.Type == format.TypeSystem { // it may have been written again, with its old LSN
		return
	}
	if b.open {
		b.behind = append(b.behind, gapBound{offset: x.at.From, lsn: max(b.highest, x.rec.LSN-1)})
		b.open = false
	}
	b.highest = max(b.highest, x.rec.LSN)
}

// of returns 0 if no record follows a gap.
func (b *gapBounds) of(g gap) ais.LSN {
	for _, bound := range b.behind {
		if bound.offset >= g.To {
			return bound.lsn
		}
	}
	return 0
}

// noteDoubt narrows down what a damaged gap has hidden. before is from gapBounds.
func (s *Store) noteDoubt(f *file, g gap, before ais.LSN) {
	if f.class == format.ClassLarge {
		return // it has only extents
	}
	at := damage{volume: f.id, from: g.From, to: g.To}
	d := s.doubtOfAll(at)
	if before != 0 && f.class == format.ClassSmall { // in other volumes the records are not in the order of their arrival
		d.Before = before
	}
	if !d.narrowByHeads(f, g) {
		entries, _ := s.tableOf(f.id)
		d.narrowByFooter(entries, g)
	}
	if d.slots.Count() == 0 {
		return
	}
	s.damageMu.Lock()
	defer s.damageMu.Unlock()
	s.doubts.found[at] = d
}

// narrowByHeads names the keys of a gap, if it consists of records whose heads verify.
func (d *doubt) narrowByHeads(f *file, g gap) bool {
	w := &window{f: f, to: g.To, size: format.HeaderSize}
	keys := []doubtedKey{}
	slots := &ais.SlotSet{}
	for off := g.From; off < g.To; {
		head, err := w.headAt(off)
		if err != nil {
			return false
		}
		rec, _, err := format.DecodeHead(head, f.placeID, off)
		if err != nil || rec.Type == format.TypeSystem {
			return false
		}
		if hidesKey(rec.Type) {
			keys = append(keys, doubtedKey{Bucket: rec.Bucket, Name: slices.Clone(rec.Key)})
			slots.Add(rec.Slot)
		}
		off += files.Footprint(rec.Type, f.class, rec.Size())
	}
	d.Keys = keys
	d.slots = slots
	return true
}

// narrowByFooter names the slots of a gap, unless there is no footer or the gap had a system record.
func (d *doubt) narrowByFooter(entries []format.FooterEntry, g gap) {
	if entries == nil {
		return
	}
	slots := &ais.SlotSet{}
	for _, e := range entries {
		from := int64(e.Offset64) * format.Align
		to := from + int64(e.Size64)*format.Align
		switch {
		case to <= g.From || from >= g.To:
		case e.Type == format.TypeSystem:
			return
		case hidesKey(e.Type):
			slots.Add(e.Slot)
		}
	}
	d.slots = slots
}

// hidesKey is false for the records whose loss a read notices.
func hidesKey(t format.Type) bool { return t != format.TypeExtent && t != format.TypeFooter }
