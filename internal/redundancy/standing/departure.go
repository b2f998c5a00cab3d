package standing

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/mountpath"
)

const (
	departureAgain = 2 * time.Second
	surveyRest     = 20 // times the duration of a survey, so that a large cluster is asked less often
)

// departure keeps a target in decommission from leaving with a disk that is out of service and may still be needed. A
// decommission moves nothing off such a disk, and the operator erases the machine once it has left the map.
type departure struct {
	dispensable atomic.Bool // as the last survey says
}

func (d *departure) waits(disks *mountpath.Set) bool {
	return anyOffline(disks) && !d.dispensable.Load()
}

func anyOffline(disks *mountpath.Set) bool {
	return slices.ContainsFunc(disks.Paths(), func(p *mountpath.Path) bool { return !p.State().Readable() || p.Err() != nil })
}

func (k *Keeper) leaving() bool {
	me, ok := k.Replica.View().Map().Node(k.State.Self())
	return ok && me.State == cmap.Decommission
}

// WatchDeparture asks whether the other targets have all data, while this one leaves with a disk out of service.
func (k *Keeper) WatchDeparture(ctx context.Context, dispensable func(context.Context) bool) error {
	warned := false
	for ctx.Err() == nil {
		changed := k.State.Changed()
		if !k.leaving() {
			k.departure.dispensable.Store(false)
			warned = false
			flow.Wait(ctx, changed)
			continue
		}
		began := time.Now()
		k.departure.dispensable.Store(anyOffline(k.Dir.Disks) && dispensable(ctx))
		if !warned && k.departure.waits(k.Dir.Disks) && k.sets.Vacant() {
			warned = true
			k.Log.Warn("the decommission waits for data that may lie only on a disk that is out of service: enable the disk, or forget it with --force")
		}
		_ = flow.Sleep(ctx, max(departureAgain, surveyRest*time.Since(began)))
	}
	return nil
}
