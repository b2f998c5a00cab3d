package diskset

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
)

// Gain counts copied entries and parts, and their stored bytes, unless those are erasure-coded.
type Gain struct {
	Objects, Bytes int64
	RecordBytes    int64 // what their records took, without extents and without the data in coded sets
}

// Add adds another gain.
func (g *Gain) Add(more Gain) {
	g.Objects += more.Objects
	g.Bytes += more.Bytes
	g.RecordBytes += more.RecordBytes
}

// Extents reads an extent from where records come from.
type Extents func(w ais.WriteID, sequence uint32) ([]byte, error)

// IntakeMode says how records are stored. Its fields are those of volume.AdoptOptions.
type IntakeMode struct {
	Cold    bool         // they fill a replica, and go through the cold lane
	Repairs *volume.Item // they restore this item, unless it has left the store
}

// Intake stores the records of other disks or nodes, so that they share their syncs. Wait must follow Add. The zero value
// is ready, for use by one goroutine.
type Intake struct {
	gained  Gain
	coded   references     // stored by Wait
	pending sync.WaitGroup // the records that stores are writing

	mu     sync.Mutex
	failed error // the first. Invariant: never cleared
}

// Add begins to store the records of an item, after the extents that they refer to. It reports whether further items
// are worth adding. After false, Wait returns an error.
func (in *Intake) Add(ctx context.Context, to *volume.Store, copies uint8, records [][]byte, mode IntakeMode, read Extents) bool {
	if len(records) == 0 {
		return true
	}
	if volume.IsReference(records[0]) {
		in.coded.add(to, copies, records)
		return true
	}
	if err := BringPayload(ctx, to, records, mode.Cold, read); err != nil {
		in.Fail(err)
		// A store without room for data may still take the locations of erasure-coded items.
		return ais.NounOf(err) == ais.NounSpace && to.Space().TakesLocations()
	}
	options := volume.AdoptOptions{Cold: mode.Cold, Class: disktime.Of(ctx), Copies: copies, Priority: space.PriorityOf(ctx), Repairs: mode.Repairs}
	in.pending.Add(1)
	to.Adopt(records, options, func(err error) {
		in.Fail(err)
		in.pending.Done()
	})
	return true
}

// Count adds an item to Gained, unless it has no records because something newer has replaced it. holder has its extents.
func (in *Intake) Count(holder *volume.Store, it *volume.Item, records [][]byte) {
	if len(records) == 0 {
		return
	}
	if it.Kind == volume.ItemEntry || it.Kind == volume.ItemPart {
		in.gained.Objects++
		in.gained.Bytes += volume.CopiedBytes(holder, records[0], it.Size)
	}
	for _, record := range records {
		in.gained.RecordBytes += int64(len(record))
	}
}

// Gained returns the sum of the counted items.
func (in *Intake) Gained() Gain { return in.gained }

// Fail makes Wait return an error, unless it is nil.
func (in *Intake) Fail(err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.failed == nil {
		in.failed = err
	}
}

// Wait returns when all records are durable, or have failed. After an error their buffers must not be reused.
func (in *Intake) Wait(ctx context.Context) error {
	in.Fail(in.coded.store(ctx))
	in.pending.Wait()
	return in.failed
}

// BringPayload stores the extents that records refer to and that a store lacks.
func BringPayload(ctx context.Context, store *volume.Store, records [][]byte, cold bool, read Extents) error {
	if !slices.ContainsFunc(records, mayHaveExtents) {
		return nil // Missing verifies the records, which costs more
	}
	missing, err := store.Missing(records)
	if err != nil {
		return err
	}
	return BringWrites(ctx, store, missing, cold, read)
}

func mayHaveExtents(record []byte) bool {
	writes, err := volume.CommitWrites(record)
	return err != nil || len(writes) > 0
}

// BringWrites stores the extents of writes durably, or their locations if they are erasure-coded.
func BringWrites(ctx context.Context, store *volume.Store, missing []volume.WriteRange, cold bool, read Extents) error {
	for _, w := range missing {
		copyErr := bringExtents(ctx, store, w, cold, read)
		// Also after an error: extents that are not synced keep their volume open.
		syncErr := store.SyncWrite(ctx, w.Write)
		if err := cmp.Or(copyErr, syncErr); err != nil {
			return err
		}
	}
	return nil
}

func bringExtents(ctx context.Context, store *volume.Store, w volume.WriteRange, cold bool, read Extents) error {
	var coded references
	for sequence := range w.Extents {
		present, err := store.HasExtent(w.Write, sequence)
		if err != nil {
			return err
		}
		if present {
			continue
		}
		extent, err := read(w.Write, sequence)
		if err != nil {
			return err
		}
		head, _, err := format.DecodeHead(extent, 0, 0)
		if err == nil && head.Type == format.TypeReference {
			coded.add(store, 0, [][]byte{extent})
		} else if err := store.AdoptExtent(ctx, w.Write, extent, cold); err != nil {
			return err
		}
		volume.NewSweep(store).NoteCopy(head.Slot, w.Write)
	}
	return coded.store(ctx)
}

// references collects erasure-coded records, of which a store gets only the locations. The zero value is empty.
type references struct {
	records map[destination][][]byte
}

type destination struct {
	store  *volume.Store
	copies uint8
}

func (r *references) add(store *volume.Store, copies uint8, records [][]byte) {
	if r.records == nil {
		r.records = map[destination][][]byte{}
	}
	to := destination{store: store, copies: copies}
	r.records[to] = append(r.records[to], records...)
}

// store hands the records to their stores, and forgets them even if that fails.
func (r *references) store(ctx context.Context) error {
	defer clear(r.records)
	for to, records := range r.records {
		if err := to.store.Take(ctx, records, volume.TakeOptions{Copies: to.copies}); err != nil {
			return err
		}
	}
	return nil
}
