package precopy

import (
	"context"
	"slices"
	"time"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
)

const (
	// PageBytes is the largest page. It has room for two extents with their heads.
	PageBytes = 2*ais.ExtentMax + 64<<10
	// pageExtents bounds the extents of one Read.
	pageExtents = 256
)

// Source is the side of a copy that has the records. node is the other end of the call.
type Source interface {
	LocateLogs(ctx context.Context, node ais.NodeID, q Locate) (Located, error)
	ReadPage(ctx context.Context, node ais.NodeID, q Read) (Page, error)
}

// Page is the reply to Read.
type Page struct {
	volume.Stretch
	Extents [][]byte // the first of those requested; one that is missing is empty

	buffer []byte // of bufpool; the records may alias it
}

// Serve answers a Read from a store. offers reports whether the store's records of a log may be copied.
func Serve(ctx context.Context, budget *pacing.Budget, store *volume.Store, q Read, offers func(Log) bool) (Page, error) {
	began := time.Now()
	page, err := readPage(ctx, store, q, offers)
	budget.Rest(ctx, pacing.Step{Began: began, Bytes: int64(page.SizeBytes()), Items: len(page.Items)})
	return page, err
}

func readPage(ctx context.Context, store *volume.Store, q Read, offers func(Log) bool) (page Page, err error) {
	if q.Bytes < 1 || len(q.Extents) > pageExtents || len(q.Slots) > ais.CopiesMax {
		return Page{}, ais.Errorf(ais.Invalid, "invalid request for %d bytes, %d extents and %d copy counts", q.Bytes, len(q.Extents), len(q.Slots))
	}
	page.buffer = bufpool.Get(min(q.Bytes, PageBytes))
	if len(q.Extents) > 0 {
		ids := make([]volume.ExtentID, len(q.Extents))
		for i, id := range q.Extents {
			ids[i] = volume.ExtentID(id)
		}
		page.Extents, err = volume.NewWalker(store).Extents(ctx, ids, page.buffer)
		return page, err
	}
	sets := make([]*ais.SlotSet, len(q.Slots))
	for i, encoded := range q.Slots {
		sets[i], err = ais.ReadSlotSet(encoded)
		if err != nil {
			return Page{}, err
		}
	}
	wants := func(slot ais.Slot) (counts uint32) {
		for i, set := range sets {
			log := Log{Slot: slot, Copies: uint8(i + 1)}
			if set.Has(slot) && offers(log) {
				counts |= 1 << log.Copies
			}
		}
		return counts
	}
	walk := volume.Walk{From: volume.Position(q.From), Until: volume.Position(q.Until), Wants: wants, Before: q.Before}
	page.Stretch, err = volume.NewWalker(store).Step(ctx, walk, page.buffer)
	return page, err
}

func logOf(it *volume.WalkedItem) Log { return Log{Slot: it.Slot, Copies: it.Copies} }

func (p *Page) records() [][]byte {
	records := slices.Clone(p.Extents)
	for i := range p.Items {
		records = append(records, p.Items[i].Records...)
	}
	return records
}

// SizeBytes returns the size of the records.
func (p *Page) SizeBytes() (size int) {
	for _, record := range p.records() {
		size += len(record)
	}
	return size
}

// MarshalMsg encodes the page into a buffer of bufpool, and releases the memory of its records.
func (p *Page) MarshalMsg(b []byte) ([]byte, error) {
	defer bufpool.Put(p.buffer)
	head := pageHead{Extents: uint16(len(p.Extents)), Next: position(p.Next), Ahead: p.Ahead}
	for i := range p.Items {
		it := &p.Items[i]
		head.Items = append(head.Items, itemHead{Log: logOf(it), Object: it.Object, Size: it.Size, Records: uint8(len(it.Records))})
	}
	records := p.records()
	pooled := bufpool.Get(len(b) + head.Msgsize() + len(records)*msgp.BytesPrefixSize + p.SizeBytes())
	b, err := head.MarshalMsg(append(pooled[:0], b...))
	for _, record := range records {
		b = msgp.AppendBytes(b, record)
	}
	return b, err
}

// UnmarshalMsg decodes a page, which then owns b.
func (p *Page) UnmarshalMsg(b []byte) ([]byte, error) {
	var head pageHead
	rest, err := head.UnmarshalMsg(b)
	readRecords := func(count int) [][]byte {
		records := make([][]byte, count)
		for i := 0; i < count && err == nil; i++ {
			records[i], rest, err = msgp.ReadBytesZC(rest)
		}
		return records
	}
	*p = Page{Stretch: volume.Stretch{Next: volume.Position(head.Next), Ahead: head.Ahead}, buffer: b}
	p.Extents = readRecords(int(head.Extents))
	for _, it := range head.Items {
		if it.Records == 0 {
			return nil, ais.Errorf(ais.Invalid, "an item of slot %d has no record", it.Log.Slot)
		}
		p.Items = append(p.Items, volume.WalkedItem{Slot: it.Log.Slot, Copies: it.Log.Copies, Object: it.Object, Size: it.Size,
			Records: readRecords(int(it.Records))})
	}
	return rest, err
}
