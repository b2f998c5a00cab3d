package volume

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

const (
	// emptiesKept bounds the empty shards that are known without reading the index.
	emptiesKept = 1024
	// shrunkKept bounds the sets that TakeShrunkSets reports.
	shrunkKept = 4096
)

// shardTable is what a store keeps in memory of data shards: the totals, and those shards that are being read or need
// work. A full disk refers to millions of others, which are only in the index. It never waits for the disk.
type shardTable struct {
	mu      sync.Mutex
	sums    shardSums
	all     shardSum
	buckets map[ais.BucketID]bool // that sums has had

	// The committer keeps these in step with the index.
	leaving map[ais.VolumeID]leaveStage
	lost    map[ais.VolumeID]bool
	empties map[ais.VolumeID]bool // some of shardsEmpty
	refill  ais.VolumeID          // where the next look at that list begins

	pins    map[ais.VolumeID]int
	doubted map[ais.VolumeID]bool
	resting map[ais.VolumeID]time.Time // vacuum leaves it alone until then

	shrunk     map[ais.SetID]int64 // the live bytes that sets have lost
	shrunkMore bool                // and others have too

	deleted atomic.Int64 // see Loans.CodedDeletes

	forgotten atomic.Uint64 // counts the rows that were deleted; it changes under mu
}

// leaveStage is how far the release of a shard has come.
type leaveStage uint8

const (
	releaseBegun leaveStage = 1 // no further record of it is listed, and no tombstone leaves
	releaseEnded leaveStage = 2 // durably: it takes no further reader, and its row goes with the last
)

func newShardTable() *shardTable {
	return &shardTable{sums: shardSums{}, buckets: map[ais.BucketID]bool{}, leaving: map[ais.VolumeID]leaveStage{},
		lost: map[ais.VolumeID]bool{}, empties: map[ais.VolumeID]bool{}, pins: map[ais.VolumeID]int{},
		doubted: map[ais.VolumeID]bool{}, resting: map[ais.VolumeID]time.Time{}, shrunk: map[ais.SetID]int64{}}
}

// publish takes over what a batch has committed, and empties c.
func (t *shardTable) publish(c *shardChanges) {
	if c.rows == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	live := t.all.live
	for code, change := range c.sums {
		t.sums.add(code, change, +1)
		t.all = t.all.plus(change, +1)
		t.buckets[code.bucket] = true
	}
	t.deleted.Add(max(0, live-t.all.live)) // a compaction gains in one set what it loses in another
	for id, change := range c.rows {
		t.follow(id, &change.before, &change.now)
	}
	*c = shardChanges{}
}

func (t *shardTable) follow(id ais.VolumeID, before, now *shardRow) {
	switch {
	case now.leaving():
		t.leaving[id] = max(t.leaving[id], releaseBegun)
	case before.leaving():
		delete(t.leaving, id)
		t.forgotten.Add(1)
	}
	if now.Lost {
		t.lost[id] = true
	} else {
		delete(t.lost, id)
	}
	if !now.empty() {
		delete(t.empties, id)
	} else if len(t.empties) < emptiesKept {
		t.empties[id] = true
	}
	if now.Live >= before.Live {
		return
	}
	set, _ := id.Shard()
	if len(t.shrunk) < shrunkKept || t.shrunk[set] > 0 {
		t.shrunk[set] += before.Live - now.Live
	} else {
		t.shrunkMore = true
	}
}

func (t *shardTable) sumOf(code codeKey) shardSum {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.sums[code]
}

func (t *shardTable) total() shardSum {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.all
}

func (t *shardTable) totals() shardSums {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.sums)
}

// hasHad reports whether the store has referred to a shard since it opened: of a bucket, or with nil of any.
func (t *shardTable) hasHad(bucket *ais.BucketID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if bucket == nil {
		return len(t.buckets) > 0
	}
	return t.buckets[*bucket]
}

// pin keeps the row of a shard, if it has one. It fails for one that is released.
func (t *shardTable) pin(id ais.VolumeID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.leaving[id] == releaseEnded {
		return false
	}
	t.pins[id]++
	return true
}

func (t *shardTable) unpin(id ais.VolumeID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pins[id]--
	if t.pins[id] == 0 {
		delete(t.pins, id)
	}
}

func (t *shardTable) advance(id ais.VolumeID, to leaveStage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.leaving[id] = max(t.leaving[id], to)
}

func (t *shardTable) isLeaving(id ais.VolumeID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.leaving[id] != 0
}

func (t *shardTable) anyLeavingOrLost() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.leaving) > 0 || len(t.lost) > 0
}

// unfinished returns the first shard whose release vacuum should take up again, or 0.
func (t *shardTable) unfinished() (first ais.VolumeID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, stage := range t.leaving {
		if stage == releaseBegun && !t.rests(id) && (first == 0 || id < first) {
			first = id
		}
	}
	return first
}

// unread returns the released shards that have no reader.
func (t *shardTable) unread() (ids []ais.VolumeID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, stage := range t.leaving {
		if stage == releaseEnded && t.pins[id] == 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func (t *shardTable) isLost(id ais.VolumeID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.lost[id]
}

func (t *shardTable) isLostOrDoubted(id ais.VolumeID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.lost[id] || t.doubted[id]
}

func (t *shardTable) doubt(id ais.VolumeID) (end func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.doubted[id] = true
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.doubted, id)
	}
}

// rest has vacuum leave a shard alone for some time from now.
func (t *shardTable) rest(id ais.VolumeID, d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resting[id] = time.Now().Add(d)
}

// endRests forgets the rests that are over.
func (t *shardTable) endRests() {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(t.resting, func(_ ais.VolumeID, until time.Time) bool { return !now.Before(until) })
}

func (t *shardTable) rests(id ais.VolumeID) bool {
	until, ok := t.resting[id]
	return ok && time.Now().Before(until)
}

func (t *shardTable) isResting(id ais.VolumeID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.rests(id)
}

// dueEmpties returns the known empty shards that do not rest, in order of id.
func (t *shardTable) dueEmpties() []ais.VolumeID {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.empties)), t.rests)
}

// wantsEmpties returns for how many more empty shards the index should be asked, and from which id on.
func (t *shardTable) wantsEmpties() (from ais.VolumeID, count int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if int64(len(t.empties)) >= min(t.all.empty, emptiesKept/2) {
		return 0, 0
	}
	return t.refill, emptiesKept - len(t.empties)
}

// addEmpties takes the answer. Going on behind it, the next look need not step over the rows that were deleted meanwhile.
func (t *shardTable) addEmpties(ids []ais.VolumeID, next ais.VolumeID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, id := range ids {
		t.empties[id] = true
	}
	t.refill = next
}

func (t *shardTable) takeShrunk() (sets map[ais.SetID]int64, all bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.shrunk) == 0 {
		return nil, true
	}
	sets, all = t.shrunk, !t.shrunkMore
	t.shrunk = map[ais.SetID]int64{}
	t.shrunkMore = false
	return sets, all
}
