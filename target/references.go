package target

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/erasure/tally"
	"github.com/ais/ais/target/tolerance"
)

// AddReferences adds to a report the codes that each bucket uses here, and the sets that a question asks for. A disk
// whose index cannot be read counts as damaged.
func (t *Target) AddReferences(r *tolerance.Report, q tolerance.Question) {
	var stores []*volume.Store
	var disks []ais.MountpathID
	for m, st := range t.disks.Serving() {
		stores = append(stores, st)
		disks = append(disks, m.Path.ID)
		addUses(r, st.CodedTotals())
	}
	if r.Unlisted {
		return
	}
	ranges, limit := q.Scope()
	found := flow.Map(len(stores), len(stores), func(i int) references { return referencesOf(stores[i], ranges, limit) })
	for i, refs := range found {
		if refs.err != nil {
			markDamaged(r, disks[i])
		}
		for bucket, sets := range refs.sets {
			r.Sets[bucket] = append(r.Sets[bucket], sets...)
		}
	}
	listed := 0
	for bucket, sets := range r.Sets {
		slices.Sort(sets)
		r.Sets[bucket] = slices.Compact(sets)
		listed += len(r.Sets[bucket])
	}
	if listed > limit {
		r.Unlist()
	}
}

func addUses(r *tolerance.Report, totals []volume.CodedTotal) {
	for _, total := range totals {
		use := tolerance.Use{Bucket: total.Bucket, Code: tally.Code{Data: total.Data, Parity: total.Parity}, Shards: total.Shards}
		at := slices.IndexFunc(r.Uses, func(u tolerance.Use) bool { return u.Bucket == use.Bucket && u.Code == use.Code })
		if at < 0 {
			r.Uses = append(r.Uses, use)
		} else {
			r.Uses[at].Shards = max(r.Uses[at].Shards, use.Shards)
		}
	}
}

func markDamaged(r *tolerance.Report, disk ais.MountpathID) {
	for i := range r.Disks {
		if d := &r.Disks[i]; d.ID == disk && !d.Damaged {
			d.Damaged = true
			r.Damaged++
		}
	}
}

// references is the sets that one store points into, by bucket.
type references struct {
	sets map[ais.BucketID][]ais.SetID
	err  error
}

// A range is read in pages that grow from the first size to the last, because most have one set.
const (
	firstRefsPage = 8
	lastRefsPage  = 4096
)

// referencesOf lists the sets in some ranges. It ends once it has more than limit.
func referencesOf(st *volume.Store, ranges []tolerance.Range, limit int) references {
	found := references{sets: map[ais.BucketID][]ais.SetID{}}
	listed := 0
	for _, r := range ranges {
		from := ais.VolumeID(r.First)
		for size, more := firstRefsPage, true; more && listed <= limit; size = min(4*size, lastRefsPage) {
			var page []volume.ShardRef
			page, found.err = st.ShardRefsFrom(from, size)
			if found.err != nil {
				return found
			}
			more = len(page) == size
			for _, ref := range page {
				set, _ := ref.Volume.Shard()
				if set > r.Last {
					more = false
					break
				}
				from = ref.Volume + 1
				sets := found.sets[ref.Bucket]
				if len(sets) == 0 || sets[len(sets)-1] != set {
					found.sets[ref.Bucket] = append(sets, set)
					listed++
				}
			}
		}
	}
	return found
}
