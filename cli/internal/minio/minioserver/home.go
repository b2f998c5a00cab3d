//go:build linux

package minioserver

import (
	"cmp"
	"slices"
)

// home chooses the drive that has the node's directory, in its StateFolder. It depends on what the drives hold and not on their
// places, so a line may be reordered and disks may be swapped. In order of preference:
//
//  1. a drive with a node's record, and of several the one from the latest start;
//  2. a drive with a mountpath: the drive that had the record is absent, and this one is certainly mounted;
//  3. the first drive, for a first start.
func home(drives []drive) *drive {
	rank := func(d drive) int {
		switch {
		case d.hasRecord:
			return 2
		case len(d.mountpaths) > 0:
			return 1
		}
		return 0
	}
	best := slices.MaxFunc(drives, func(a, b drive) int { // of equals, the first
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.record.Epoch, b.record.Epoch))
	})
	return &best
}
