package target

import (
	"slices"
	"time"

	"github.com/ais/ais"
)

// ReadsSlowly reports whether another node should serve the reads of a key if it can: here they would need a disk that
// is slow, or get-from-neighbor in place of one that has paused.
func (t *Target) ReadsSlowly(bucket ais.BucketID, name string) bool {
	copies := t.opt.Copies(bucket)
	slot := t.slotOf(bucket, name)
	v := t.disks.View(slot, copies)
	if v.InSync.Has(copies) {
		return v.LeadDisk(copies).Path.Slow() && v.FasterMirror(copies) == nil
	}
	paused := v.Lost != nil && slices.Contains(t.disks.Paused(), v.Lost.Path.ID)
	return paused || slices.ContainsFunc(t.disks.Holders(slot), func(m *mount) bool { return m.Path.Slow() })
}

// Bypass pauses a slow disk if every copy in the cluster is in sync, and reports whether it has. After Enable its records
// can be read again, but new ones go to the other disks for as long as Bypassed.
func (t *Target) Bypass(id ais.MountpathID, reason error, limit time.Duration) bool {
	return t.WholeUnder() == t.Map().Version() && t.disks.Bypass(id, reason, limit)
}

// Bypassed reports whether a disk has returned after Bypass, and gets no writes yet. That ends when it is no longer slow,
// at the limit, and with any other change of the cluster map or of the target's disks.
func (t *Target) Bypassed(id ais.MountpathID) bool { return t.disks.Bypassed(id) }

// avoidSlowDisk lets a read use another local replica if the lead disk is slow. Like a replica on another node, that disk
// answers only for a key whose records are all committed.
func (o *operation) avoidSlowDisk(t *Target) {
	mirror := t.disks.View(o.s.ID(), o.copies).FasterMirror(o.copies)
	if mirror != nil && complete(mirror, o.bucket.ID) == nil {
		o.lead = mirror
		o.mirrored = true
	}
}

// useLead undoes avoidSlowDisk.
func (o *operation) useLead(t *Target) (err error) {
	o.mirrored = false
	o.lead, err = t.disks.Lead(o.s.ID(), o.copies)
	return err
}

// Hanging reports whether the store of a disk that is out of service is still in use, and whether the target is held up
// meanwhile: it has not followed the newest map, or other nodes cannot read from it. It does not wait for any disk.
func (t *Target) Hanging() (diskHangs, heldUp bool) {
	if !t.disks.Hanging() {
		return false, false
	}
	return true, t.Sealed() < t.Map().Version() || !t.AllReady() || !t.disks.CanPin()
}
