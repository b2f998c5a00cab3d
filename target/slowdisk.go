package target

import (
	"slices"

	"github.com/ais/ais"
)

// ReadsSlowly reports whether another node should serve the reads of a key if it can: here they would need a disk that
// is slow, or get-from-neighbor in place of one that has paused.
func (t *Target) ReadsSlowly(bucket ais.BucketID, name string) bool {
	copies := t.opt.Copies(bucket)
	v := t.disks.View(t.slotOf(bucket, name), copies)
	if v.Lost != nil && !v.InSync.Has(copies) && slices.Contains(t.Paused(), v.Lost.Path.ID) {
		return true
	}
	return v.LeadDisk(copies).Path.Slow() && v.FasterMirror(copies) == nil
}

// avoidSlowDisk lets a read use another local replica if the lead disk is slow. Like a replica on another node, that disk
// answers only for a key whose records are all committed.
func (o *operation) avoidSlowDisk(t *Target) {
	mirror := t.disks.View(o.s.slot, o.copies).FasterMirror(o.copies)
	if mirror != nil && complete(mirror, o.bucket.ID) == nil {
		o.lead = mirror
		o.mirrored = true
	}
}

// useLead undoes avoidSlowDisk.
func (o *operation) useLead(t *Target) (err error) {
	o.mirrored = false
	o.lead, err = t.disks.Lead(o.s.slot, o.copies)
	return err
}
