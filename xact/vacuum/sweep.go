package vacuum

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
)

// Sweeper prepares a requested vacuum.
type Sweeper interface {
	// Sweeps returns the sweeps of the disks in service. The state tells them which buckets were removed. An erasing
	// sweep takes any garbage and any tombstone.
	Sweeps(_ job.State, erasing bool) map[ais.MountpathID]Sweep
}

// Sweep is what a requested vacuum does on one disk beyond the automatic rules.
type Sweep interface {
	// Garbage returns the volumes with more than a little garbage, whatever their age, and closes those that are open.
	Garbage(ctx context.Context, alive func()) ([]job.Garbage, error)
	// Unpurged returns the bytes of the tombstones that wait for their purge, or 0 if they are too few to matter.
	Unpurged(ctx context.Context) (int64, error)
	// Unerased returns an error while an erasing sweep has left garbage that was there when it began.
	Unerased() error
	// EndWait keeps files from waiting for a copy of the node, until resume is called. Garbage removes those that do.
	EndWait() (resume func())
	// Finish frees preallocated space and compacts the index.
	Finish(ctx context.Context) error
}

const (
	// sweepRounds bounds the passes over a disk that clients keep writing to. A tombstone can leave only after the
	// records that it deletes, and the first pass may have copied it.
	sweepRounds = 3
	// shardPage is how many data shards a store lists at least while it has more. Such a pass does not count.
	shardPage = 128
	// purgePatience is how long a requested job waits for tombstones. Their purge takes up to three rounds of a minute.
	purgePatience = 4 * time.Minute
)

// erase is the work of a job that leaves no deleted byte. The sets come first, because the volumes have the keys and
// metadata of their records.
func (n Needs) erase(ctx context.Context, env *job.Env, t *job.Task) error {
	for m := env.State.View().Map(); m.Settled() != m.Version(); m = env.State.View().Map() {
		if err := t.Wait(ctx, errUnsettled); err != nil {
			return err
		}
	}
	if err := n.Coder.Compact(ctx, env, t, true); err != nil {
		return err
	}
	return n.sweepDisks(ctx, env, t)
}

var errUnsettled = errors.New("the cluster map has not settled, so some replicas may have missed deletes")

// sweepDisks is the work of a requested job.
func (n Needs) sweepDisks(ctx context.Context, env *job.Env, t *job.Task) error {
	all := n.Sweeper.Sweeps(env.State, Erases(t.Job))
	disks := func() []ais.MountpathID { return slices.Collect(maps.Keys(all)) }
	return job.EachDisk(ctx, t, disks, func(disk ais.MountpathID) error {
		err := n.sweep(ctx, env, t, all[disk])
		if _, serves := n.Sweeper.Sweeps(env.State, false)[disk]; err == nil || !serves {
			return nil
		}
		return fmt.Errorf("mountpath %s: %w", disk, err)
	})
}

func (n Needs) sweep(ctx context.Context, env *job.Env, t *job.Task, w Sweep) error {
	rounds := func() error {
		for round := 0; round < sweepRounds; {
			var listed []job.Garbage
			found, err := n.vacuumAll(ctx, env, t, func() (_ []job.Garbage, err error) {
				listed, err = w.Garbage(ctx, t.Pulse)
				return listed, err
			})
			if err != nil || !found {
				return err
			}
			if countShards(listed) < shardPage {
				round++
			}
		}
		return nil
	}
	if err := rounds(); err != nil {
		return err
	}
	if err := awaitPurge(ctx, env, t, w); err != nil {
		return err
	}
	if err := rounds(); err != nil {
		return err
	}
	for left := w.Unerased(); left != nil; left = w.Unerased() {
		if err := t.Wait(ctx, left); err != nil {
			return err
		}
		if err := rounds(); err != nil {
			return err
		}
	}
	// An index that is left as it is for lack of space is compacted later.
	err := env.WhileUp(ctx, t, nil, w.Finish)
	if ais.IsKind(err, ais.Exhausted) && !Erases(t.Job) {
		return nil
	}
	return err
}

func countShards(all []job.Garbage) (n int) {
	for _, g := range all {
		if g.Volume.Coded() {
			n++
		}
	}
	return n
}

// awaitPurge waits while a purge can be expected to release many tombstones.
func awaitPurge(ctx context.Context, env *job.Env, t *job.Task, w Sweep) error {
	for began := time.Now(); time.Since(began) < purgePatience; {
		bytes, err := w.Unpurged(ctx)
		if m := env.State.View().Map(); err != nil || bytes == 0 || m.Settled() != m.Version() {
			return err
		}
		if err := t.Wait(ctx, fmt.Errorf("%d bytes of tombstones are too recent to be purged", bytes)); err != nil {
			return err
		}
	}
	return nil
}
