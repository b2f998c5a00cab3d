package shard

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

// Of returns which shards of a set are here, a bit for each.
func (f *Folder) Of(set ais.SetID) (intact, damaged uint32) {
	k, m, _ := set.Shape()
	f.mu.Lock()
	defer f.mu.Unlock()
	for r := range f.index.from(set.Volume(0)) {
		of, i := r.id.Shard()
		if of != set || i >= k+m {
			break
		}
		if r.damaged {
			damaged |= 1 << i
		} else {
			intact |= 1 << i
		}
	}
	return intact, damaged
}

// Size returns the bytes of a shard's file, or 0 if there is none. It asks the disk only for a shard that the catalog lacks.
func (f *Folder) Size(v ais.VolumeID) int64 { return f.examine(v).size() }

// Written returns when a shard was written, in Unix nanoseconds, or 0 if that is not known. It asks the disk as Size does.
func (f *Folder) Written(v ais.VolumeID) int64 { return f.examine(v).written }

// examine returns a shard with its size and age, as far as they can be told. It reads none of the file.
func (f *Folder) examine(v ais.VolumeID) row {
	known, err := f.find(v)
	if err != nil || known.units != 0 {
		return known
	}
	one, _, err := f.use(v)
	if err != nil {
		return row{}
	}
	defer f.unuse(one)
	h, err := f.opt.FS.OpenFile(f.name(v), disk.ReadOnly)
	if err != nil {
		return known // Verify reports a file that cannot be read
	}
	size, _ := h.Size()
	written := disk.Modified(h)
	_ = h.Close() // it was only read
	f.learn(one, func(r *row) {
		r.written = written
		if size > 0 && !r.exact {
			r.setSize(size)
		}
	})
	known, _ = f.find(v)
	return known
}

// Measure makes Bytes complete. It has nothing to do once all sizes are known.
func (f *Folder) Measure() {
	f.mu.Lock()
	left := f.index.unmeasured
	f.mu.Unlock()
	for r := range f.rows(0) {
		if left == 0 {
			return
		}
		if r.units == 0 {
			f.examine(r.id)
			left--
		}
	}
}

// Bytes returns the size of the shards that are in the catalog, or were written or measured since Open. It does not use the disk.
func (f *Folder) Bytes() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.index.bytes
}

// Dir returns the directory of the shards.
func (f *Folder) Dir() string { return f.dir }

// Space returns the account from which shards are reserved.
func (f *Folder) Space() *space.Account { return f.opt.Space }

// RoomFor returns the largest file that CreateFor would accept, as the account knows it now.
func (f *Folder) RoomFor(p space.Priority) int64 { return max(0, f.opt.Space.Room(p)-f.headroom(p)) }

// headroom is what a shard leaves to other work of its priority. Coding frees nothing until vacuum has removed the
// copies, so it must not take the space that vacuum needs. In a repair, slots come first: they have no other place,
// and no space is freed before all have arrived. Afterwards a little is left for them, and shards fill 86 % of a disk.
func (f *Folder) headroom(p space.Priority) int64 {
	if p == space.Restore && f.opt.SlotsInPlace != nil && f.opt.SlotsInPlace() {
		return f.opt.Space.Headroom() / 4
	}
	if p == space.Restore {
		return f.opt.Space.Headroom()
	}
	if p != space.Reclaim {
		return 0
	}
	return min(f.opt.Space.Total()/64, f.opt.Space.Reserved()/4)
}
