package dispatch

import (
	"context"
	"log/slog"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
)

// deletesEvery is the shortest time between two searches for interrupted bucket deletes.
const deletesEvery = time.Second

// Deletes rolls back interrupted bucket deletes, so that the buckets accept writes again.
type Deletes struct {
	State   *nodestate.State
	Buckets *control.Buckets
	Log     *slog.Logger
}

// Orphaned rolls back the deletes whose node is gone, after each change of the map. The primary runs it until ctx ends.
func (d Deletes) Orphaned(ctx context.Context) {
	for {
		version := d.State.Map().Version()
		if err := d.Buckets.Recover(ctx); err == nil {
			_ = d.State.Await(ctx, func(v *control.View) bool { return v.Map().Version() != version }) // Sleep checks ctx
		} else if ctx.Err() == nil {
			d.Log.Warn("cannot roll back interrupted bucket deletes yet", "err", err)
		}
		if flow.Sleep(ctx, deletesEvery) != nil {
			return
		}
	}
}

// Own rolls back the deletes that this node began and could not finish. Every node runs it until ctx ends.
func (d Deletes) Own(ctx context.Context) error {
	for flow.Poll(ctx, deletesEvery) {
		if err := d.Buckets.EndDeletes(ctx); err != nil && ctx.Err() == nil {
			d.Log.Info("cannot roll back interrupted bucket deletes yet", "err", err)
		}
	}
	return nil
}
