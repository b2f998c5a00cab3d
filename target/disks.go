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

// AttachTo takes a new directory into use. Slots move there in the background.
func (t *Target) AttachTo(ctx context.Context, dir string, pool mountpath.Pool) (ais.MountpathID, error) {
	return t.disks.Attach(ctx, dir, pool)
}

// SetPool puts a mountpath into a pool. Slots move in the background.
func (t *Target) SetPool(ctx context.Context, id ais.MountpathID, pool mountpath.Pool) error {
	return t.disks.SetPool(ctx, id, pool)
}

// Retire empties a mountpath, and then takes it out of service: for as long as it is disabled, or for good. What would be
// lost with it is refused, unless it is to go by force: then it goes at once, as if its disk had died.
func (t *Target) Retire(ctx context.Context, id ais.MountpathID, detach, force bool) error {
	return t.disks.Retire(ctx, id, detach, force)
}

// Enable takes a mountpath into service again: at dir, if that is not "".
func (t *Target) Enable(ctx context.Context, id ais.MountpathID, dir string) error {
	return t.disks.Enable(ctx, id, dir)
}

// Forget accepts that what a lost mountpath held is gone, unless another disk or node has it.
func (t *Target) Forget(ctx context.Context, id ais.MountpathID) error {
	return t.disks.Forget(ctx, id)
}

// Fail takes a mountpath out of service at once, and ends all waits for it, also if its disk never answers.
func (t *Target) Fail(id ais.MountpathID, reason error) { t.disks.Fail(id, reason) }

// Pause is Fail for a disk that hangs. Other disks stand in, but its contents are not rebuilt, and after Enable it gets
// only what it has missed. Fail gives it up.
func (t *Target) Pause(id ais.MountpathID, reason error) { t.disks.Pause(id, reason) }

// Paused returns the mountpaths that Pause has taken out of service, and that are still expected back.
func (t *Target) Paused() []ais.MountpathID { return t.disks.Paused() }

// Hanging reports whether the store of a disk that is out of service is still in use, and whether the target is held up
// meanwhile: it has not followed the newest map, or other nodes cannot read from it. It does not wait for any disk.
func (t *Target) Hanging() (diskHangs, heldUp bool) {
	if !t.disks.Hanging() {
		return false, false
	}
	return true, t.Sealed() < t.Map().Version() || !t.AllReady() || !t.disks.CanPin()
}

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
}

// Status gives the state of all mountpaths.
func (t *Target) Status() (all []MountStatus) { return mountStatuses(t.disks.Status()) }

// BriefStatus is Status without Leaving, Waiting and Failed. It looks at no slot, so it suits probes and periodic work.
func (t *Target) BriefStatus() []MountStatus { return mountStatuses(t.disks.BriefStatus()) }

func mountStatuses(disks []diskset.DiskStatus) (all []MountStatus) {
	for _, s := range disks {
		all = append(all, MountStatus(s))
	}
	return all
}

// Astray reports whether some slots are not on their assigned mountpaths.
func (t *Target) Astray() bool { return len(t.disks.Arrangement().Earlier) > 0 }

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
}

// Resilver returns the status of the newest run.
func (t *Target) Resilver() ResilverStatus { return ResilverStatus(t.disks.Resilver()) }

// MayResilver reports whether the operator lets slots move between the disks.
func (t *Target) MayResilver() bool { return diskHost{t}.MayResilver() }

// SetShares has the resilver give some filesystems fewer slots than their sizes call for.
func (t *Target) SetShares(shares mountpath.Shares) { t.disks.SetShares(shares) }
