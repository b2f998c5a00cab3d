package volume

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/evidence"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// found is one valid record of a scan. Key, metadata and payload alias the scanner's buffer: they are
// good until the callback returns.
type found struct {
	rec     format.Record
	at      span
	payload []byte // nil unless the scan reads payloads
	file    *file  // set where records of many volumes are kept
	torn    bool   // nothing valid lies right before it

	afterTear bool // set by a replay: see tail.afterTear
}

// gap is a range in which no valid record lies.
type gap = evidence.JudgedGap

// scan walks the records of a volume from an offset to the end of what counts, and calls fn for each
// valid one. Where no valid record lies it looks ahead on the alignment, and keeps what comes behind:
// a gap before a record that was formed when bytes in the gap were durable already is damage; any
// other is a write that was torn.
//
// With payloads set, a record counts only if its payload verifies: the rule for tails. Without, heads
// are enough: for volumes that were sealed.
func (f *file) scan(from, to int64, payloads bool, fn func(*found) error) (gaps []gap, err error) {
	w := &window{f: f, to: to, size: windowSize}
	if !payloads && f.class == format.ClassLarge {
		w.size = format.HeaderSize // only heads are wanted, and they lie far apart
	}
	return w.scan(from, payloads, fn)
}

// scan is file.scan of what a window is on.
func (w *window) scan(from int64, payloads bool, fn func(*found) error) (gaps []gap, err error) {
	f, to := w.f, w.to
	seen := evidence.File{Size: to}
	var open *evidence.Gap
	for off := from; off < to; {
		rec, payload, err := w.record(off, payloads)
		if errors.Is(err, format.ErrUnknown) {
			return nil, fmt.Errorf("volume %s: record at %d: %w", f.id, off, err)
		}
		if err != nil && !errors.Is(err, errNoRecord) {
			return nil, err
		}
		if err != nil {
			if open == nil {
				seen.Gaps = append(seen.Gaps, evidence.Gap{From: off, To: to})
				open = &seen.Gaps[len(seen.Gaps)-1]
			}
			next, err := w.candidate(off + format.Align)
			if err != nil {
				return nil, err
			}
			off = next
			continue
		}
		torn := open != nil
		if torn {
			open.To = off
			open = nil
		}
		for i := range seen.Gaps {
			seen.Gaps[i].DurableTo = max(seen.Gaps[i].DurableTo, int64(rec.DurableTo))
		}
		at := span{off, off + files.Footprint(rec.Type, f.class, rec.Size())}
		if err := fn(&found{rec: rec, at: at, payload: payload, torn: torn}); err != nil {
			return nil, err
		}
		off = at.To
	}
	for i, g := range seen.Gaps {
		seen.Gaps[i].Unreadable = overlapsAny(span{g.From, g.To}, w.bad)
	}
	return evidence.Weigh(evidence.Volume{ID: f.id, File: &seen}).Gaps, nil
}

// errNoRecord: nothing valid lies at an offset.
var errNoRecord = errors.New("no record")

// windowSize is how much a scan reads at once.
const windowSize = 1 << 20

// window is the part of a volume that a scan has in memory.
type window struct {
	f    *file
	to   int64
	size int
	buf  []byte
	from int64
	bad  []span // what could not be read

	strict bool                            // what cannot be read is an error, and not bad
	read   func(p []byte, off int64) error // in place of file.readFull, if it is set
}

func (w *window) fill(p []byte, off int64) error {
	if w.read != nil {
		return w.read(p, off)
	}
	return w.f.readFull(p, off)
}

// need gives n bytes from off, fewer at the end.
func (w *window) need(off int64, n int) ([]byte, error) {
	n = int(min(int64(n), w.to-off))
	if n <= 0 {
		return nil, nil
	}
	if off >= w.from && off+int64(n) <= w.from+int64(len(w.buf)) {
		return w.buf[off-w.from : off-w.from+int64(n)], nil
	}
	size := int(min(int64(max(n, w.size)), w.to-off))
	if cap(w.buf) < size {
		w.buf = make([]byte, size)
	}
	w.buf = w.buf[:size]
	w.from = off
	err := w.fill(w.buf, off)
	cutShort := ais.IsKind(err, ais.Corrupt) && !disk.IsUnreadable(err)
	if err != nil && !w.strict && !cutShort && !files.IsOutage(err) {
		err = w.readAround(off)
	}
	if err != nil {
		w.buf = w.buf[:0]
		return nil, err
	}
	return w.buf[:n], nil
}

func overlapsAny(at span, others []span) bool {
	return slices.ContainsFunc(others, func(o span) bool { return o.From < at.To && at.From < o.To })
}

// readAround fills the window where the disk cannot read all of it: what cannot be read becomes zeros,
// in which no record lies, and is remembered as bad. One unreadable sector must not take the rest of a
// mountpath with it. An outage of the whole disk is an error.
func (w *window) readAround(off int64) error {
	for rest := w.buf; len(rest) > 0; {
		toSectorEnd := int(disk.Alignment - off%disk.Alignment)
		p := rest[:min(toSectorEnd, len(rest))]
		err := w.fill(p, off)
		if files.IsOutage(err) {
			return err
		}
		if err != nil {
			clear(p)
			w.bad = append(w.bad, span{off, off + int64(len(p))})
		}
		rest = rest[len(p):]
		off += int64(len(p))
	}
	return nil
}

// record reads the record at off, or gives errNoRecord.
func (w *window) record(off int64, payloads bool) (format.Record, []byte, error) {
	var rec format.Record
	b, err := w.need(off, format.HeadFixed)
	if err != nil {
		return rec, nil, err
	}
	n, ok := format.NeedHead(b)
	if !ok {
		return rec, nil, errNoRecord
	}
	if b, err = w.need(off, n); err != nil {
		return rec, nil, err
	}
	rec, n, err = format.DecodeHead(b, w.f.placeID, off)
	if errors.Is(err, format.ErrUnknown) {
		return rec, nil, err
	}
	if err != nil || off+rec.Size() > w.to {
		return rec, nil, errNoRecord
	}
	if !payloads && rec.Type != format.TypeSystem && rec.Type != format.TypeCommit {
		return rec, nil, nil
	}
	// Reading the payload may move the window: the head is decoded again where it then lies.
	size := n + int(rec.Stored) + rec.TableLen()
	if b, err = w.need(off, size); err != nil {
		return rec, nil, err
	}
	if rec, n, err = format.DecodeHead(b, w.f.placeID, off); err != nil {
		return rec, nil, errNoRecord
	}
	if err := format.VerifyPayload(&rec, b[n:]); err != nil {
		return rec, nil, errNoRecord
	}
	return rec, b[n : n+int(rec.Stored)], nil
}

// candidate gives the next offset from `off` on at which a record may begin, or the end.
func (w *window) candidate(off int64) (int64, error) {
	for off < w.to {
		b, err := w.need(off, windowSize)
		if err != nil {
			return 0, err
		}
		if i := format.NextCandidate(b, 0); i >= 0 && i < len(b) {
			return off + int64(i), nil
		}
		off += int64(len(b)) &^ (format.Align - 1)
		if len(b) < format.Align {
			break
		}
	}
	return w.to, nil
}
