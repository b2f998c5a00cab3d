package volume

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

const (
	// fillBytes is how much a Filler writes between two syncs.
	fillBytes = 32 << 20
	// fillItemBytes is the least that an item counts, which bounds the memory for those that wait for a sync.
	fillItemBytes = 4 << 10
)

// Filler stores what a Walker has read, put-if-newer as Adopt does. It appends at once, so the caller can reuse its
// buffers, but syncs and indexes only in Commit. It skips items that are damaged, or whose extents or coded set are
// missing. Its writes have the disk class of their context.
//
// One goroutine at a time may use it. Commit must be the last call, also after an error. The buffers of a call that has
// failed must not be reused.
type Filler struct {
	s *Store

	appended   []appendedItem
	naming     []WalkedItem // they wait for the sync of their extents
	references []WalkedItem // Copies is 0 for those of extents
	writes     map[ais.WriteID]struct{}
	sizeBytes  int
}

type appendedItem struct {
	first *op
	gain  Filled
}

// Filled counts stored objects and parts, and their bytes as clients sent them.
type Filled struct{ Objects, Bytes int64 }

func (f *Filled) add(more Filled) {
	f.Objects += more.Objects
	f.Bytes += more.Bytes
}

func (it *WalkedItem) gain() Filled {
	if !it.Object {
		return Filled{}
	}
	return Filled{Objects: 1, Bytes: it.Size}
}

// HasExtents reports whether the item's payload is in extents.
func (it *WalkedItem) HasExtents() bool {
	writes, _ := CommitWrites(it.Records[0]) // a damaged record is refused later
	return len(writes) > 0
}

// Clone returns an item that shares no memory with this one.
func (it *WalkedItem) Clone() WalkedItem {
	clone := *it
	clone.Records = nil
	for _, record := range it.Records {
		clone.Records = append(clone.Records, bytes.Clone(record))
	}
	return clone
}

// NewFiller returns an empty filler of a store.
func NewFiller(s *Store) *Filler { return &Filler{s: s, writes: map[ais.WriteID]struct{}{}} }

// Lacks returns the extents that must be added before an item. Any goroutine may call it.
func (f *Filler) Lacks(it *WalkedItem) ([]ExtentID, error) {
	return unlessAbandoned(f.s, func() (ids []ExtentID, err error) {
		missing, err := f.s.Missing(it.Records)
		for _, w := range missing {
			for sequence := range w.Extents {
				present, err := f.s.HasExtent(w.Write, sequence)
				if err != nil {
					return nil, err
				}
				if !present {
					ids = append(ids, ExtentID{w.Write, sequence})
				}
			}
		}
		return ids, err
	})
}

// Add takes extents, and then items. It reports whether a Commit is due.
func (f *Filler) Add(ctx context.Context, extents [][]byte, items []WalkedItem) (due bool, err error) {
	return unlessAbandoned(f.s, func() (bool, error) {
		for _, extent := range extents {
			if err := f.addExtent(ctx, extent); err != nil && !skippable(err) {
				return false, err
			}
		}
		var inline []WalkedItem
		for _, it := range items {
			f.sizeBytes += max(fillItemBytes, len(it.Records[0]))
			switch {
			case IsReference(it.Records[0]):
				f.references = append(f.references, it.Clone())
			case it.HasExtents():
				f.naming = append(f.naming, it.Clone())
			default:
				inline = append(inline, it)
			}
		}
		return f.sizeBytes >= fillBytes, f.appendItems(disktime.Of(ctx), inline)
	})
}

// skippable reports whether an error concerns only one record.
func skippable(err error) bool {
	return slices.Contains([]ais.Kind{ais.Corrupt, ais.Invalid, ais.Precondition}, ais.KindOf(err))
}

func (f *Filler) addExtent(ctx context.Context, extent []byte) error {
	rec, _, err := format.DecodeHead(extent, 0, 0)
	if err != nil {
		return wireError(err)
	}
	f.sizeBytes += max(fillItemBytes, len(extent))
	if rec.Type == format.TypeReference {
		f.references = append(f.references, WalkedItem{Records: [][]byte{bytes.Clone(extent)}})
	} else {
		f.writes[rec.Write] = struct{}{}
		if err := f.s.AdoptExtent(ctx, rec.Write, extent, true); err != nil {
			return err
		}
	}
	NewSweep(f.s).NoteCopy(rec.Slot, rec.Write)
	return nil
}

// appendItems writes those items that the store lacks. No write is large enough to start a writeback, which the
// scheduler would not see.
func (f *Filler) appendItems(class disktime.Class, items []WalkedItem) error {
	var group []appendedItem
	var groupBytes int64
	for i := range items {
		it := &items[i]
		first, err := f.s.adoptable(it.Records, AdoptOptions{Cold: true, Copies: it.Copies})
		if err != nil && !skippable(err) {
			return cmp.Or(f.appendGroup(class, group), err)
		}
		if first == nil {
			continue
		}
		group = append(group, appendedItem{first: first, gain: it.gain()})
		groupBytes += first.chainSize()
		if groupBytes >= files.OverlapBytes/2 {
			if err := f.appendGroup(class, group); err != nil {
				return err
			}
			group = nil
			groupBytes = 0
		}
	}
	return f.appendGroup(class, group)
}

func (f *Filler) appendGroup(class disktime.Class, group []appendedItem) error {
	if len(group) == 0 {
		return nil
	}
	ops := make([]*op, len(group))
	for i := range group {
		ops[i] = group[i].first
	}
	if err := f.write(class, ops); err != nil {
		for _, o := range ops {
			f.s.abandon(o)
		}
		return err
	}
	for _, first := range ops {
		for o := first; o != nil; o = o.also {
			o.room.Release()
			o.detach()
		}
	}
	f.appended = append(f.appended, group...)
	return nil
}

// detach makes an appended op independent of the buffer that it was decoded from.
func (o *op) detach() {
	o.rec.Key = bytes.Clone(o.rec.Key)
	o.rec.Meta = bytes.Clone(o.rec.Meta)
	o.meta, _ = format.DecodeMeta(o.rec.Meta) // it was decoded before
	o.head = nil
	o.payload = nil
	o.table = nil
}

func (f *Filler) write(class disktime.Class, ops []*op) error {
	s := f.s
	lane := &s.fillBulk
	lane.mu.Lock()
	defer lane.mu.Unlock()
	var need int64
	for _, o := range ops {
		need += o.chainSize()
	}
	if lane.current != nil && !lane.current.room(need, s.volumeSize(), s.sealSize()) {
		s.retireFile(lane.current)
		lane.current = nil
	}
	if lane.current == nil {
		created, err := s.createFile(format.ClassCold, false)
		if err != nil {
			return err
		}
		lane.current = created
	}
	lane.current.data.WriteAs(class)
	err := lane.current.appendOps(ops, new(files.Group), s.volumeSize())
	if err == nil || errors.Is(err, errNoRoom) {
		return s.diskError(err)
	}
	return s.poisonedElsewhere(lane.current, err)
}

// Commit makes what was added durable and visible. It syncs the extents once, and then the other records once.
func (f *Filler) Commit(ctx context.Context) (Filled, error) {
	return unlessAbandoned(f.s, func() (Filled, error) {
		var extentErr error
		for write := range f.writes {
			extentErr = cmp.Or(extentErr, f.s.SyncWrite(ctx, write))
		}
		gained, takeErr := f.takeReferences(ctx)
		appendErr := f.appendItems(disktime.Of(ctx), f.naming)
		indexed, indexErr := f.index(disktime.Of(ctx))
		gained.add(indexed)

		clear(f.writes)
		f.appended = nil
		f.naming = nil
		f.references = nil
		f.sizeBytes = 0
		return gained, cmp.Or(extentErr, takeErr, appendErr, indexErr)
	})
}

func (f *Filler) takeReferences(ctx context.Context) (gained Filled, err error) {
	for copies := range uint8(ais.CopiesMax + 1) {
		var records [][]byte
		var gain Filled
		for i := range f.references {
			it := &f.references[i]
			if it.Copies != copies {
				continue
			}
			records = append(records, it.Records...)
			if it.Object && f.lacksPlace(it.Records[0]) {
				gain.add(it.gain())
			}
		}
		err := f.s.Take(ctx, records, TakeOptions{Copies: copies})
		switch {
		case err == nil:
			gained.add(gain)
		case ctx.Err() != nil || ais.IsKind(err, ais.Exhausted):
			return gained, err
		}
	}
	return gained, nil
}

// lacksPlace reports whether taking a reference would change the store. Take reports any error.
func (f *Filler) lacksPlace(reference []byte) bool {
	x, err := f.s.referred(reference)
	if err != nil {
		return false
	}
	wanted, err := f.s.wantsPlace(&x, false)
	return err == nil && wanted
}

// index syncs the appended items, and applies all that have become durable.
func (f *Filler) index(class disktime.Class) (gained Filled, failure error) {
	var poisoned *file
	for group := range slices.Chunk(f.appended, repointsAtOnce) {
		var durable []*op
		var gain Filled
		for _, it := range group {
			o := it.first
			err := o.file.data.SyncAs(class, o.at.From+o.chainSize())
			if err == nil {
				durable = append(durable, o)
				gain.add(it.gain)
				continue
			}
			f.s.abandon(o)
			if o.file != poisoned {
				poisoned = o.file
				failure = f.s.poisonedElsewhere(o.file, err)
			}
		}
		if len(durable) == 0 {
			continue
		}
		if err := f.s.apply(durable); err != nil {
			failure = err
			continue
		}
		gained.add(gain)
	}
	return gained, failure
}
