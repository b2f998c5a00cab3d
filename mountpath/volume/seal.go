package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// headerEnd is the offset of a volume's first record.
const headerEnd = format.HeaderSize

// keeperTick is how often the keeper looks whether something is due, if nobody wakes it.
const keeperTick = time.Second

// trimEvery is how often unused stage buffers are let go.
const trimEvery = 10 * time.Second

// runKeeper is the keeper's goroutine: it seals full volumes, flushes the index in time, writes the
// list of volumes, and finishes what recovery left to be written.
func (s *Store) runKeeper(ctx context.Context) {
	if err := s.finishRecovery(); err != nil {
		s.opt.Logger.Error("cannot finish recovery", "mountpath", s.opt.Mountpath, "err", err)
	}
	last, trimmed := time.Now(), time.Now()
	var marks watermarks
	for {
		_ = marks.save(s) // an error means that the store has stopped
		if time.Since(trimmed) >= trimEvery {
			trimmed = time.Now()
			s.buffers.trim()
		}
		if err := s.keep(&last); err != nil && s.broken() == nil {
			s.opt.Logger.Error("volume maintenance failed", "mountpath", s.opt.Mountpath, "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-flow.Tick(keeperTick):
		case <-s.keeperWake:
		}
	}
}

// keep does what is due.
func (s *Store) keep(last *time.Time) error {
	if err := s.broken(); err != nil {
		return err
	}
	for _, f := range s.volumes.active() {
		due := f.data.Due()
		if due == files.SealDue && f.data.AbandonedTail() {
			if err := s.indexTail(f); err != nil {
				return err
			}
		}
		switch {
		case due == files.CloseDue:
			if err := errors.Join(f.data.CloseWriting(), s.setState(f, StateClosed)); err != nil {
				return err
			}
		case due == files.SealDue && f.data.AllIndexed():
			if err := s.seal(f); err != nil {
				return err
			}
			s.listDue.Store(true)
		}
	}
	if err := s.lowerFutureDates(); err != nil {
		return err
	}
	s.trimIdle(trimAfter)
	if err := s.quarantineChecked(); err != nil {
		return err
	}
	if err := s.writeLosses(); err != nil {
		return err
	}
	if s.listDue.Swap(false) {
		if err := s.writeVolumeList(); err != nil {
			return err
		}
	}
	if err := s.tendInventory(); err != nil {
		return err
	}
	c := s.config.Load()
	asked := s.flushDue.Swap(false)
	if n := s.unflushed.Load(); asked || n >= min(c.FlushBytes, s.space.exposedMost()) || s.space.Due() || n > 0 && time.Since(*last) >= c.FlushInterval {
		*last = time.Now()
		return s.flushIndex()
	}
	return nil
}

// indexTail syncs a full volume whose last records were given up, so that all of it is indexed.
func (s *Store) indexTail(f *file) error {
	if err := f.data.SyncTo(f.data.End()); err != nil {
		return s.poisonedElsewhere(f, err)
	}
	return s.commitFunc(func(b *batch) error {
		b.touch(f)
		return nil
	})
}

// setState changes a volume's state in the index.
func (s *Store) setState(f *file, to State) error {
	return s.commitFunc(func(b *batch) error {
		f.row.State = to
		b.touch(f)
		return nil
	})
}

// seal ends a full volume: its footer behind the last record, the file cut to its end, synced. All of
// it is indexed, and nobody appends to it any more.
func (s *Store) seal(f *file) error {
	footer, err := f.data.Seal(s.opt.Clock.LSN())
	if err != nil {
		// The records are synced and indexed; the volume stays closed, without a footer.
		limit := s.dropPoisoned(f, fmt.Errorf("volume %s: seal: %w", f.id, err))
		if e := s.writeSystem(&format.System{Kind: format.SystemLimit, Volume: f.id, Offset: uint64(min(limit, footer.From))}); e != nil {
			s.fail(errors.Join(err, e))
		}
		return errors.Join(err, f.data.CloseWriting(), s.setState(f, StateClosed))
	}
	if err := f.data.CloseWriting(); err != nil {
		return fmt.Errorf("volume %s: close: %w", f.id, err)
	}
	return s.commitFunc(func(b *batch) error {
		f.row.State = StateSealed
		f.row.Footer = footer.To - footer.From
		f.wholeTo(footer.To)
		b.touch(f)
		return nil
	})
}

// hasFooter reports whether the volume ends in a footer that verifies.
func (f *file) hasFooter() (bool, error) {
	payload, err := f.footerAt(f.size)
	return payload != nil, err
}

// readFooter gives the table of a volume, or nil if it has none.
func (f *file) readFooter() ([]format.FooterEntry, error) {
	payload, err := f.footerAt(max(f.size, f.data.End()))
	if err != nil || payload == nil {
		return nil, err
	}
	return format.DecodeFooter(payload)
}

// footerMax is how far from the end of a volume its footer is looked for. That of a million records has 12 MiB.
const footerMax = 16 << 20

// footerAt gives the payload of the footer with which a volume of size bytes ends, or nil: its last record,
// which is looked for from the end.
func (f *file) footerAt(size int64) ([]byte, error) {
	from := max(headerEnd, (size-footerMax)&^(format.Align-1))
	w := &window{f: f, to: size, size: windowSize}
	for off := (size - 1) &^ (format.Align - 1); off >= from; off -= format.Align {
		b, err := f.tailBytes(w, off)
		if err != nil {
			return nil, err
		}
		if format.NextCandidate(b, 0) != 0 {
			continue
		}
		rec, payload, err := w.record(off, true)
		if errors.Is(err, errNoRecord) {
			continue
		}
		if err != nil || rec.Type != format.TypeFooter || size-off-rec.Size() >= largeAlign {
			return nil, err
		}
		return payload, nil
	}
	return nil, nil
}

// tailBytes reads backwards through a window that ends behind off.
func (f *file) tailBytes(w *window, off int64) ([]byte, error) {
	if off < w.from || off+format.Align > w.from+int64(len(w.buf)) {
		start := max(headerEnd, (off+format.Align-windowSize)&^(format.Align-1))
		if _, err := w.need(start, int(min(off+format.Align, w.to)-start)); err != nil {
			return nil, err
		}
	}
	return w.need(off, format.Align)
}

// writeVolumeList records which volumes exist, so that a rebuild knows of one that is not there. It
// makes the notices of removed volumes that are older superfluous: so it draws its LSN before it looks,
// and leaves out volumes whose notice may be older than that.
func (s *Store) writeVolumeList() error {
	s.inventory.due.Store(true)
	lsn := s.opt.Clock.LSN()
	y := &format.System{Kind: format.SystemVolumeList}
	for _, f := range s.fileList() {
		if f.staying() {
			y.Volumes = append(y.Volumes, f.id)
		}
	}
	return s.submit(s.systemOpAt(y, lsn))
}

// staying reports whether a list of volumes should name the volume.
func (f *file) staying() bool {
	row, _ := f.known()
	return row.State != StateUnlinking && !f.leaving.Load()
}

// reviewVolumeList makes a list due if a rebuild would not miss some volume: no list names it, or it has stayed after
// the notice of its removal. Otherwise a start writes none, because that takes a new volume, and the disk may be full.
func (s *Store) reviewVolumeList() error {
	listed := s.facts.List().Volumes
	for _, f := range s.fileList() {
		noticed, err := s.isKey(s.db, noticeKey(f.id))
		if err != nil {
			return err
		}
		_, named := slices.BinarySearch(listed, f.id)
		if f.staying() && (noticed || !named) {
			s.listDue.Store(true)
			break
		}
	}
	return nil
}

// madeBy gives the version of the name that was written with a stamp, or a blank if it is gone.
func (t *Tx) madeBy(modified ais.Stamp) (*ais.Object, error) {
	h, err := t.s.History(t.bucket, t.name)
	if err != nil {
		return nil, err
	}
	for _, r := range h.Records {
		if r.Modified != modified {
			continue
		}
		o, err := t.s.Stat(t.bucket, t.name, &r.Version)
		switch {
		case err == nil && o.Modified == modified:
			return o, nil
		case err != nil && !ais.IsKind(err, ais.NotFound):
			return nil, err
		}
	}
	return &ais.Object{}, nil
}

// finishRecovery writes what recovery found wanting: tombstones of uploads whose completion was cut
// off behind the COMMIT. It also has the keeper replace an outdated list of the volumes.
func (s *Store) finishRecovery() error {
	if err := s.reviewVolumeList(); err != nil {
		return err
	}
	for _, x := range s.unclosed {
		if x.row.Shadows == 0 {
			if err := s.commitFunc(func(b *batch) error { return b.forgetClosed(x.id) }); err != nil {
				return err
			}
		}
	}
	for _, x := range s.unclosed {
		u, id := &x.row, x.id
		if u.Shadows == 0 {
			continue
		}
		t := &Tx{s: s, bucket: u.Bucket, name: u.Name, slot: u.Slot}
		var became *completion
		if u.State == uploadCompleted {
			made, err := t.madeBy(u.Modified)
			if err != nil {
				return err
			}
			became = &completion{u.Modified, made.Attributes, made.Version}
		}
		if err := s.closeUpload(t, id, became); err != nil {
			return err
		}
	}
	s.unclosed = nil
	if err := s.limitCut(); err != nil {
		return err
	}
	if err := s.writeMade(); err != nil {
		return err
	}
	return s.finishCopy()
}

// closeUpload writes the tombstone of an upload on behalf of recovery.
func (s *Store) closeUpload(t *Tx, id ais.WriteID, became *completion) error {
	o := t.uploadTomb(id, became)
	// The stamp is not noted as on its way: landing, it would make all before it count as stable.
	o.rec.Modified, o.rec.LSN = s.opt.Clock.Stamp(), s.opt.Clock.LSN()
	o.rec.Meta = format.AppendMeta(nil, &o.meta)
	o.seal()
	return s.submit(o)
}

// unclosedUpload is a closed upload whose TOMBSTONE is in no volume.
type unclosedUpload struct {
	id  ais.WriteID
	row uploadRow
}

// findUnclosed notes what finishRecovery has to write. It looks before anything is served: later there may be
// uploads whose COMMIT came from another copy, and whose TOMBSTONE is on its way.
func (s *Store) findUnclosed() error {
	return s.forPrefix(s.db, unclosedUploads.prefix(), func(k, _ []byte) error {
		id := ais.WriteID(k[2:])
		u, ok, err := s.uploadAt(s.db, id)
		if err != nil || !ok || !u.unclosed() {
			return s.indexError(err)
		}
		if u.State == uploadUnknown {
			// A copy that was being filled may have had parts before their upload, which is to come yet.
			parts, err := s.hasParts(s.db, id)
			if err != nil || parts {
				return err
			}
		}
		s.unclosed = append(s.unclosed, unclosedUpload{id, u})
		return nil
	})
}

// forgetClosed takes a closed upload out of the index of which nothing is in any volume.
func (b *batch) forgetClosed(id ais.WriteID) error {
	u, ok, err := b.s.uploadAt(b.r, id)
	if err != nil || !ok || u.State == uploadOpen || u.Place.Size > 0 || u.Shadows > 0 {
		return err
	}
	b.deleteUpload(id)
	return nil
}
