package volume

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// shelf is where the data shards of the test's sets lie: on other disks, which do not crash.
type shelf struct {
	mu     sync.Mutex
	bodies map[ais.VolumeID][]byte
	keeps  bool // no set is freed
}

func newShelf() *shelf { return &shelf{bodies: map[ais.VolumeID][]byte{}} }

func (h *shelf) clone() *shelf {
	h.mu.Lock()
	defer h.mu.Unlock()
	return &shelf{bodies: maps.Clone(h.bodies)}
}

func (h *shelf) ReadShard(v ais.VolumeID, p []byte, off int64) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	body, ok := h.bodies[v]
	if !ok {
		return ais.Errorf(ais.Unavailable, "shard %s is not there", v)
	}
	if off < headerEnd || off+int64(len(p)) > headerEnd+int64(len(body)) {
		return fmt.Errorf("shard %s: %d bytes at %d of %d", v, len(p), off, len(body))
	}
	copy(p, body[off-headerEnd:])
	return nil
}

func (h *shelf) Hold(_ context.Context, set ais.SetID) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for v := range h.bodies {
		if sameSet(v, set) {
			return nil
		}
	}
	return ais.Errorf(ais.Unavailable, "set %s is not there", set)
}

// layout is a Plan or a Merge.
type layout interface {
	Set() ais.SetID
	Size() int64
	ReadAt(shard int, b []byte, off int64) error
}

// put writes the shards of a plan.
func (h *shelf) put(p layout) error {
	data, _, _ := p.Set().Shape()
	for i := range data {
		b := make([]byte, p.Size())
		for off := 0; off < len(b); off += 10_000 { // in windows that end anywhere
			if err := p.ReadAt(i, b[off:min(off+10_000, len(b))], headerEnd+int64(off)); err != nil {
				return err
			}
		}
		h.mu.Lock()
		h.bodies[p.Set().Volume(i)] = b
		h.mu.Unlock()
	}
	return nil
}

// free removes the sets that a store does not need: nobody else is there.
func (h *shelf) free(s *Store) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for v := range h.bodies {
		set, _ := v.Shard()
		if !h.keeps && !s.Refers([]ais.SetID{set})[0] {
			delete(h.bodies, v)
		}
	}
}

// pack packs what lies in volumes that nobody appends to, and repoints some of it; the rest of the messages come late, or
// twice, or never.
func (l *life) pack() error {
	l.packs++
	l.bare = l.packs%3 == 1
	l.s.WriteBareLists(l.bare)
	if !l.bare {
		if err := l.s.CompleteLists(l.ctx, unpaced); err != nil {
			return err
		}
	}
	data, bucket := 1+l.rng.IntN(3), plainBucket
	if l.packs%2 == 0 {
		bucket = versionedBucket
	}
	set := ais.MakeSetID(l.rng.Uint64N(8)<<32|uint64(l.epoch)<<16|uint64(l.packs), data, 1)
	p, _, err := l.s.Plan(l.ctx, PlanOptions{Set: set, Bucket: bucket, Body: 1 + l.rng.Int64N(600_000), All: true,
		Want: func(ais.Slot) bool { return true }})
	if err != nil || p == nil {
		return err
	}
	defer p.Close()
	if err := l.shelf.put(p); err != nil {
		return err
	}
	return p.References(l.ctx, l.repoint)
}

func (l *life) repoint(all []Packed) error {
	var refs [][]byte
	for _, x := range all {
		if l.rng.IntN(8) > 0 {
			refs = append(refs, x.Reference)
		}
	}
	if l.rng.IntN(3) == 0 {
		l.late = append(l.late, refs...)
	}
	if len(refs) == 0 || l.rng.IntN(10) == 0 {
		return nil
	}
	return l.s.Take(l.ctx, refs, TakeOptions{Held: true})
}

// merge moves the live records of some data shards of one bucket into a new set, and releases those that become empty.
func (l *life) merge() error {
	refs := l.s.ShardRefs()
	if len(refs) == 0 {
		return nil
	}
	bucket := refs[l.rng.IntN(len(refs))].Bucket
	refs = slices.DeleteFunc(refs, func(r ShardRef) bool { return r.Bucket != bucket || l.rng.IntN(4) == 0 })
	var records []ShardRecord
	for _, r := range refs {
		live, err := l.s.LiveIn(l.ctx, r.Volume, 0, 1<<40)
		if err != nil {
			return err
		}
		records = append(records, live...)
	}
	l.packs++
	m := NewMerge(l.shelf, ais.MakeSetID(l.rng.Uint64N(8)<<32|uint64(l.epoch)<<16|uint64(l.packs), 1+l.rng.IntN(3), 1), records)
	if err := l.shelf.put(m); err != nil {
		return err
	}
	if err := m.References(l.ctx, 4096, l.repoint); err != nil {
		return err
	}
	for _, g := range l.s.codedGarbage() {
		if err := l.s.obey(l.ctx, &vacuumOrder{ctx: l.ctx, volume: g.Volume}); err != nil { // an earlier one may have taken it along
			return err
		}
	}
	return nil
}

// takeLate has messages about packed records arrive long after they were sent.
func (l *life) takeLate() error {
	n := min(len(l.late), 1+l.rng.IntN(200))
	refs := l.late[:n]
	l.late = l.late[n:]
	if err := l.s.Take(l.ctx, refs, TakeOptions{Held: true}); err != nil && !ais.IsKind(err, ais.Unavailable) {
		return err
	}
	return nil
}

// unpackOne lets a data shard go, or stops after one list of its places.
func (l *life) unpackOne() error {
	if err := l.s.removeLetGo(); err != nil {
		return err
	}
	all, err := unreleasedShards(l.s)
	if err != nil || len(all) == 0 {
		return err
	}
	f := all[l.rng.IntN(len(all))]
	ctx := l.ctx
	if l.rng.IntN(4) == 0 {
		limited := &countdown{Context: ctx, left: 1 + l.rng.IntN(2)}
		if err := l.s.vacuum(limited, f); err != nil && !ais.IsKind(err, ais.Canceled) {
			return err
		}
		return nil
	}
	return l.s.vacuum(ctx, f)
}

func unreleasedShards(s *Store) (all []*file, err error) {
	err = s.forShards(s.db, 0, func(id ais.VolumeID, row shardRow) (bool, error) {
		if !row.Released {
			all = append(all, s.codedFile(id))
		}
		return true, nil
	})
	return all, err
}

// countdown is a context that ends when it was asked some times.
type countdown struct {
	context.Context
	left int
}

func (c *countdown) Err() error {
	if c.left--; c.left < 0 {
		return context.Canceled
	}
	return nil
}

// countListed counts the records that lists of places name.
func countListed(s *Store, counts map[subject]int) error {
	return s.forLists([]byte{spaceSystem, byte(format.SystemPlaces)}, func(y *format.System, lsn ais.LSN) error {
		return s.readPlaces(y, lsn, func(_ *window, x *taken) error {
			if x.rec.Type != format.TypeExtent && !s.dead(&x.rec) {
				counts[subjectOf(&x.rec, &x.meta)]++
			}
			return nil
		})
	})
}
