package mapsync

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

const (
	departureAgain = 2 * time.Second
	surveyRest     = 20 // times the duration of a survey, so that a large cluster is asked less often
)

func (k *Keeper) leaving() bool {
	me, ok := k.Replica.View().Map().Node(k.State.Self())
	return ok && me.State == cmap.Decommission
}

// mayLeave reports whether no coded set needs this target. A decommission moves nothing off a disk that is out of service,
// and the operator erases the machine once it has left the map. So such a disk holds it back until a survey has cleared it.
// So does a damaged shard, which cannot move.
func (k *Keeper) mayLeave() bool {
	return k.knownEmpty() || k.dispensable.Load() && k.sets.NoneIntact()
}

// knownEmpty reports whether all disks have been listed, and hold no shard.
func (k *Keeper) knownEmpty() bool {
	var ids []ais.MountpathID
	for _, p := range k.Dir.Disks.Paths() {
		ids = append(ids, p.ID)
	}
	return k.sets.VacantOn(ids)
}

// WatchDeparture asks whether the other targets have all data, once only disks out of service, or damaged shards of
// freed sets, keep this one from leaving.
func (k *Keeper) WatchDeparture(ctx context.Context, dispensable func(context.Context) bool) error {
	warned := false
	for ctx.Err() == nil {
		changed := k.State.Changed()
		if !k.leaving() {
			k.dispensable.Store(false)
			warned = false
			flow.Wait(ctx, changed)
			continue
		}
		began := time.Now()
		inDoubt := k.sets.NoneIntact() && !k.knownEmpty()
		cleared := inDoubt && dispensable(ctx) && k.sets.AllAbandoned(ctx) // in this order: a backfill may bring references
		k.dispensable.Store(cleared)
		if inDoubt && !cleared && !warned {
			warned = true
			k.Log.Warn("the decommission waits for data that the other nodes lack: if nothing moves any more, enable the disk that is out of service, or look for damaged shards")
		}
		_ = flow.Sleep(ctx, max(departureAgain, surveyRest*time.Since(began)))
	}
	return nil
}
