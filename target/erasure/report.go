package erasure

import (
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/erasure/tally"
	"github.com/ais/ais/target/tolerance"
)

// Describe adds all shards and the room of each disk in service to a report. It does not use the disks.
func (s *Sets) Describe(r *tolerance.Report) { s.describeDisks(r, tolerance.Question{}) }

// Answer is Describe for the sets that a question asks for, with the totals of all. It fails until the shards are known.
func (s *Sets) Answer(r *tolerance.Report, q tolerance.Question) error {
	if err := s.opened(); err != nil {
		return err
	}
	s.describeDisks(r, q)
	r.Totals = s.totalsFor(r, q.Totals)
	return nil
}

func (s *Sets) describeDisks(r *tolerance.Report, q tolerance.Question) {
	ranges, limit := q.Scope()
	shelves := *s.shelves.Load()
	states := describe(shelves, forRepair)
	listed := map[ais.SetID]bool{}
	for i := range r.Disks {
		d := &r.Disks[i]
		at := slices.IndexFunc(shelves, func(shelf Shelf) bool { return shelf.Mountpath == d.ID })
		d.Offline = d.Offline || at < 0 // its shards have not been listed, which does not make it empty
		if d.Offline {
			d.Filesystem = len(shelves) + i
			continue
		}
		d.Filesystem = states[at].Filesystem
		d.Closed = states[at].Closed
		d.Room = states[at].Room
		d.Ample = states[at].Ample
		for one := range shardsIn(shelves[at].Folder, ranges) {
			if len(listed) > limit {
				break
			}
			set, _ := one.Volume.Shard()
			listed[set] = true
			if one.Damaged {
				d.DamagedShards = append(d.DamagedShards, one.Volume)
			} else {
				d.Shards = append(d.Shards, one.Volume)
			}
		}
	}
	if len(listed) > limit {
		r.Unlist()
	}
}

// shardsIn returns the shards of a folder whose sets are in some ranges.
func shardsIn(f *shard.Folder, ranges []tolerance.Range) iter.Seq[shard.Listed] {
	return func(yield func(shard.Listed) bool) {
		for _, r := range ranges {
			for one := range f.From(ais.VolumeID(r.First)) {
				if set, _ := one.Volume.Shard(); set > r.Last {
					break
				}
				if !yield(one) {
					return
				}
			}
		}
	}
}

// dueNamed bounds tally.Totals.Due.
const dueNamed = 16

// totalsFor returns the totals for a report. They count as unfinished while they include a disk that has failed.
func (s *Sets) totalsFor(r *tolerance.Report, q tally.Question) *tally.Totals {
	t, shelves := s.counter.totals(q)
	for _, shelf := range shelves {
		inService := func(d tolerance.Disk) bool { return d.ID == shelf.Mountpath && !d.Offline }
		if !slices.ContainsFunc(r.Disks, inService) {
			return &tally.Totals{Shards: t.Shards}
		}
	}
	_, known := s.Due()
	_, moving, _ := s.backlog.size()
	if !known && !t.Usual() { // it has yet to find out
		moving = max(moving, 1)
	}
	t.Moving = int64(moving)
	t.Due = s.backlog.examples(dueNamed)
	return t
}

// ShardSizesIn returns the size of each shard on this node whose set is in some ranges.
func (s *Sets) ShardSizesIn(ranges []tolerance.Range) (all []tolerance.ShardSize) {
	for _, shelf := range *s.shelves.Load() {
		for one := range shardsIn(shelf.Folder, ranges) {
			set, _ := one.Volume.Shard()
			all = append(all, tolerance.ShardSize{Set: set, Bytes: shelf.Folder.Size(one.Volume)})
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
