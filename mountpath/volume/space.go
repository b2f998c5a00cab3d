package volume

import (
	"context"
	"sync/atomic"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/space"
)

// storeSpace connects a store with the account of its disk.
type storeSpace struct {
	*space.Account
	s           *Store
	indexBytes  atomic.Int64 // at the last look
	flushed     atomic.Int64 // bytes of records that flushes have covered since watermarks.save
	compactions compactions
	stalled     int          // consecutive ticks of run with next to no room for space.Reclaim
	closing     atomic.Int32 // consecutive ticks in which seekRefuge has waited for writes; no new one begins
}

// Space returns the account from which every writer of the store's disk reserves.
func (s *Store) Space() *space.Account { return s.space.Account }

// DiskBytes returns the space that the store's volumes, spare files and index take, and the shards that wait. Even a separate index may be on the
// same filesystem. It does not wait for the disk.
func (s *Store) DiskBytes() int64 {
	return s.volumes.fileBytes() + s.space.Spares().Bytes() + s.space.LeftoverBytes() + s.space.indexBytes.Load()
}

// writerOf names the writers of a store in a space.Shortage.
func writerOf(p space.Priority) string {
	switch p {
	case space.Client:
		return "a write"
	case space.Restore:
		return "copying data (backfill, resilver or repair)"
	}
	return "completing or changing an object"
}

// admit reserves the bytes of a record.
func (a *storeSpace) admit(p space.Priority, bytes int64) (space.Reservation, error) {
	who := writerOf(p)
	if p == space.Restore {
		p = a.ForReplica(bytes)
	}
	r, err := a.Reserve(p, bytes, who)
	if err != nil && a.s.protects() {
		r, err = a.reserveKept(p, bytes, who)
	}
	if err != nil {
		a.s.wakeKeeper()
	}
	return r, a.s.diskError(err)
}

// owe notes bytes that the index has taken in, and has the keeper flush them while they fit.
func (a *storeSpace) owe(bytes int) {
	if !a.s.place.separate && a.Owe(int64(bytes)) {
		a.s.wakeKeeper()
	}
}

// look measures the filesystem and the index.
func (a *storeSpace) look() error {
	if db := a.s.db; db != nil {
		a.indexBytes.Store(int64(kv.Unwrap(db).Metrics().DiskSpaceUsage()))
	}
	return a.s.diskError(a.Refresh())
}

// tend is look, and keeps the ballast.
func (a *storeSpace) tend() error {
	if a.s.opt.Space == nil {
		return a.look()
	}
	return a.s.diskError(a.Tend(a.indexBytes.Load()))
}

// run tends the account. It is not the keeper's work, because the keeper may be waiting for space.
func (a *storeSpace) run(ctx context.Context) {
	for failed := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-flow.Tick(keeperTick):
		}
		err := a.tend()
		if err == nil && a.s.opt.Space != nil {
			err = a.Spares().Tend()
		}
		if err != nil && !failed {
			a.s.opt.Logger.Warn("cannot set space aside", "mountpath", a.s.opt.Mountpath, "err", err)
		}
		failed = err != nil
		a.seekRefuge()
	}
}

// indexRoomMax is the room that the compactions of a large index need, because each rewrites only a part of it.
const indexRoomMax = 1 << 30

// reserveOf is the account's rule for the reserve. Deletes enlarge the index until a compaction has run, which may
// rewrite all of a small one. Without room for both, a disk with many small objects could not be emptied.
func (a *storeSpace) reserveOf(total int64) int64 {
	index := a.indexBytes.Load()
	reserve := a.s.config.Load().Reserve(total, index)
	if index == 0 || a.s.place.separate { // the place is fixed before the index is first measured
		return reserve
	}
	return max(reserve, min(2*index, indexRoomMax, total/2))
}
