package volume

import (
	"context"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/evidence"
)

// replayer applies scanned records in batches.
type replayer struct {
	s     *Store
	b     *batch
	tails []tail
	n     int // records in the batch

	systems []found   // without the location lists
	lists   []listRef // a full disk has gigabytes of them, so each is read again when it is applied

	totalBytes int64 // of the tails
	passed     struct {
		pass      int
		tail      *tail
		doneBytes int64 // of the tails before that one
	}
}

// listRef is where a location list lies, and what decides on its order.
type listRef struct {
	file   *file
	at     span
	lsn    ais.LSN
	stored format.StoredLen
}

func newReplayer(s *Store, b *batch, tails []tail) *replayer {
	r := &replayer{s: s, b: b, tails: tails}
	for i := range tails {
		r.totalBytes += tails[i].to - tails[i].from
	}
	return r
}

// advance reports that a pass has reached a record, and fails if ctx has ended.
func (r *replayer) advance(ctx context.Context, pass int, t *tail, x *found) error {
	at := &r.passed
	switch {
	case at.pass != pass || at.tail == nil:
		at.doneBytes = 0
	case at.tail != t:
		at.doneBytes += at.tail.to - at.tail.from
	}
	at.pass = pass
	at.tail = t
	r.s.opt.Progress.reach(pass, at.doneBytes+x.at.From-t.from, r.totalBytes)
	return interrupted(ctx)
}

func interrupted(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "recovery: %w", err)
	}
	return nil
}

// keep remembers a system record of the survey.
func (r *replayer) keep(f *file, x *found) error {
	y, err := format.DecodeSystem(x.payload)
	if err != nil {
		return err
	}
	if y.Kind == format.SystemPlaces {
		r.lists = append(r.lists, listRef{file: f, at: x.at, lsn: x.rec.LSN, stored: x.rec.Stored})
		return nil
	}
	kept := found{rec: x.rec, at: x.at, payload: slices.Clone(x.payload), file: f}
	kept.rec.Key = nil
	kept.rec.Meta = nil
	r.systems = append(r.systems, kept)
	return nil
}

// postponeEmptied has the volumes replayed last whose removal was interrupted after its notice. Of two equal records the
// first stays, and the loss of a volume with a notice would not be reported.
func (r *replayer) postponeEmptied() {
	systems := r.systems
	rank := map[ais.VolumeID]int{}
	for i := range systems {
		y, err := format.DecodeSystem(systems[i].payload)
		if err == nil && y.Kind == format.SystemVolumeGone {
			rank[y.Volume] = 1
		}
	}
	slices.SortStableFunc(r.tails, func(a, b tail) int { return rank[a.f.id] - rank[b.f.id] })
	slices.SortStableFunc(systems, func(a, b found) int { return rank[a.file.id] - rank[b.file.id] })
	slices.SortStableFunc(r.lists, func(a, b listRef) int { return rank[a.file.id] - rank[b.file.id] })
}

// applySystems applies system records: first limits, which say how much of a volume counts, then all that
// lie within their own volume's limit.
func (r *replayer) applySystems() error {
	l := r.systems
	limits := make(map[ais.VolumeID]int64)
	for i := range l {
		y, err := format.DecodeSystem(l[i].payload)
		if err != nil {
			return err
		}
		if y.Kind == format.SystemLimit {
			limits[y.Volume] = int64(y.Offset)
		}
	}
	for i := range r.tails {
		t := &r.tails[i]
		if limit, ok := limits[t.f.id]; ok {
			verdict := t.weighLimit(limit)
			if verdict.CutFrom > 0 {
				t.short = true
				r.s.event(Event{Kind: EventDamage, Volume: t.f.id, Offset: t.f.size, Bytes: limit - t.f.size,
					Err: fmt.Errorf("the file ends at %d, but had records up to %d", t.f.size, limit)})
			}
			r.s.judgeGaps(t, slices.DeleteFunc(verdict.Gaps, func(g gap) bool { return !g.Damage }))
			t.to = min(t.to, limit)
			t.f.row.Limit = limit
			t.f.row.End = min(t.f.row.End, max(limit, headerEnd))
			t.f.data.ForgetAfter(limit)
		}
	}
	if err := r.s.keepUnrecorded(); err != nil {
		return err
	}
	for i := range l {
		x := &l[i]
		if beyondLimit(x.file, x.at) {
			continue
		}
		r.s.opt.Progress.step()
		if err := r.apply(x.file, x); err != nil {
			return err
		}
	}
	return nil
}

func beyondLimit(f *file, at span) bool { return f.row.Limit > 0 && at.To > f.row.Limit }

// applyLists follows applySystems: what a list names is judged by all that is known of floors, and of shards that were let go.
func (r *replayer) applyLists(ctx context.Context) error {
	slices.SortStableFunc(r.lists, listOrder)
	for i, list := range r.lists {
		if err := interrupted(ctx); err != nil {
			return err
		}
		r.s.opt.Progress.reach(passLists, int64(i), int64(len(r.lists)))
		if beyondLimit(list.file, list.at) {
			continue
		}
		if err := r.applyList(list); err != nil {
			return err
		}
	}
	return nil
}

func (r *replayer) applyList(list listRef) error {
	w := &window{f: list.file, to: list.at.To, size: int(list.at.To - list.at.From), strict: true}
	rec, payload, err := w.record(list.at.From, true)
	if err != nil {
		return fmt.Errorf("volume %s: location list at %d: %w", list.file.id, list.at.From, err)
	}
	y, err := format.DecodeSystem(payload)
	if err != nil {
		return err
	}
	if r.s.copied.live {
		r.s.lookForSet(y.Volume)
	}
	r.n += len(y.Places)
	rec.Key = nil
	rec.Meta = nil
	return r.apply(list.file, &found{rec: rec, at: list.at, payload: withoutHeads(&y, payload)})
}

// weighLimit compares a limit with the size of the file, and with the gaps that have looked like torn writes so far.
func (t *tail) weighLimit(limit int64) evidence.Verdict {
	seen := evidence.File{Size: t.f.size}
	for _, g := range t.gaps {
		if !g.Damage {
			seen.Gaps = append(seen.Gaps, evidence.Gap{From: g.From, To: g.To})
		}
	}
	return evidence.Weigh(evidence.Volume{ID: t.f.id, File: &seen, Limit: limit})
}

// run applies the records of the types that `of` accepts, in all tails.
func (r *replayer) run(ctx context.Context, pass int, of func(format.Type) bool) error {
	for i := range r.tails {
		t := &r.tails[i]
		gaps, err := t.f.scan(t.from, t.to, t.payloads, func(x *found) error {
			if err := r.advance(ctx, pass, t, x); err != nil {
				return err
			}
			if !of(x.rec.Type) || !r.s.rebuilding && t.f.data.Covered(x.at) {
				return nil
			}
			x.afterTear = t.afterTear(x)
			return r.apply(t.f, x)
		})
		if err != nil {
			return err
		}
		if err := t.checkGaps(gaps); err != nil {
			return err
		}
	}
	return nil
}

// checkGaps refuses a pass that has missed records which the survey could read: nobody would know that the index lacks
// them. The next attempt to open the store either reads them or reports them.
func (t *tail) checkGaps(gaps []gap) error {
	for _, g := range gaps {
		surveyed := slices.ContainsFunc(t.gaps, func(known gap) bool { return known.From <= g.From && g.To <= known.To })
		if g.Damage && !surveyed {
			return ais.Errorf(ais.Unavailable, "volume %s: %d bytes at %d became unreadable during recovery", t.f.id, g.To-g.From, g.From)
		}
	}
	return nil
}

// apply applies one record, unless its slot was given up after it came.
func (r *replayer) apply(f *file, x *found) error {
	s, rec := r.s, &x.rec
	if !s.rebuilding {
		f.indexed(x.at)
	}
	r.b.touch(f)
	if rec.Type == format.TypeFooter {
		f.row.Footer = x.at.To - x.at.From
	}
	if rec.Type == format.TypeFooter || s.dead(rec) {
		return nil
	}
	m, err := format.DecodeMeta(rec.Meta)
	if err != nil {
		return fmt.Errorf("volume %s: metadata of record at %d: %w", f.id, x.at.From, err)
	}
	var writes []writeOf
	if rec.Type == format.TypeCommit {
		parts, err := format.DecodeCommit(x.payload)
		if err != nil {
			return fmt.Errorf("volume %s: commit at %d: %w", f.id, x.at.From, err)
		}
		writes = writesOfParts(parts)
	}
	if x.afterTear {
		erased, err := r.eraseUncarried(f, x, &m, writes)
		if erased || err != nil {
			return err
		}
	}
	p := place{Volume: f.id, Off: x.at.From, Size: x.at.To - x.at.From, HeadLen: rec.HeadLen()}
	if x.torn && rec.Flags&format.FlagUploadCompleted != 0 {
		err = r.b.ignoreCompletion(rec, &m, s.copiesOf(rec))
	} else {
		err = r.b.apply(rec, &m, x.payload, p, s.copiesOf(rec), writes)
	}
	if err != nil {
		return err
	}
	if r.n++; r.n >= replayBatch {
		r.n = 0
		if err := r.b.commit(); err != nil {
			return s.indexError(err)
		}
		r.b.reset()
	}
	return nil
}
