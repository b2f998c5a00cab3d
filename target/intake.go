package target

import (
	"cmp"
	"context"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// adoptions waits for many calls of Store.Adopt, which then share their syncs.
type adoptions struct {
	open   sync.WaitGroup
	mu     sync.Mutex
	failed error // the first
}

func (a *adoptions) start(st *volume.Store, records [][]byte, o volume.AdoptOptions) {
	a.open.Add(1)
	st.Adopt(records, o, a.end)
}

func (a *adoptions) end(err error) {
	a.fail(err)
	a.open.Done()
}

func (a *adoptions) fail(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failed = cmp.Or(a.failed, err)
}

func (a *adoptions) wait() error {
	a.open.Wait()
	return a.failed
}

// intake stores records that were fetched from one target. wait must follow add.
type intake struct {
	t      *Target
	from   ais.NodeID
	cold   bool // as in pull
	anew   bool // as volume.AdoptOptions.New, for the next call of add
	stores adoptions
	packed references
	gained gain
}

func newIntake(t *Target, from ais.NodeID, cold bool) *intake {
	return &intake{t: t, from: from, cold: cold, packed: references{}}
}

// add begins to store the records of the first items on all mounts, after the extents that they refer to. wait
// reports its errors.
func (in *intake) add(ctx context.Context, slot ais.Slot, items []replica.Item, records [][]replica.Record, to []*mount) {
	for i := range records {
		if len(records[i]) == 0 {
			continue
		}
		for _, m := range to {
			if err := in.store(ctx, slot, &items[i], plain(records[i]), m); err != nil {
				in.stores.fail(err)
				return
			}
		}
		if k := items[i].Kind; k == replica.ItemEntry || k == replica.ItemPart {
			in.gained.objects++
		}
		in.gained.bytes += items[i].Size
	}
}

func (in *intake) store(ctx context.Context, slot ais.Slot, it *replica.Item, records [][]byte, on *mount) error {
	st, err := on.serving()
	if err != nil {
		return err
	}
	if volume.IsReference(records[0]) {
		in.packed.add(st, it.Copies, records)
		return nil
	}
	missing, err := missingWrites(st, records)
	if err == nil {
		err = in.t.fetchWrites(ctx, in.from, slot, st, missing, in.cold)
	}
	if err == nil {
		in.stores.start(st, records, volume.AdoptOptions{Cold: in.cold, Copies: it.Copies, New: in.anew})
	}
	return err
}

// wait returns when all records are durable, or have failed.
func (in *intake) wait(ctx context.Context) (gain, error) {
	in.stores.fail(in.packed.take(ctx))
	return in.gained, in.stores.wait()
}

// missingWrites is Store.Missing, which verifies the records, but costs little if they refer to no extents.
func missingWrites(st *volume.Store, records [][]byte) ([]volume.WriteRange, error) {
	for _, r := range records {
		if writes, err := volume.CommitWrites(r); err != nil || len(writes) > 0 {
			return st.Missing(records)
		}
	}
	return nil, nil
}
