package volume

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/volume/format"
)

// givesWay reports whether the record at old cannot be read, so that an equal one at p takes its place.
//
// A replay reads the old record, because the other may be its repair, and the damage is known only to an index that was
// flushed since. Equal records are rare: vacuum, a repair and a repeated transfer leave them.
func (b *batch) givesWay(old, p place) bool {
	if b.s.lost(old) {
		return true
	}
	if !b.replay || old == p || old.Volume.Coded() {
		return false
	}
	f := b.s.file(old.Volume)
	if slices.Contains(b.failing, f) {
		return false
	}
	if b.s.rebuilding { // an inspection reads past the cache, which may still have intact bytes
		f.dropCache(old)
	}
	err := f.verify(old)
	if ais.IsKind(err, ais.Corrupt) {
		b.s.hurt(f, span{old.Off, old.Off + old.Size}) // no event: that would report a loss, and the record is here
		return true
	}
	if err != nil {
		b.failing = append(b.failing, f)
	}
	return false
}

// dropCache advises the kernel to read a place from the disk the next time.
func (f *file) dropCache(p place) {
	if h, err := f.reader(); err == nil {
		_ = h.DropCache(p.Off, p.Size) // advice
		h.release()
	}
}

// verify reads the record at a place, and checks its head and its payload.
func (f *file) verify(p place) error {
	buf := make([]byte, p.Size)
	if err := f.readFull(buf, p.Off); err != nil {
		return err
	}
	rec, n, err := format.DecodeHead(buf, f.placeID, p.Off)
	if err == nil {
		err = format.VerifyPayload(&rec, buf[n:])
	}
	if err != nil {
		return ais.Errorf(ais.Corrupt, "volume %s: record at %d: %w", f.id, p.Off, err)
	}
	return nil
}
