//go:build linux

package minioserver

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
)

// workingHome is home among the drives that take a write, if one of those has a mountpath. A drive that is dying may still
// show its files from the kernel's cache. The node then takes its directory from the mirror on the other drive.
func workingHome(ctx context.Context, drives []drive, fails func(context.Context, *drive) bool) *drive {
	left := slices.Clone(drives)
	for {
		chosen := home(left)
		left = slices.DeleteFunc(left, func(d drive) bool { return d.path == chosen.path })
		hasHeir := slices.ContainsFunc(left, func(d drive) bool { return len(d.mountpaths) > 0 })
		if !hasHeir || !fails(ctx, chosen) {
			return chosen
		}
	}
}

// failsWrites reports whether the disk of a drive with a store is read-only, gives I/O errors, or hangs. A full one does not fail.
func failsWrites(ctx context.Context, d *drive) bool {
	ctx, cancel := context.WithTimeout(ctx, lookMax)
	defer cancel()
	files := disk.NewAbandonable(disk.OS(), func(error) {})
	defer context.AfterFunc(ctx, files.Abandon)()
	folder := filepath.Join(d.path, StateFolder)
	if !d.hasRecord {
		folder = d.mountpaths[0].Data()
	}
	name := filepath.Join(folder, "probe")
	err := files.WriteFileSync(name, []byte("probe\n"))
	_ = files.Remove(name) // the next probe replaces what is left
	return files.Abandoned() || disk.FaultOf(err) == disk.MajorFault || disk.FaultOf(d.err) == disk.MajorFault
}

// home chooses the drive that has the node's directory, in its StateFolder. It depends on what the drives hold and not on their
// places, so a line may be reordered and disks may be swapped. In order of preference:
//
//  1. a drive on which the node has entered its cluster, and of several the one from the latest start;
//  2. any other drive with a node's record: that start may have found no quorum, because the log on an absent drive was a voter's;
//  3. a drive with a mountpath: the drive that had the record is absent, and this one is certainly mounted;
//  4. the first drive, for a first start.
func home(drives []drive) *drive {
	rank := func(d drive) int {
		switch {
		case d.entered:
			return 3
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

// emptyAmong returns the drives that may be mount points of absent disks.
func emptyAmong(drives []drive) (paths []string) {
	for _, d := range drives {
		if !d.hasRecord && !d.holdsStore() && !ais.IsKind(d.err, ais.Unavailable) { // that one hangs
			paths = append(paths, d.path)
		}
	}
	return paths
}

// AwaitLateHome returns a drive that was absent at Translate, and has the node's directory. The node should then start again
// from that one, whose log may be needed for a quorum. It returns "" once the node has entered its cluster without it, or ctx ends.
func (s *Server) AwaitLateHome(ctx context.Context) string {
	for len(s.empty) > 0 && !nodedir.HasEntered(disk.OS(), filepath.Join(s.Dir, StateFolder)) && flow.Poll(ctx, time.Second) {
		if late := home(lookAtAll(ctx, s.empty)); late.entered {
			return late.path
		}
	}
	return ""
}
