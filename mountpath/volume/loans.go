package volume

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// Loans measures the space that a store has lent: to copies that wait for erasure coding, to garbage that waits for
// vacuum, and to emptied files that are kept for a backup. It all returns without a delete. No method waits for the disk.
type Loans struct{ s *Store }

// Loans returns the loans of the store.
func (s *Store) Loans() Loans { return Loans{s} }

// Uncoded returns the bytes of the records that wait for erasure coding. It is exact for the volumes that have not
// changed since their last count, and has the others counted in the background. Until then, it takes their changes for
// those of such records. A bucket counts once it is listed: see Unlisted. If it is no longer erasure-coded, this call has
// its list dropped in the background.
func (l Loans) Uncoded() (bytes int64) {
	buckets, _ := l.s.uncoded.followed()
	for _, bucket := range buckets {
		if !l.s.codes(bucket) {
			l.s.uncoded.ask(bucket)
		}
	}
	for id, t := range l.s.uncoded.allTallies() {
		f := l.s.file(id)
		if f == nil {
			continue
		}
		row, _ := f.known()
		if !t.holdsFor(row.Live) {
			wake(l.s.uncoded.outdated)
		}
		bytes += max(0, row.Live-t.other)
	}
	return bytes
}

// Unlisted returns the most bytes that Uncoded may miss of some erasure-coded buckets. That is 0 once their records are
// listed, which this call has done in the background. A rise of steps is progress of that work.
func (l Loans) Unlisted(buckets []ais.BucketID) (bytes, steps int64) {
	listed, steps := l.s.uncoded.askUnlisted(buckets...)
	if listed {
		return 0, steps
	}
	return l.s.Stats().Live, steps
}

// Garbage returns the dead bytes that vacuum is about to free, and those that it has freed but the filesystem does not
// show yet. abandoned is the part in volumes with bodies that were given up, as by a refusal for lack of space.
func (l Loans) Garbage() (bytes, abandoned int64) {
	s := l.s
	if s.space.Withheld() {
		return 0, 0
	}
	add := func(f *file, dead int64) {
		bytes += dead
		if f != nil && f.abandoned.Load() {
			abandoned += dead
		}
	}
	rules, stats := s.rules(), s.Stats()
	all, _ := s.weigh(&rules)
	closeAt := rules.closeAt(stats.Live + stats.PackedBytes)
	for _, w := range all {
		if rules.soonDue(&w, closeAt) {
			add(s.file(w.id), w.dead)
		}
	}
	for _, f := range s.volumes.active() {
		row, _ := f.known()
		if row.State == StateUnlinking && !f.waits(&row) {
			add(f, row.End)
		}
	}
	if !s.space.MayCopy() {
		bytes += s.space.Owed()
	}
	return bytes, abandoned
}

// markAbandoned marks the volumes with the indexed extents of a write that is given up.
func (b *batch) markAbandoned(w ais.WriteID) error {
	return b.s.forPrefix(b.r, writeKey(nil, spaceExtent, w), func(_, v []byte) error {
		x, err := decodeExtentRow(v)
		if f := b.s.file(x.Place.Volume); f != nil {
			f.abandoned.Store(true)
		}
		if x.Place.Volume.Coded() {
			b.s.shards.deleted.Add(-x.Place.Size)
		}
		return err
	})
}

// CodedDeletes returns the bytes of the records in coded sets that the store has stopped pointing to since the start. It
// leaves out bodies that were given up, and is lower until their extents are dropped.
func (l Loans) CodedDeletes() int64 { return l.s.shards.deleted.Load() }

// Kept returns the bytes of the emptied volumes and freed shards that stay for a backup.
func (l Loans) Kept() int64 {
	_, sum := l.s.volumes.totals()
	return sum.waiting + l.s.space.LeftoverBytes()
}

// Repaid returns the bytes that erasure coding has turned into garbage since the start, and those that vacuum has removed.
func (l Loans) Repaid() (coded, reclaimed int64) {
	return l.s.counters.coded.Load(), l.s.counters.reclaimed.Load()
}

// Recall has vacuum look for work at once.
func (l Loans) Recall() { wake(l.s.cold.wake) }

// KeepsHalf reports whether files that are kept for a backup take half of the space that would otherwise be free, or
// soon will. More coding would then remove some that a running backup needs.
func (l Loans) KeepsHalf() bool {
	if !l.s.keepsWaiting() {
		return false
	}
	garbage, _ := l.Garbage()
	return l.Kept()+garbage >= l.s.space.Room(space.Client)
}

// OpenUncoded returns the live bytes of the volumes that SealOpen would add to Store.Uncoded. It leaves out a small
// volume of vacuum's, because vacuum would merge that into the next one, again and again.
func (l Loans) OpenUncoded(bucket ais.BucketID) (bytes int64) {
	for _, f := range l.s.filesOf(l.s.uncoded.volumesOf(bucket)) {
		row, _ := f.known()
		merged := f.class == format.ClassCold && row.Live < l.s.volumeSize()/2
		if row.State == StateOpen && f.worthEnding() && !f.ending.Load() && !merged {
			bytes += row.Live
		}
	}
	return bytes
}

// tally is the last count of the records of all followed buckets in one volume.
type tally struct {
	buckets int // that have the volume in their list

	counted     bool
	live, other int64 // the volume's live bytes at the count, and those of them that do not wait for coding
}

func (t tally) holdsFor(live int64) bool { return t.counted && t.live == live }

// A count looks up every listed record, so the counts take only one part in countShare of the time.
const (
	countShare = 100
	countPause = time.Second
)

// runCounts counts the volumes that Uncoded has found changed. An error leaves the estimate, and the next plan meets it too.
func (l Loans) runCounts(ctx context.Context) {
	for flow.Wait(ctx, l.s.uncoded.outdated) {
		pause := time.Duration(0)
		for id, t := range l.s.uncoded.allTallies() {
			began := time.Now()
			_ = l.count(ctx, id, t)
			pause += countShare * time.Since(began)
			if pause < countPause {
				continue
			}
			if flow.Sleep(ctx, pause) != nil {
				return
			}
			pause = 0
		}
		_ = flow.Sleep(ctx, countPause) // the loop checks ctx
	}
}

// count renews the tally of a volume, unless the last one still holds.
func (l Loans) count(ctx context.Context, id ais.VolumeID, last tally) error {
	s := l.s
	f := s.file(id)
	if f == nil {
		return nil
	}
	row, _ := f.known()
	if last.holdsFor(row.Live) {
		return nil
	}
	buckets, scans := s.uncoded.bucketsIn(id)
	other := row.Live
	for _, bucket := range buckets {
		bytes, err := l.listed(ctx, bucket, id)
		if err != nil {
			return err
		}
		other -= bytes
	}
	s.uncoded.setTally(id, scans, row.Live, max(0, other))
	return nil
}

// listed returns the live bytes in a bucket's list for a volume. Unlike forUncoded it removes no row, because the
// volume may be open, and a record be on its way into the index.
func (l Loans) listed(ctx context.Context, bucket ais.BucketID, id ais.VolumeID) (bytes int64, err error) {
	for next := (hint{bucket: bucket, volume: id}); ctx.Err() == nil; {
		page, err := l.s.hintsFrom(&next)
		if err != nil || len(page) == 0 {
			return bytes, l.s.readError(err)
		}
		_, err = l.s.visitHints(page, func(x *uncodedRecord) error {
			bytes += x.at.Size
			return nil
		})
		if err != nil {
			return 0, err
		}
		next.off = page[len(page)-1].off + format.Align
	}
	return 0, ctx.Err()
}
