package target

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
)

// mount is one mountpath with its store.
type mount = diskset.Disk

// Disks operates the mountpaths of a target, and reports their state. It is safe for concurrent use.
type Disks struct {
	set         *diskset.Set
	mayResilver func() bool
}

// Disks returns the target's mountpaths.
func (t *Target) Disks() Disks { return Disks{set: t.disks, mayResilver: t.opt.Resilvering} }

// Attach takes a new directory into use. Slots move there in the background.
func (d Disks) Attach(ctx context.Context, dir string, pool mountpath.Pool) (ais.MountpathID, error) {
	return d.set.Attach(ctx, dir, pool)
}

// SetPool puts a mountpath into a pool. Slots move in the background.
func (d Disks) SetPool(ctx context.Context, id ais.MountpathID, pool mountpath.Pool) error {
	return d.set.SetPool(ctx, id, pool)
}

// Retire empties a mountpath, and then takes it out of service: for as long as it is disabled, or for good. What would be
// lost with it is refused, unless it is to go by force: then it goes at once, as if its disk had died.
func (d Disks) Retire(ctx context.Context, id ais.MountpathID, detach, force bool) error {
	return d.set.Retire(ctx, id, detach, force)
}

// Enable takes a mountpath into service again: at dir, if that is not "".
func (d Disks) Enable(ctx context.Context, id ais.MountpathID, dir string) error {
	return d.set.Enable(ctx, id, dir)
}

// Forget accepts that what a lost mountpath held is gone, unless another disk or node has it.
func (d Disks) Forget(ctx context.Context, id ais.MountpathID) error {
	return d.set.Forget(ctx, id)
}

// AcceptLoss accepts that the keys which damage to a mountpath has hidden are gone, unless another disk or node has them.
func (d Disks) AcceptLoss(id ais.MountpathID) error { return d.set.AcceptLoss(id) }

// EraseWithheld removes the objects that only a mountpath had when it returned.
func (d Disks) EraseWithheld(ctx context.Context, id ais.MountpathID) error {
	return d.set.EraseWithheld(ctx, id)
}

// Fail takes a mountpath out of service at once, and ends all waits for it, also if its disk never answers.
func (d Disks) Fail(id ais.MountpathID, reason error) { d.set.Fail(id, reason) }

// Pause is Fail for a disk that hangs. Other disks stand in, but its contents are not rebuilt, and after Enable it gets
// only what it has missed. Fail gives it up.
func (d Disks) Pause(id ais.MountpathID, reason error) { d.set.Pause(id, reason) }

// Paused returns the mountpaths that Pause has taken out of service, and that are still expected back.
func (d Disks) Paused() []ais.MountpathID { return d.set.Paused() }

// Reopening describes a store that rebuilds its index, or waits for space or shards.
type Reopening struct {
	Reason error
	// Rebuilds: the index is being rebuilt. Queued: that waits for other rebuilds.
	Rebuilds, Queued bool
	Percent          int
	// Overdue: requests should no longer wait for it, so it is Paused as soon as another disk can stand in.
	// Stalled: it has made no progress for minutes.
	Overdue, Paused, Stalled bool
}

// MountStatus is the state of one mountpath.
type MountStatus struct {
	Path  *mountpath.Path
	Stats volume.Stats
	Err   error // why it does not serve

	// Leaving are the slots that are to move to other disks. Of these, Waiting need a backfill first, and Failed could
	// not be moved.
	Leaving, Waiting, Failed int
	// Missed are the slots of which it held writes, when it was lost, that the node's other disks still lack.
	Missed int
	// Withheld are the objects that only it had when it returned: see package withheld.
	Withheld int
}

// Status gives the state of all mountpaths.
func (d Disks) Status() (all []MountStatus) { return mountStatuses(d.set.Status()) }

// BriefStatus is Status without Leaving, Waiting and Failed. It looks at no slot, so it suits probes and periodic work.
func (d Disks) BriefStatus() []MountStatus { return mountStatuses(d.set.BriefStatus()) }

func mountStatuses(disks []diskset.DiskStatus) (all []MountStatus) {
	for _, s := range disks {
		all = append(all, MountStatus(s))
	}
	return all
}

// Astray reports whether some slots are not on their assigned mountpaths.
func (d Disks) Astray() bool { return len(d.set.Arrangement().Earlier) > 0 }

// ResilverStatus is how slots move among the mountpaths of this target.
type ResilverStatus struct {
	Epoch      ais.Epoch // of the target's life, and
	Run        uint64    // the number of the run in it
	Start, End time.Time // End zero: it goes on; Start zero: there was none
	SlotsTotal int
	SlotsDone  int
	Objects    int64 // entries and parts copied, and the bytes of them as clients sent them
	Bytes      int64

	// Of those that have not moved: what lacks something that other targets may have moves later; what failed is tried
	// again, and Err says why the newest did.
	SlotsWaiting int
	SlotsFailed  int
	Err          string

	// Unreadable has some keys of which no reachable copy can be read, if nothing else is left to move.
	Unreadable map[ais.BucketID][]string
}

// Resilver returns the status of the newest run.
func (d Disks) Resilver() ResilverStatus { return ResilverStatus(d.set.Resilver()) }

// MayResilver reports whether the operator lets slots move between the disks.
func (d Disks) MayResilver() bool { return d.mayResilver() }

// SetShares has the resilver give some filesystems fewer slots than their sizes call for.
func (d Disks) SetShares(shares mountpath.Shares) { d.set.SetShares(shares) }
