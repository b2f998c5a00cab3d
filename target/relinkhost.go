package target

import (
	"context"
	"iter"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/relink"
)

// relinkHost is a target as relink.Target and relink.Sets.
type relinkHost struct{ t *Target }

func (h relinkHost) Map() *cmap.Map { return h.t.Map() }

func (h relinkHost) InSyncUnder() ais.MapVersion { return h.t.WholeUnder() }

func (h relinkHost) Changed() { h.t.disks.CountsChanged() }

func (h relinkHost) Disks() iter.Seq[relink.Disk] {
	return func(yield func(relink.Disk) bool) {
		for m, store := range h.t.disks.Serving() {
			if !yield(relinkDisk{t: h.t, mount: m, store: store}) {
				return
			}
		}
	}
}

func (h relinkHost) Revivals() uint64 { return h.t.disks.Revivals() }

func (h relinkHost) Relinked(revivals uint64) { h.t.disks.Relinked(revivals) }

func (h relinkHost) Confirmed(ctx context.Context, sets []ais.SetID) []bool {
	return h.t.opt.SetsConfirmed(ctx, sets)
}

func (h relinkHost) Gone(ctx context.Context, set ais.SetID) bool { return h.t.opt.SetGone(ctx, set) }

func (h relinkHost) Freed(ctx context.Context, set ais.SetID) bool {
	return h.t.opt.SetFreed(ctx, set)
}

// relinkDisk is a mountpath with the store that it had when it was listed.
type relinkDisk struct {
	t     *Target
	mount *mount
	store *volume.Store
}

func (d relinkDisk) Store() *volume.Store { return d.store }

func (d relinkDisk) Heal(ctx context.Context, slot ais.Slot) (int, error) {
	return d.t.healRead(ctx, d.mount, slot)
}
