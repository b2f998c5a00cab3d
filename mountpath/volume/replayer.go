package volume

import (
	"cmp"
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

	systems []found   // without the location lists; a large one from the journal lacks its payload
	lists   []listRef // a full disk has gigabytes of them, so each is read again when it is applied

	journal *journal // nil unless the index is rebuilt
	from    position // all before it is in the index already
	at      position // all before it is in the index or in the batch, once the record at hand is applied

	totalBytes int64 // of the tails
	doneBytes  int64 // of the tails that this stage has finished
}

// listRef is where a location list lies, and what decides on its order.
type listRef struct {
	file   *file
	at     span
	lsn    ais.LSN
	stored format.StoredLen
	shard  ais.VolumeID
}

func newReplayer(s *Store, b *batch, tails []tail, j *journal) *replayer {
	r := &replayer{s: s, b: b, tails: tails, journal: j}
	if j != nil {
		r.from = j.saved.At
		r.at = r.from
	}
	for i := range tails {
		r.totalBytes += tails[i].to - tails[i].from
	}
	return r
}

// begin moves the position behind an item that is done in one step. It returns false if the index has the item already.
func (r *replayer) begin(st stage, item int) bool {
	if r.from.covers(st, item) {
		return false
	}
	r.at = position{Stage: st, Item: item + 1}
	return true
}

// advance reports that a stage has read a record of a tail, and fails if ctx has ended.
func (r *replayer) advance(ctx context.Context, t *tail, x *found) error {
	r.s.opt.Progress.reach(r.at.Stage.pass(), r.doneBytes+x.at.From-t.from, r.totalBytes)
	r.passed(x.at)
	return interrupted(ctx)
}

// passed counts a record towards the next flush of a rebuild.
func (r *replayer) passed(at span) {
	if r.journal != nil {
		r.journal.unflushedBytes += at.To - at.From
	}
}

// commit writes the batch, and begins the next one.
func (r *replayer) commit() error {
	var err error
	if r.journal != nil {
		err = r.journal.commit(r.b, r.at)
	} else {
		err = r.s.indexError(r.b.commit())
	}
	if err != nil {
		return err
	}
	r.n = 0
	r.b.reset()
	return nil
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
		r.lists = append(r.lists, listRef{file: f, at: x.at, lsn: x.rec.LSN, stored: x.rec.Stored, shard: y.Volume})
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

// applyLimits finds out how much of each volume counts. It writes nothing to the index.
func (r *replayer) applyLimits() error {
	l := r.systems
	limits := make(map[ais.VolumeID]int64)
	for i := range l {
		if l[i].payload == nil { // too large for a limit
			continue
		}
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
	return r.s.keepUnrecorded()
}

// applySystems applies the system records that lie within their own volume's limit.
func (r *replayer) applySystems(ctx context.Context, st stage, records []found) error {
	for i, x := range records {
		if !r.begin(st, i) || beyondLimit(x.file, x.at) {
			continue
		}
		if err := interrupted(ctx); err != nil {
			return err
		}
		r.s.opt.Progress.step()
		r.passed(x.at)
		if x.payload == nil {
			var err error
			_, x.payload, err = x.file.readSystem(x.at)
			if err != nil {
				return err
			}
		}
		if err := r.apply(x.file, &x); err != nil {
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
		if !r.begin(stageLists, i) {
			continue
		}
		if err := interrupted(ctx); err != nil {
			return err
		}
		r.s.opt.Progress.reach(passLists, int64(i), int64(len(r.lists)))
		r.passed(list.at)
		if beyondLimit(list.file, list.at) {
			continue
		}
		if err := r.applyList(list); err != nil {
			return err
		}
	}
	return nil
}

// readSystem reads a system record that a survey has found.
func (f *file) readSystem(at span) (format.Record, []byte, error) {
	w := &window{f: f, to: at.To, size: int(at.To - at.From), strict: true}
	rec, payload, err := w.record(at.From, true)
	if err != nil {
		return rec, nil, fmt.Errorf("volume %s: system record at %d: %w", f.id, at.From, err)
	}
	return rec, payload, nil
}

func (r *replayer) applyList(list listRef) error {
	rec, payload, err := list.file.readSystem(list.at)
	if err != nil {
		return err
	}
	y, err := format.DecodeSystem(payload)
	if err != nil {
		return err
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
func (r *replayer) run(ctx context.Context, st stage, of func(format.Type) bool) error {
	r.doneBytes = 0
	for i := range r.tails {
		t := &r.tails[i]
		if !r.from.covers(st, i) {
			r.at = position{Stage: st, Item: i, Offset: t.from}
			if r.from.Stage == st && r.from.Item == i {
				r.at.Offset = max(t.from, r.from.Offset)
			}
			if err := r.runTail(ctx, t, of); err != nil {
				return err
			}
		}
		r.doneBytes += t.to - t.from
	}
	return nil
}

// runTail is run for one tail, from the offset of the position on.
func (r *replayer) runTail(ctx context.Context, t *tail, of func(format.Type) bool) error {
	gaps, err := t.f.scan(r.at.Offset, t.to, t.payloads, func(x *found) error {
		if err := r.advance(ctx, t, x); err != nil {
			return err
		}
		if x.torn && !t.hasGap(r.at.Offset, x.at.From) {
			r.at.BehindNewGap = true
		}
		r.at.Offset = x.at.To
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
	r.at = position{Stage: r.at.Stage, Item: r.at.Item + 1}
	if r.journal == nil {
		return nil
	}
	return r.commit() // a stage may apply nothing for hours
}

// checkGaps refuses a pass that has missed records which the survey could read: nobody would know that the index lacks
// them. The next attempt to open the store either reads them or reports them.
func (t *tail) checkGaps(gaps []gap) error {
	for _, g := range gaps {
		if g.Damage && !t.hasGap(g.From, g.To) {
			return ais.Errorf(ais.Unavailable, "volume %s: %d bytes at %d became unreadable during recovery", t.f.id, g.To-g.From, g.From)
		}
	}
	return nil
}

// hasGap reports whether the survey has found no record in a range.
func (t *tail) hasGap(from, to int64) bool {
	return slices.ContainsFunc(t.gaps, func(known gap) bool { return known.From <= from && to <= known.To })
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
	if r.n++; r.n >= cmp.Or(s.opt.watch.batchRecords, replayBatch) {
		return r.commit()
	}
	return nil
}
