package coded

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/tolerance"
)

// Describe adds the shards and the room of each disk in service to a report. It does not use the disks.
func (s *Sets) Describe(r *tolerance.Report) {
	shelves := *s.shelves.Load()
	states := describe(shelves, forRepair)
	for i := range r.Disks {
		d := &r.Disks[i]
		at := slices.IndexFunc(shelves, func(shelf Shelf) bool { return shelf.Mountpath == d.ID })
		if at < 0 || d.Offline {
			d.Filesystem = len(shelves) + i
			continue
		}
		folder := shelves[at].Folder
		d.Shards = slices.DeleteFunc(slices.Clone(folder.List()), folder.Damaged)
		d.Filesystem = states[at].Filesystem
		d.Closed = states[at].Closed
		d.Room = states[at].Room
		d.Ample = states[at].Ample
	}
}

// ShardSizes returns the size of each shard on this node.
func (s *Sets) ShardSizes() (all []tolerance.ShardSize) {
	for _, shelf := range *s.shelves.Load() {
		for _, v := range shelf.Folder.List() {
			set, _ := v.Shard()
			all = append(all, tolerance.ShardSize{Set: set, Bytes: shelf.Folder.Size(v)})
		}
	}
	return all
}

// Remind has Run look after some sets soon.
func (s *Sets) Remind(sets []ais.SetID) {
	for _, set := range sets {
		s.hurtSet(set.Volume(0))
	}
}
