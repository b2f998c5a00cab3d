package volume

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// This file is only for bare location lists, which releases up to 0.3.0 wrote without record heads. Recovery reads
// their keys from the shard. If that is unreadable, it defers the list, and the store opens without those keys.
// No tombstone is purged until ReplayDeferred has applied the list, so its records still merge correctly.

// deferredLists mirrors spaceDeferred in memory.
type deferredLists struct {
	mu     sync.RWMutex
	lists  map[ais.LSN]*format.System
	shards map[ais.VolumeID]int // the number of lists of each
}

func (d *deferredLists) any(match func(*format.System) bool) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for _, y := range d.lists {
		if match(y) {
			return true
		}
	}
	return false
}

func (d *deferredLists) listsOf(v ais.VolumeID) int {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.shards[v]
}

func (d *deferredLists) hasShard(v ais.VolumeID) bool { return d.listsOf(v) > 0 }

// buckets returns the buckets that have a deferred list.
func (d *deferredLists) buckets() map[ais.BucketID]bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	buckets := map[ais.BucketID]bool{}
	for _, y := range d.lists {
		buckets[y.Bucket] = true
	}
	return buckets
}

func deferredKey(y *format.System, lsn ais.LSN) []byte {
	return append([]byte{spaceDeferred}, systemKey(nil, y, lsn)...)
}

// Incomplete reports whether the index may lack keys of a bucket for which match is true.
func (s *Store) Incomplete(match func(ais.BucketID) bool) bool {
	return s.taking.Load() > 0 && s.deferred.any(func(y *format.System) bool { return match(y.Bucket) })
}

func (s *Store) noteDeferred(y *format.System, lsn ais.LSN) {
	s.deferred.mu.Lock()
	defer s.deferred.mu.Unlock()
	if s.deferred.lists == nil {
		s.deferred.lists, s.deferred.shards = map[ais.LSN]*format.System{}, map[ais.VolumeID]int{}
	}
	if s.deferred.lists[lsn] == nil {
		s.deferred.lists[lsn] = y
		s.deferred.shards[y.Volume]++
		s.taking.Add(1)
	}
}

func (s *Store) loadDeferred() error {
	return s.forRange([]byte{spaceDeferred}, []byte{spaceDeferred + 1}, func(k, _ []byte) error {
		b := batch{s: s, r: s.db}
		x, ok, err := b.systemRowAt(slices.Clone(k[1:]))
		if err != nil || !ok {
			return err
		}
		y, err := format.DecodeSystem(x.Payload)
		if err == nil {
			s.noteDeferred(&y, x.LSN)
		}
		return err
	})
}

func (s *Store) readList(y *format.System, lsn ais.LSN) (all []taken, err error) {
	err = s.readPlaces(y, lsn, func(_ *window, x *taken) error {
		all = append(all, *x)
		return nil
	})
	return all, err
}

// replayBare applies a bare list during recovery, or defers it.
func (b *batch) replayBare(y *format.System, lsn ais.LSN) error {
	if !b.s.deferred.hasShard(y.Volume) { // an unreadable shard is tried once
		all, err := b.s.readList(y, lsn)
		if err == nil {
			return b.takeAll(all, false)
		}
		if !b.s.opt.DeferShards {
			return err
		}
		if !b.s.Incomplete(func(ais.BucketID) bool { return true }) { // a stopped node can read none of its shards
			b.s.opt.Logger.Warn("opening without the keys in unreadable shards; the node adds them when it can read the shards",
				"mountpath", b.s.opt.Mountpath, "first", y.Volume, "err", err)
		}
	}
	b.key, b.val = append(b.key[:0], deferredKey(y, lsn)...), b.val[:0]
	b.set()
	b.shard(y.Volume).Deferred = true
	b.s.noteDeferred(y, lsn)
	return nil
}

// ReplayDeferred applies the deferred lists whose shards are readable again. It discards those for which gone reports
// that the coded set can never be read again. Only one goroutine may call it at a time.
func (s *Store) ReplayDeferred(ctx context.Context, gone func(context.Context, ais.SetID) bool) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	s.deferred.mu.RLock()
	lists := maps.Clone(s.deferred.lists)
	s.deferred.mu.RUnlock()
	unreadable := map[ais.VolumeID]bool{}
	for _, lsn := range slices.Sorted(maps.Keys(lists)) {
		y := lists[lsn]
		if unreadable[y.Volume] || ctx.Err() != nil {
			continue
		}
		all, readErr := s.readList(y, lsn)
		if set, _ := y.Volume.Shard(); readErr != nil && !gone(ctx, set) {
			unreadable[y.Volume] = true
			continue
		}
		err := s.commitFunc(func(b *batch) error {
			b.key = append(b.key[:0], deferredKey(y, lsn)...)
			b.del()
			b.shard(y.Volume).Deferred = s.deferred.listsOf(y.Volume) > 1
			if readErr != nil {
				s.opt.Logger.Debug("discarding a location list", "shard", y.Volume, "bucket", y.Bucket, "records", len(y.Places))
				return b.dropSystem(systemKey(nil, y, lsn))
			}
			return b.takeLate(all)
		})
		if err != nil {
			return err
		}
		s.deferred.mu.Lock()
		delete(s.deferred.lists, lsn)
		if s.deferred.shards[y.Volume]--; s.deferred.shards[y.Volume] == 0 {
			delete(s.deferred.shards, y.Volume)
		}
		s.deferred.mu.Unlock()
		s.taking.Add(-1)
	}
	return nil
}

// takeLate applies listed records after recovery. The entries that name extents are in the index already, so an
// extent is wanted only if one of them names it.
func (b *batch) takeLate(all []taken) error {
	named := map[ais.Slot]map[ais.WriteID]bool{}
	for i := range all {
		x := &all[i]
		extent := x.rec.Type == format.TypeExtent
		if extent && named[x.rec.Slot] == nil {
			var err error
			if named[x.rec.Slot], err = b.namedWrites(x.rec.Slot); err != nil {
				return err
			}
		}
		wanted := !extent || named[x.rec.Slot][x.rec.Write]
		if err := b.take(x, !wanted); err != nil {
			return err
		}
		if extent && wanted {
			b.unstage([]writeOf{{ID: x.rec.Write}})
		}
	}
	return nil
}

// namedWrites returns the writes that the entries and parts of a slot refer to.
func (b *batch) namedWrites(slot ais.Slot) (map[ais.WriteID]bool, error) {
	named := map[ais.WriteID]bool{}
	return named, b.s.forPrefix(b.r, []byte{spaceLog, byte(slot >> 8), byte(slot)}, func(_, v []byte) error {
		l, ok, err := b.s.loggedAt(b.r, v)
		switch {
		case err != nil || !ok:
		case l.kind == logPart:
			named[l.part.Write] = true
		case l.kind == logEntry && l.row.Kind == rowCommit:
			writes, _ := b.s.writesOf(&l.row) // a damaged entry is repaired together with its extents
			for _, w := range writes {
				named[w.ID] = true
			}
		}
		return err
	})
}
