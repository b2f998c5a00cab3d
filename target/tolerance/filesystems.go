package tolerance

import (
	"maps"
	"slices"

	"github.com/ais/ais/target/erasure/spread"
)

// OnFilesystems converts a target's counts of mountpaths into counts of filesystems. The argument names the filesystem
// of each mountpath in service. Copies are placed without regard to filesystems, so the result assumes the worst:
// they are on the filesystems with the most mountpaths. It does not modify replicas.
func OnFilesystems(replicas []Replicas, filesystems []string) []Replicas {
	mountpaths := map[string]int{}
	for _, f := range filesystems {
		mountpaths[f]++
	}
	if len(mountpaths) == len(filesystems) {
		return replicas
	}
	sizes := slices.Collect(maps.Values(mountpaths))
	replicas = slices.Clone(replicas)
	for i := range replicas {
		disks := slices.Clone(replicas[i].Disks)
		for set, copies := range disks {
			disks[set] = byte(spread.Survives(sizes, int(copies)-1) + 1)
		}
		replicas[i].Disks = disks
	}
	return replicas
}

// filesystems returns the values of Disk.Filesystem among the disks in service.
func (r *Report) filesystems() (all []int) {
	for _, d := range r.Disks {
		if !d.Offline && !slices.Contains(all, d.Filesystem) {
			all = append(all, d.Filesystem)
		}
	}
	return all
}

// closed reports whether no disk on a filesystem takes shards.
func (r *Report) closed(filesystem int) bool {
	return !slices.ContainsFunc(r.Disks, func(d Disk) bool { return d.Filesystem == filesystem && !d.Closed })
}
