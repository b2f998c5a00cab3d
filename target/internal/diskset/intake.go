package diskset

import (
	"cmp"
	"context"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/volume"
)

// Gain counts copied entries and parts, and their bytes as clients sent them.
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

// Intake stores the records of other disks or nodes, so that they share their syncs. Wait must follow Add.
type Intake struct {
	Cold, New bool // as in volume.AdoptOptions, for the next call of Add
	Gained    Gain

	packed references
	open   sync.WaitGroup
	mu     sync.Mutex
	failed error // the first
}

// Count adds an item to Gained, unless it has no records because something newer has replaced it.
func (in *Intake) Count(it *volume.Item, records [][]byte) {
	if len(records) > 0 && (it.Kind == volume.ItemEntry || it.Kind == volume.ItemPart) {
		in.Gained.Objects, in.Gained.Bytes = in.Gained.Objects+1, in.Gained.Bytes+it.Size
	}
	for _, r := range records {
		in.Gained.RecordBytes += int64(len(r))
	}
}

// Add begins to store the records of an item, after the extents that they refer to. After false, Wait returns an error.
func (in *Intake) Add(ctx context.Context, to *volume.Store, copies uint8, records [][]byte, read Extents) bool {
	switch {
	case len(records) == 0:
	case volume.IsReference(records[0]):
		in.packed.add(to, copies, records)
	default:
		if err := BringPayload(ctx, to, records, in.Cold, read); err != nil {
			in.Fail(err)
			return ais.NounOf(err) == ais.NounSpace && to.Space().TakesLocations()
		}
		in.open.Add(1)
		to.Adopt(records, volume.AdoptOptions{Cold: in.Cold, Copies: copies, New: in.New, Priority: space.PriorityOf(ctx)}, func(err error) {
			in.Fail(err)
			in.open.Done()
		})
	}
	return true
}

// Fail makes Wait return an error, unless it is nil.
func (in *Intake) Fail(err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.failed = cmp.Or(in.failed, err)
}

// Wait returns when all records are durable, or have failed.
func (in *Intake) Wait(ctx context.Context) error {
	in.Fail(in.packed.take(ctx))
	in.open.Wait()
	return in.failed
}

// BringPayload stores the extents that records refer to and that a store lacks.
func BringPayload(ctx context.Context, st *volume.Store, records [][]byte, cold bool, read Extents) error {
	for _, r := range records {
		if writes, err := volume.CommitWrites(r); err == nil && len(writes) == 0 {
			continue // Missing verifies the records, which costs more
		}
		missing, err := st.Missing(records)
		if err != nil {
			return err
		}
		return BringWrites(ctx, st, missing, cold, read)
	}
	return nil
}

// BringWrites stores the extents of writes durably, or their locations if they are erasure-coded.
func BringWrites(ctx context.Context, st *volume.Store, missing []volume.WriteRange, cold bool, read Extents) error {
	for _, w := range missing {
		var packed references
		for seq := range w.Extents {
			here, err := st.HasExtent(w.Write, seq)
			var x []byte
			if err == nil && !here {
				x, err = read(w.Write, seq)
			}
			switch {
			case err != nil || here:
			case volume.IsReference(x):
				packed.add(st, 0, [][]byte{x})
			default:
				err = st.AdoptExtent(ctx, w.Write, x, cold)
			}
			if err != nil {
				return cmp.Or(err, st.SyncWrite(ctx, w.Write)) // extents that are not synced keep their volume open
			}
		}
		if err := cmp.Or(packed.take(ctx), st.SyncWrite(ctx, w.Write)); err != nil {
			return err
		}
	}
	return nil
}

// references are erasure-coded records, of which a store gets only the locations.
type references map[referrer][][]byte

type referrer struct {
	to     *volume.Store
	copies uint8
}

func (r *references) add(to *volume.Store, copies uint8, records [][]byte) {
	if *r == nil {
		*r = references{}
	}
	(*r)[referrer{to, copies}] = append((*r)[referrer{to, copies}], records...)
}

func (r *references) take(ctx context.Context) error {
	defer clear(*r)
	for k, records := range *r {
		if err := k.to.Take(ctx, records, volume.TakeOptions{Copies: k.copies}); err != nil {
			return err
		}
	}
	return nil
}
