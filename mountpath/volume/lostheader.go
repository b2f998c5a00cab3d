package volume

import (
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// Only a volume's header has its salt and its class. If the header is damaged, the records supply both. The volume then
// counts as damaged in its header alone, so an inspection moves its records to other volumes.

// errNoHeader says that the records cannot stand in for a header either.
var errNoHeader = errors.New("its first record is damaged too")

// inferHeader returns what the records of a volume show of its header. class is 0 if it is not known. The error is
// errNoHeader, or says nothing about the volume.
func (s *Store) inferHeader(f *file, class format.Class, size int64) (placeID ais.VolumeID, _ format.Class, err error) {
	probe := newFile(s.handles, f.path, f.id, 0, format.ClassSmall)
	defer func() { _ = probe.data.Close() }() // it was only read
	w := &window{f: probe, to: size, size: windowSize}
	if err := s.inferPlaceID(w); err != nil {
		return 0, 0, err
	}
	if class == 0 {
		class, err = inferClass(w)
	}
	return probe.placeID, class, err
}

// inferPlaceID sets the place id of a window's file. It takes it from the first record, because a client may have
// stored the image of a record at any other offset. A later record must confirm it, if there is one.
func (s *Store) inferPlaceID(w *window) error {
	head, err := w.headAt(headerEnd)
	if err != nil {
		return err
	}
	w.f.placeID = format.PlaceIDOf(head, headerEnd)
	first, _, err := w.record(headerEnd, true)
	if errors.Is(err, errNoRecord) || errors.Is(err, format.ErrUnknown) {
		return errNoHeader
	}
	if err != nil {
		return err
	}
	if len(first.Key) > 0 && first.Slot != s.opt.Slot(first.Bucket, string(first.Key)) {
		return errNoHeader
	}
	contradicted := false
	for off := headerEnd + first.Size(); ; off += format.Align {
		off, err = w.candidate(off)
		if err != nil {
			return err
		}
		if off >= w.to {
			break
		}
		head, err := w.headAt(off)
		if errors.Is(err, errNoHeader) {
			continue
		}
		if err != nil || format.PlaceIDOf(head, off) == w.f.placeID {
			return err
		}
		contradicted = true
	}
	if contradicted {
		return errNoHeader
	}
	return nil
}

// headAt returns the unverified head at an offset, or errNoHeader.
func (w *window) headAt(off int64) ([]byte, error) {
	fixed, err := w.need(off, format.HeadFixed)
	if err != nil {
		return nil, err
	}
	size, ok := format.NeedHead(fixed)
	if !ok || off+int64(size) > w.to {
		return nil, errNoHeader
	}
	return w.need(off, size)
}

// inferClass finds out whether the extents of a volume are padded. It returns cold if so, because a cold volume may hold
// any record, and otherwise small.
func inferClass(w *window) (format.Class, error) {
	decided := errors.New("decided")
	var padded int64 // where the last record ends with its padding, if it is an extent that could have some
	class := format.ClassSmall
	_, err := w.scan(headerEnd, false, func(x *found) error {
		if padded != 0 {
			if x.at.From >= padded {
				class = format.ClassCold
			}
			return decided
		}
		if x.rec.Type != format.TypeExtent {
			return nil
		}
		if x.at.From%largeAlign != 0 {
			return decided
		}
		end := x.at.From + files.Footprint(x.rec.Type, format.ClassCold, x.rec.Size())
		if end != x.at.To {
			padded = end
		}
		return nil
	})
	switch {
	case errors.Is(err, decided):
		return class, nil
	case padded != 0 && w.to >= padded:
		return format.ClassCold, err
	}
	return format.ClassSmall, err
}

// noteLostHeader has a volume inspected whose header was inferred. No record is lost, so there is no event.
func (s *Store) noteLostHeader(f *file) {
	s.counters.damaged.Add(1)
	s.opt.Logger.Error("the header of a volume is damaged; its records remain readable", "mountpath", s.opt.Mountpath, "volume", f.id)
	s.hurt(f, span{0, headerEnd})
}
