package erasure

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/stripe"
)

// Folders reads coded sets from the disks of stopped nodes, without a map or a network. It implements volume.Shards and
// volume.RawShards, and is safe for concurrent use.
type Folders struct {
	all []*shard.Folder // of shard.OpenUnlisted
	codes
}

// NewFolders returns a reader of folders that shard.OpenUnlisted has made.
func NewFolders(all []*shard.Folder) *Folders { return &Folders{all: all} }

// Hold implements volume.Shards. Nothing removes a set from these disks.
func (f *Folders) Hold(context.Context, ais.SetID) error { return nil }

// HasSet implements volume.Options.HasSet.
func (f *Folders) HasSet(set ais.SetID) bool {
	data, parity, _ := set.Shape()
	found := 0
	for i := range data + parity {
		v := set.Volume(i)
		if slices.ContainsFunc(f.all, func(folder *shard.Folder) bool { return folder.Has(v) || folder.Discover(v) }) {
			found++
		}
	}
	return found >= data
}

// ReadShard implements volume.Shards.
func (f *Folders) ReadShard(v ais.VolumeID, p []byte, off int64) error {
	return f.read(v, p, off, true)
}

// ReadShardRaw implements volume.RawShards.
func (f *Folders) ReadShardRaw(v ais.VolumeID, p []byte, off int64) error {
	return f.read(v, p, off, false)
}

func (f *Folders) read(v ais.VolumeID, p []byte, off int64, verified bool) error {
	set, _ := v.Shard()
	data, _, err := shapeOf(set)
	if err != nil {
		return err
	}
	if !stripe.Is(v) {
		return f.readOrCompute(v, room{p}, off, verified)
	}
	off -= shard.HeaderSize
	width := stripe.Width(data)
	for i := range data {
		pieces := slices.Collect(width.Pieces(i, p, off))
		if err := f.readOrCompute(set.Volume(i), pieces, shard.HeaderSize+width.Before(i, off), verified); err != nil {
			return err
		}
	}
	return nil
}

// readOrCompute works block by block after a failure, so that every shard of a set may have some damage.
func (f *Folders) readOrCompute(v ais.VolumeID, into room, off int64, verified bool) error {
	if into.size() == 0 || f.readCopy(v, into, off, verified) == nil {
		return nil
	}
	for at, size := 0, into.size(); at < size; {
		from := off + int64(at)
		end := min(size, at+int(shard.BlockSize-(from-shard.HeaderSize)%shard.BlockSize))
		if err := f.computeBlock(v, into.slice(at, end), from); err != nil {
			return err
		}
		at = end
	}
	return nil
}

// computeBlock fills a range within one block from the first shards that have it intact, which may include v itself.
func (f *Folders) computeBlock(v ais.VolumeID, into room, off int64) error {
	set, wanted := v.Shard()
	data, parity, _ := set.Shape()
	pieces := make([][]byte, data+parity)
	var reason error
	got := 0
	for i := 0; i < len(pieces) && got < data; i++ {
		piece := bufpool.Get(into.size())
		if err := f.readCopy(set.Volume(i), room{piece}, off, true); err != nil {
			reason = cmp.Or(reason, err)
			bufpool.Put(piece)
			continue
		}
		pieces[i] = piece
		got++
	}
	if got < data && pieces[wanted] == nil {
		return ais.Errorf(ais.Unavailable, "coded set %s: %d of its %d shards can be read, %d are needed: %w", set, got, len(pieces), data, reason)
	}
	if pieces[wanted] == nil {
		if _, err := f.reconstruct(set, 1<<wanted, pieces, into.size()); err != nil {
			return err
		}
	}
	into.fill(pieces[wanted])
	for _, piece := range pieces {
		bufpool.Put(piece)
	}
	return nil
}

// readCopy reads from any disk that has the shard. It first tries those on which it was found before.
func (f *Folders) readCopy(v ais.VolumeID, into room, off int64, verified bool) (err error) {
	for _, has := range []func(*shard.Folder, ais.VolumeID) bool{(*shard.Folder).Has, discovers} {
		for _, folder := range f.all {
			if !has(folder, v) {
				continue
			}
			if err = folder.ReadAs(disktime.Client, v, into, off, verified); err == nil {
				return nil
			}
		}
	}
	if err == nil {
		return ais.Errorf(ais.NotFound, "shard %s is on none of the disks", v)
	}
	return err
}

func discovers(f *shard.Folder, v ais.VolumeID) bool { return !f.Has(v) && f.Discover(v) }
