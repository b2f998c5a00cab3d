package volume

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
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
	if !slices.Contains(b.failing, f) {
		err := f.verify(old, b.s.rebuilding) // an inspection may have found damage that the page cache hides
		if err == nil {
			return false
		}
		if ais.IsKind(err, ais.Corrupt) {
			b.s.hurt(f, span{old.Off, old.Off + old.Size}) // no event: that would report a loss, and the record is here
			b.touch(f)
			return true
		}
		b.failing = append(b.failing, f)
	}
	// The old record is in doubt, so the other wins only if it is known to be intact.
	other := b.s.file(p.Volume)
	return other != nil && other.verify(p, b.s.rebuilding) == nil
}

// verify reads the record at a place, and checks its head and its payload. Nobody else may be reading the volume.
func (f *file) verify(p place, pastCache bool) error {
	if pastCache {
		restore := f.data.BypassCache()
		defer restore()
	}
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
