package mountpath

import (
	"context"
	"slices"

	"github.com/ais/ais/mountpath/space"
)

// filesystem is the mountpaths that share their space.
type filesystem struct {
	paths  []*Path
	weight uint32 // the highest of theirs
	size   int64  // bytes; 0 if none of them was measured
}

// filesystems groups mountpaths. One that was missing at the start is a filesystem of its own.
func filesystems(paths []*Path) (all []filesystem) {
	for _, p := range paths {
		i := slices.IndexFunc(all, func(f filesystem) bool { return p.Filesystem() != "" && f.paths[0].filesystem == p.filesystem })
		if i < 0 {
			i, all = len(all), append(all, filesystem{})
		}
		f := &all[i]
		f.paths, f.weight, f.size = append(f.paths, p), max(f.weight, p.Weight), max(f.size, p.size.Load())
	}
	return all
}

// Reserve returns the bytes that clients cannot fill of a filesystem of some size.
type Reserve func(sizeBytes int64) int64

func (r Reserve) usable(sizeBytes int64) int64 { return max(1, sizeBytes-r(sizeBytes)) }

// Size is what a target's mountpaths add up to. Each filesystem counts once. Those that are out of service count too,
// because they may return or be replaced, but not those that are being detached.
type Size struct {
	Weight uint32 // GiB, by the weights of the mountpaths
	Usable int64  // bytes that clients can fill
	// Estimated: a mountpath has been out of service since the start, and Usable has its size from its weight.
	Estimated bool
	Shared    bool // some mountpaths share a filesystem
}

// Size measures the mountpaths.
func (s *Set) Size(ctx context.Context, reserve Reserve) (size Size) {
	s.Usage(ctx, s.Paths())
	all := filesystems(slices.DeleteFunc(slices.Clone(s.Paths()), func(p *Path) bool { return p.State() == Detaching }))
	var bytes, weights int64
	for _, f := range all {
		if f.size > 0 {
			bytes, weights = bytes+f.size, weights+int64(f.weight)
		}
	}
	for _, f := range all {
		if f.size == 0 {
			f.size, size.Estimated = int64(f.weight)*(bytes/max(weights, 1)), true
		}
		size.Weight += f.weight
		size.Usable += reserve.usable(f.size)
		size.Shared = size.Shared || len(f.paths) > 1
	}
	return size
}

// InService returns the bytes that clients can fill on the enabled mountpaths, as they were last measured.
func (s *Set) InService(reserve Reserve) (usable int64) {
	enabled := slices.DeleteFunc(slices.Clone(s.Paths()), func(p *Path) bool { return p.State() != Enabled })
	for _, f := range filesystems(enabled) {
		usable += reserve.usable(f.size)
	}
	return usable
}

// Room returns the bytes that clients can still write to the enabled mountpaths of the main pool, or without one to the others.
func (s *Set) Room() int64 {
	room := map[Pool]int64{}
	counted := map[string]bool{} // filesystems
	for _, p := range s.Paths() {
		if p.State() == Enabled && !counted[p.Filesystem()] {
			counted[p.Filesystem()] = p.Filesystem() != ""
			room[p.Pool()] += max(p.Space.Room(space.Client), 0)
		}
	}
	if main, exists := room[Main]; exists {
		return main
	}
	return room[Capacity]
}
