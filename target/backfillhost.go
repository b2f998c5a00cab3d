package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/backfill"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// backfillHost is what the backfill needs of its target: the interfaces of backfill.Options.
type backfillHost struct{ t *Target }

func (h backfillHost) newRunner() *backfill.Runner {
	t := h.t
	return backfill.New(backfill.Options{
		Self: t.opt.Self, Scope: t.scope, Settings: h.settings, Logger: t.opt.Logger, Now: t.opt.Now,
		Disks: t.disks, Budget: t.budget,
		Neighbors: t.neighbors, Peers: t.opt.Peers,
		Cluster: h, Buckets: h, Slots: t.slots, Home: h, Replicator: h, Signal: diskHost{t},
	})
}

func (h backfillHost) settings() backfill.Settings {
	f := h.t.opt.Filling()
	return backfill.Settings{
		Enabled: f.Enabled, Aborted: f.Aborted, Multiplier: max(1, f.Multiplier),
		Calls: neighbor.CallSettings{Compress: f.Compress, Timeout: f.SourceTimeout},
	}
}

func (h backfillHost) Map() *cmap.Map { return h.t.Map() }

func (h backfillHost) Sealed() ais.MapVersion { return h.t.Sealed() }

func (h backfillHost) Incarnation() ais.Epoch { return h.t.clock.Epoch() }

func (h backfillHost) Standing(m *cmap.Map, slot ais.Slot, copies int) *replica.Standing {
	return h.t.standingOf(m, slot, copies)
}

func (h backfillHost) Counts() []int { return h.t.classes() }

func (h backfillHost) Mixed(copies int) []int { return h.t.withMixed(copies) }

func (h backfillHost) Copies(b ais.BucketID) int { return h.t.opt.Copies(b) }

func (h backfillHost) StampedSince(takeover ais.Stamp, it *volume.Item) bool {
	l := looking{t: h.t, since: takeover}
	return l.ownTenure(it)
}

func (h backfillHost) NeedsNewStamps(store *volume.Store, slot ais.Slot, copies int) bool {
	return h.t.needsNewStamps(store, slot, copies)
}

func (h backfillHost) Reconcile(ctx context.Context, m *cmap.Map, above map[ais.Slot]int, failed func(error)) map[ais.Slot]ais.Stamp {
	return h.t.alike(ctx, m, above, failed)
}

func (h backfillHost) Advance(slot ais.Slot, counts []int, since ais.Stamp) {
	if interrupted := h.t.slots.At(slot).CommitBackfill(counts, since); interrupted {
		h.t.news.tell()
	}
}

func (h backfillHost) Replicate(ctx context.Context, tn *tenure, disks []*mount, it *volume.Item) error {
	return h.t.spread(ctx, tn.Standing().Slot, tn, disks, it)
}

func (h backfillHost) Restamp(ctx context.Context, tn *tenure, disks []*mount, it *volume.Item) error {
	return h.t.writeAnew(ctx, h.t.slots.At(tn.Standing().Slot), tn, disks, it, false)
}
