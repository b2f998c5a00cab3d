package receive

import (
	"context"

	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// Extent stores an extent of a write whose record will follow. The end of a body, which has no extent, is refused if
// the disk has no room for its priority: the home has not sent the record yet, and can still give the write up.
func Extent(ctx context.Context, st *volume.Store, x *replica.Extent) (err error) {
	if x.Epoch == replica.EpochOwed {
		ctx = space.Raise(ctx, space.Reclaim)
	}
	switch {
	case x.Drop:
		st.DropWrite(x.Write)
		return nil
	case volume.IsReference(x.Record):
		err = st.Take(ctx, [][]byte{x.Record}, volume.TakeOptions{})
	case len(x.Record) > 0:
		err = st.AdoptExtent(ctx, x.Write, x.Record, false)
	}
	if err != nil || !x.Last {
		return err
	}
	if err := st.SyncWrite(ctx, x.Write); err != nil || len(x.Record) > 0 {
		return err
	}
	return st.Space().Refuses(space.PriorityOf(ctx), "a write")
}
