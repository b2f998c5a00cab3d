package shard

import (
	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/space"
)

// Of returns which shards of a set are here, a bit for each.
func (f *Folder) Of(set ais.SetID) (intact, damaged uint32) {
	k, m, _ := set.Shape()
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range k + m {
		switch one := f.files[set.Volume(i)]; {
		case one == nil:
		case one.damaged.Load():
			damaged |= 1 << i
		default:
			intact |= 1 << i
		}
	}
	return intact, damaged
}

// Size returns the bytes of a shard's file, or 0 if there is none. It asks the disk only for a shard that the catalog lacks.
func (f *Folder) Size(v ais.VolumeID) int64 { return f.examine(v).size.Load() }

// Written returns when a shard was written, in Unix nanoseconds, or 0 if that is not known. It asks the disk as Size does.
func (f *Folder) Written(v ais.VolumeID) int64 { return f.examine(v).written.Load() }

// examine returns a shard with its size and age, as far as they can be told. It reads none of the file.
func (f *Folder) examine(v ais.VolumeID) *file {
	one, err := f.find(v)
	if err != nil {
		return &file{}
	}
	if one.size.Load() != 0 {
		return one
	}
	h, err := f.opt.FS.OpenFile(f.name(v), disk.ReadOnly)
	if err != nil {
		return one // Verify reports a file that cannot be read
	}
	size, _ := h.Size()
	one.written.Store(disk.Modified(h))
	_ = h.Close() // it was only read
	f.mu.Lock()
	learned := size > 0 && f.files[v] == one && one.size.CompareAndSwap(0, size)
	if learned {
		f.bytes += size
	}
	f.mu.Unlock()
	if learned {
		f.addToCatalog(v, one)
	}
	return one
}

// Measure makes Bytes complete.
func (f *Folder) Measure() {
	for _, v := range f.List() {
		f.Size(v)
	}
}

// Bytes returns the size of the shards that are in the catalog, or were written or measured since Open. It does not use the disk.
func (f *Folder) Bytes() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.bytes
}

// Dir returns the directory of the shards.
func (f *Folder) Dir() string { return f.dir }

// Space returns the account from which shards are reserved.
func (f *Folder) Space() *space.Account { return f.opt.Space }

// RoomFor returns the largest file that CreateFor would accept, as the account knows it now.
func (f *Folder) RoomFor(p space.Priority) int64 { return max(0, f.opt.Space.Room(p)-f.headroom(p)) }

// headroom is what a shard leaves to other work of its priority. Coding frees nothing until vacuum has removed the
// copies, so it must not take the space that vacuum needs. In a repair, slots come first: they have no other place,
// and no space is freed before all have arrived.
func (f *Folder) headroom(p space.Priority) int64 {
	if p == space.Restore {
		return f.opt.Space.Headroom()
	}
	if p != space.Reclaim {
		return 0
	}
	return min(f.opt.Space.Total()/64, f.opt.Space.Reserved()/4)
}

// Room is nil if Create would accept a body of so many bytes; else Exhausted.
//
// Deprecated: use RoomFor.
func (f *Folder) Room(body int64) error {
	r, err := f.opt.Space.Reserve(space.Client, (&Header{Size: body}).FileSize(), "a shard")
	r.Release()
	return err
}
