package mountpath

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
)

// ShardDisks returns the mountpaths that should serve.
func (s *Set) ShardDisks() (all []shard.Disk) {
	for _, p := range s.Paths() {
		if p.State().Readable() {
			all = append(all, shard.Disk{FS: p.FS, Dir: p.Data()})
		}
	}
	return all
}

// HasSet reports whether the mountpaths have the files of enough shards to read a coded set. A mountpath that should
// serve and cannot be asked may have any.
func (s *Set) HasSet(set ais.SetID) bool {
	data, parity, _ := set.Shape()
	paths := s.Paths()
	found := 0
	for i := 0; i < data+parity && found < data; i++ {
		mayHave := func(p *Path) bool {
			return p.State().Readable() && (p.Err() != nil || shard.OnDisk(p.FS, p.Data(), set.Volume(i)))
		}
		if slices.ContainsFunc(paths, mayHave) {
			found++
		}
	}
	return found == data
}
