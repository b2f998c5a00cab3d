package shard

import (
	"encoding/json"
	"math/bits"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

const (
	// inspectedBase is the file in Options.Dir that holds inspected.times, as a JSON array.
	inspectedBase = "shards.inspected"
	// parts is the number of equal ranges of ids. Ids are random, so each range has about as many shards.
	parts = 256
	// futureSlack leaves the times alone that a running inspection has taken from another node's clock.
	futureSlack = time.Minute
)

// inspected records when the shards were verified. It keeps a time for each range of ids, so its size is fixed.
type inspected struct {
	resetting atomic.Bool // by one of the first shards, which may be finished together
	saving    sync.Mutex  // one write of the file at a time
	// times is guarded by Folder.mu. Every shard of a range was verified or written at or after its time, in Unix milliseconds.
	times [parts]int64
}

// lowerFutureTimes keeps a clock that was ahead from putting off the next inspection.
func (x *inspected) lowerFutureTimes() {
	limit := time.Now().Add(futureSlack).UnixMilli()
	for i, at := range x.times {
		if at > limit {
			x.times[i] = time.Now().UnixMilli()
		}
	}
}

func partOf(v ais.VolumeID) int {
	part, _ := bits.Mul64(uint64(v)<<1, parts) // without the bit that all have
	return int(part)
}

// firstOf returns the lowest id of a part.
func firstOf(part int) ais.VolumeID { return ais.VolumeID(1<<63 + uint64(part)*(1<<63/parts)) }

// Inspection returns since when all shards have been verified or written, in Unix milliseconds, and their size as
// in Bytes. Both are 0 if there is no shard. It does not use the disk.
func (f *Folder) Inspection() (oldest, bytes int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.index.count == 0 {
		return 0, 0
	}
	f.inspected.lowerFutureTimes()
	return slices.Min(f.inspected.times[:]), f.index.bytes
}

// UninspectedBytes returns about how many bytes are in the ranges of ids that were not inspected after since.
func (f *Folder) UninspectedBytes(since int64) int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	due := int64(0)
	for _, inspected := range f.inspected.times {
		if inspected <= since {
			due++
		}
	}
	return f.index.bytes * due / parts
}

// Uninspected returns the shards of the range of ids that has waited longest, or a nil done if every range was
// inspected after since, in Unix milliseconds. The caller verifies them and then calls done, which records that.
func (f *Folder) Uninspected(since int64) (shards []ais.VolumeID, done func() error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	times := f.inspected.times[:]
	part := slices.Index(times, slices.Min(times))
	if times[part] > since || f.index.count == 0 {
		return nil, nil
	}
	for r := range f.index.from(firstOf(part)) {
		if partOf(r.id) != part {
			break
		}
		shards = append(shards, r.id)
	}
	began, empty := max(time.Now().UnixMilli(), since+1), len(shards) == 0
	return shards, func() error {
		f.mu.Lock()
		times[part] = began
		more := slices.Min(times) <= since
		f.mu.Unlock()
		if empty && more { // not worth a sync
			return nil
		}
		return f.saveInspected()
	}
}

// loadInspected reads the times. If there are none, the shards count as verified now.
func (f *Folder) loadInspected() {
	if f.index.count == 0 {
		return
	}
	var times []int64
	b, err := f.opt.FS.ReadFile(path.Join(f.opt.Dir, inspectedBase))
	if err != nil || json.Unmarshal(b, &times) != nil || len(times) != parts {
		f.resetInspected()
		return
	}
	now := time.Now().UnixMilli()
	for i, at := range times {
		f.inspected.times[i] = min(max(at, 1), now)
	}
}

// resetInspected records that all shards are new.
func (f *Folder) resetInspected() {
	now := time.Now().UnixMilli()
	f.mu.Lock()
	for i := range f.inspected.times {
		f.inspected.times[i] = now
	}
	f.mu.Unlock()
	_ = f.saveInspected() // a full disk must still serve; the next inspection saves again, and reports a failure
}

func (f *Folder) saveInspected() error {
	f.inspected.saving.Lock()
	defer f.inspected.saving.Unlock()
	f.mu.Lock()
	times, closed := f.inspected.times, f.closed
	f.mu.Unlock()
	if closed {
		return nil
	}
	b, err := json.Marshal(times)
	if err != nil {
		return err
	}
	name := path.Join(f.opt.Dir, inspectedBase)
	if err := f.opt.FS.WriteFileSync(name, b); err != nil {
		return diskError(name, err)
	}
	return nil
}
