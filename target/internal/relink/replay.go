package relink

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// keysFate is what becomes of the keys in a coded set that a store's recovery could not read.
type keysFate int

const (
	keysAwaited   keysFate = iota // the set may become readable
	keysLost                      // the set is gone, and no other can have replaced it
	keysElsewhere                 // the set is gone, but its keys may live on in another
)

// replayDeferred completes recoveries that met unreadable shards. It reports whether there was none.
func (r *Relinker) replayDeferred(ctx context.Context) (indexed bool) {
	anyBucket := func(ais.BucketID) bool { return true }
	indexed = true
	for d := range r.target.Disks() {
		if !d.Store().Incomplete(anyBucket) {
			continue
		}
		indexed = false
		err := r.replayStore(ctx, d.Store())
		if err != nil && ctx.Err() == nil {
			r.log.Warn("cannot index the keys in coded sets", "err", err)
		}
		r.target.Changed()
	}
	return indexed
}

func (r *Relinker) replayStore(ctx context.Context, store *volume.Store) error {
	lossRecorded := false // one record serves all sets
	maySkip := func(ctx context.Context, set ais.SetID) bool {
		fate := r.fateOfKeys(ctx, set)
		switch {
		case fate == keysAwaited:
			return false
		case fate == keysLost:
			r.log.Error("discarding the keys of a lost coded set", "set", set)
		case fate == keysElsewhere && !lossRecorded:
			// The store must stop claiming to have all keys before it skips any.
			if err := store.LoseKeys(set); err != nil {
				return false
			}
			lossRecorded = true
			r.log.Info("the other nodes have removed coded sets that this node refers to: it copies their keys from the other replicas", "set", set)
		}
		return true
	}
	return store.ReplayDeferred(ctx, maySkip)
}

func (r *Relinker) fateOfKeys(ctx context.Context, set ais.SetID) keysFate {
	m := r.target.Map()
	freed := r.sets.Freed(ctx, set)
	node, ok := m.Node(r.self)
	switch {
	case !ok || node.State != cmap.Alive: // a target's map can lag behind its lease, and does not show a return then
		return keysAwaited
	case !freed && !r.sets.Gone(ctx, set):
		return keysAwaited
	case r.target.Map() != m: // the answers may be of another map
		return keysAwaited
	case freed || m.Returned(r.self):
		return keysElsewhere
	default:
		return keysLost
	}
}
