package vacuum

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/ec"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

// Name is the name of the kind.
const Name = "vacuum"

const parameterAll = "all"

// Erases reports whether a job is a vacuum that leaves no deleted byte. It needs every target, even one that is away.
func Erases(x *control.Xaction) bool { return x.Kind == Name && x.Parameters[parameterAll] != "" }

func check(s job.Start) error {
	if Erases(s.Job) && s.Job.Scope.Target != 0 {
		return job.Refuse(ais.Invalid, "%s: all takes no target, because shards and replicas are on other nodes too", Name)
	}
	return nil
}

// Needs is what the kind needs from its node.
type Needs struct {
	Volumes Volumes
	Sweeper Sweeper    // without one, a requested vacuum follows the automatic rules
	Coder   pack.Coder // compacts coded sets
}

// Volumes reclaims space in the volumes on this target's disks.
type Volumes interface {
	// Garbage returns the volumes that are worth a vacuum, the most urgent of each disk first.
	Garbage() []job.Garbage
	// Vacuum moves the live records out of a volume and removes it. walked gets the position in the volume.
	Vacuum(ctx context.Context, at ais.MountpathID, id ais.VolumeID, walked func(bytes int64)) error
}

// New returns the kind. It vacuums one volume at a time on each disk, all disks at once. The store records how far each volume is, so the
// job needs no checkpoint.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Reclaim the space of deleted and overwritten objects",
		Way: job.Partitioned, Scope: job.OfTarget, Startable: true,
		Parameters: []job.Parameter{
			{Name: job.ParameterTarget, Says: "the ID of one target; all targets by default"},
			{Name: job.ParameterMountpath, Says: "the ID of one of its mountpaths; all by default"},
			{Name: parameterAll, Flag: true, Says: "remove every deleted byte from volumes and shards, and wait for every node"},
		},
		Tries: 3, Step: 2 * time.Minute, Batch: 4, Memory: 8 << 20, Kept: 100, Yields: true,
		Check: check, Detect: n.detect, Work: n.work,
	}
}

// Erasure coding empties volumes gradually. Automatic vacuum therefore waits for it, up to encodingWait, unless
// encodedDead percent of the volume are dead already.
const (
	encodedDead  = 90
	encodingWait = 10 * time.Minute
)

// volumeID identifies a volume on this node.
type volumeID struct {
	disk   ais.MountpathID
	volume ais.VolumeID
}

// due returns the volumes that automatic vacuum should work on now.
func (n Needs) due(env *job.Env, now time.Time) []job.Garbage {
	encoding := slices.ContainsFunc(env.State.View().Xactions(), func(x *control.Xaction) bool { return x.Kind == ec.Name && !x.State.Finished() })
	return slices.DeleteFunc(n.Volumes.Garbage(), func(g job.Garbage) bool {
		return encoding && g.Dead < encodedDead && now.Sub(env.FirstSeen(volumeID{g.Mountpath, g.Volume}, now)) < encodingWait
	})
}

func (n Needs) detect(env *job.Env, now time.Time) []job.Candidate {
	all := n.due(env, now)
	if len(all) == 0 {
		if reason, priority := n.Coder.CompactionDue(); reason != "" {
			return []job.Candidate{{Kind: Name, Scope: control.XactionScope{Target: env.Self}, Priority: priority, Reason: reason}}
		}
		return nil
	}
	worst := slices.MaxFunc(all, func(a, b job.Garbage) int { return a.Dead - b.Dead })
	return []job.Candidate{{Kind: Name, Scope: control.XactionScope{Target: env.Self}, Priority: worst.Dead,
		Reason: fmt.Sprintf("volumes to vacuum: %d; volume %s: %s", len(all), worst.Volume, worst.Reason)}}
}

// work counts volumes as the job's objects. An automatic job also takes up the garbage that appears meanwhile.
func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	if !job.Automatic(t.Job) && n.Sweeper != nil {
		for disk, w := range n.Sweeper.Sweeps(env.State, false) {
			if only := t.Job.Scope.Mountpath; only != 0 && only != disk {
				continue
			}
			defer w.EndWait()()
		}
	}
	if Erases(t.Job) {
		return n.erase(ctx, env, t)
	}
	err := n.vacuumDisks(ctx, env, t)
	if t.Job.Scope.Mountpath != 0 || t.Job.Scope.Volume != 0 || ctx.Err() != nil {
		return err
	}
	return cmp.Or(err, n.Coder.Compact(ctx, env, t, false))
}

func (n Needs) vacuumDisks(ctx context.Context, env *job.Env, t *job.Task) error {
	garbage := n.Volumes.Garbage
	switch {
	case job.Automatic(t.Job):
		garbage = func() []job.Garbage { return n.due(env, time.Now()) }
	case t.Job.Scope.Volume == 0 && n.Sweeper != nil:
		return n.sweepDisks(ctx, env, t)
	}
	disks := func() (all []ais.MountpathID) {
		for _, g := range garbage() {
			all = append(all, g.Mountpath)
		}
		return all
	}
	return job.EachDisk(ctx, t, disks, func(disk ais.MountpathID) error {
		_, err := n.vacuumAll(ctx, env, t, func() ([]job.Garbage, error) {
			return slices.DeleteFunc(garbage(), func(g job.Garbage) bool {
				return g.Mountpath != disk || t.Job.Scope.Volume != 0 && t.Job.Scope.Volume != g.Volume
			}), nil
		})
		return err
	})
}

// vacuumAll vacuums the listed volumes of a disk, and reports whether there were any. While one lacks space, it waits and
// lists them again, because other volumes may have made room or become due.
func (n Needs) vacuumAll(ctx context.Context, env *job.Env, t *job.Task, list func() ([]job.Garbage, error)) (found bool, failed error) {
	expected := map[ais.VolumeID]bool{}
	for {
		volumes, err := list()
		if err != nil {
			return found, err
		}
		known := len(expected)
		for _, g := range volumes {
			expected[g.Volume], found = true, true
		}
		t.ExpectMore(int64(len(expected)-known), 0)
		var short error
		for _, g := range volumes {
			switch err := n.vacuum(ctx, env, t, g); {
			case ctx.Err() != nil:
				return found, context.Cause(ctx)
			case ais.IsKind(err, ais.Exhausted):
				short = cmp.Or(short, fmt.Errorf("no space for %w", err))
			default:
				failed = cmp.Or(failed, err)
			}
		}
		if short == nil || failed != nil {
			return found, failed
		}
		if err := t.Wait(ctx, short); err != nil {
			return found, err
		}
	}
}

func (n Needs) vacuum(ctx context.Context, env *job.Env, t *job.Task, g job.Garbage) error {
	position := int64(0)
	walked := func(bytes int64) {
		if bytes > position { // the store also reports a position that has not moved
			t.Done(0, bytes-position)
			position = bytes
		}
	}
	err := env.Scratch(ctx, t, g.Live, func() error {
		return env.Compute(ctx, t, func() error { return n.Volumes.Vacuum(ctx, g.Mountpath, g.Volume, walked) })
	})
	switch {
	case err == nil:
		t.Done(1, 0)
	case !ais.IsKind(err, ais.Precondition): // otherwise the volume is no longer eligible
		return fmt.Errorf("volume %s of mountpath %s: %w", g.Volume, g.Mountpath, err)
	}
	return nil
}
