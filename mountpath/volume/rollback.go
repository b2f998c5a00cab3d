package volume

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume/format"
)

// A live copy may have a record and lack its bytes, because their file was created or extended after the copy had passed
// it. Such a record is *late*. Leaving out only that record would lose objects:
//
//	LSN 7  COMMIT done/a, late     LSN 8  TOMBSTONE inbox/a
//
// So the store goes back to the moment before the first late record, as if it had crashed then: each volume is truncated
// at its first record that is not older. All that was live at that moment is in the copy, because emptied files wait. The
// store also goes back to the end of the small lane if vacuum has copied a later record to a cold volume.
//
// A record is late only on evidence that it is newer than a listing, so no loss takes the store back further than the
// inventory: for an extent its LSN is above that of the inventory, and for a coded set shard.Census decides. Any other
// record without bytes is a loss.

// errRolledBack says that volumes were truncated, so that the store has to be opened again.
var errRolledBack = errors.New("the copy was taken back to an earlier moment")

// never is above every LSN.
const never ais.LSN = math.MaxUint64

// rollback examines a live copy whose index was just rebuilt.
type rollback struct {
	s            *Store
	lacksVolumes bool
	census       *shard.Census

	listed ais.LSN // the volumes were listed after it
	floor  ais.LSN // the files of earlier moments may be gone
	cut    ais.LSN // the first record that has to go
}

func newRollback(s *Store, lacksVolumes bool) *rollback {
	c := &s.copied
	r := &rollback{s: s, lacksVolumes: lacksVolumes, listed: never, floor: never, cut: never}
	if c.inventory.Unix != 0 {
		r.floor = max(c.horizon, c.inventory.Early.LSN, s.inventory.versions[0])
		r.listed = max(r.floor, c.inventory.version)
	}
	return r
}

// run fails with errRolledBack, or else returns the number of objects and parts whose bytes are lost. It does not count
// those that a lost volume explains.
func (r *rollback) run(ctx context.Context) (lost int64, err error) {
	if lost, err = r.examineIndex(); err != nil || r.listed == never {
		return lost, err
	}
	if err := r.examineEnds(ctx); err != nil || r.cut == never {
		return lost, err
	}
	if err := r.examineReplaced(ctx); err != nil {
		return 0, err
	}
	ends, err := r.findEnds(ctx)
	if err != nil || len(ends) == 0 {
		return lost, err
	}
	if err := r.truncate(ends); err != nil {
		return 0, err
	}
	return 0, errRolledBack
}

// examineIndex lowers the cut to the live records that are late, and counts the others that lack bytes.
func (r *rollback) examineIndex() (lost int64, err error) {
	s := r.s
	err = s.forRange([]byte{spaceLog}, []byte{spaceLog + 1}, func(_, v []byte) error {
		l, ok, err := s.loggedAt(s.db, v)
		if err != nil || !ok || l.kind == logUpload || l.kind == logClosed {
			return err
		}
		var lack lackOfBytes
		switch {
		case l.kind == logPart:
			lack, err = r.lackOf([]writeOf{{l.part.Write, extentsOf(l.part.Size)}})
		case l.row.Kind == rowCommit:
			writes, _ := s.writesOf(&l.row) // a list that cannot be read is damage
			lack, err = r.lackOf(writes)
		default:
			lack.addIfAbsent(s, l.row.Place)
		}
		if r.isLate(lack, l.lsn()) {
			r.cut = min(r.cut, l.lsn())
		} else if len(lack.sets) > 0 || lack.extent && !r.lacksVolumes {
			lost++
		}
		return err
	})
	return lost, err
}

// lackOfBytes is what a copy lacks of one record.
type lackOfBytes struct {
	extent bool // the index has no place for one
	sets   []ais.SetID
}

func (l *lackOfBytes) addIfAbsent(s *Store, p place) {
	set, _ := p.Volume.Shard()
	if s.inAbsentSet(p) && !slices.Contains(l.sets, set) {
		l.sets = append(l.sets, set)
	}
}

func (r *rollback) lackOf(writes []writeOf) (lack lackOfBytes, _ error) {
	for _, w := range writes {
		for sequence := range w.Extents {
			x, ok, err := r.s.extentAt(r.s.db, w.ID, sequence)
			if err != nil {
				return lack, err
			}
			lack.extent = lack.extent || !ok
			lack.addIfAbsent(r.s, x.Place)
		}
	}
	return lack, nil
}

func (r *rollback) isLate(lack lackOfBytes, record ais.LSN) bool {
	if lack.extent && record > r.listed {
		return true
	}
	if len(lack.sets) == 0 || record <= r.floor || r.s.opt.Disks == nil {
		return false
	}
	if r.census == nil {
		r.census = shard.TakeCensus(r.s.opt.Disks(), r.s.opt.Clock.Epoch())
	}
	return slices.ContainsFunc(lack.sets, func(set ais.SetID) bool { return r.census.IsLate(set, record) })
}

// examineEnds lowers the cut to the end of the small lane, if a cold volume goes beyond it.
func (r *rollback) examineEnds(ctx context.Context) error {
	newest := map[format.Class]ais.LSN{format.ClassSmall: r.listed}
	for _, f := range r.s.fileList() {
		err := r.scan(ctx, f, r.s.copied.inventory.Sizes[f.id], func(x *found) error {
			newest[f.class] = max(newest[f.class], x.rec.LSN)
			return nil
		})
		if err != nil {
			return err
		}
	}
	if newest[format.ClassCold] > newest[format.ClassSmall] {
		r.cut = min(r.cut, newest[format.ClassSmall]+1)
	}
	return nil
}

// examineReplaced lowers the cut to the late records that later ones have replaced, and that would be live again.
func (r *rollback) examineReplaced(ctx context.Context) error {
	examine := func(x *found) error {
		var writes []writeOf
		switch {
		case x.rec.LSN <= r.floor || x.rec.LSN >= r.cut:
		case x.rec.Type == format.TypePart:
			writes = writesOfPart(&x.rec)
		case x.rec.Type == format.TypeCommit:
			parts, err := format.DecodeCommit(x.payload)
			if err != nil {
				return err
			}
			writes = writesOfParts(parts)
		}
		lack, err := r.lackOf(writes)
		if r.isLate(lack, x.rec.LSN) {
			r.cut = x.rec.LSN
		}
		return err
	}
	for _, f := range r.s.fileList() {
		if f.class != format.ClassSmall {
			continue
		}
		if err := r.scan(ctx, f, headerEnd, examine); err != nil {
			return err
		}
	}
	return nil
}

// newEnd is where a volume is truncated.
type newEnd struct {
	f    *file
	size int64
}

// findEnds returns the volumes that have records from the cut on. The small lane comes last, so that the next start finds
// the same cut after a crash.
func (r *rollback) findEnds(ctx context.Context) ([]newEnd, error) {
	var cold, small []newEnd
	for _, f := range r.s.fileList() {
		if f.class == format.ClassCold && r.lacksVolumes { // it may have the only copies of what those held
			continue
		}
		from := int64(headerEnd)
		if r.cut > r.listed {
			from = r.s.copied.inventory.Sizes[f.id]
		}
		end := newEnd{f, f.size}
		err := r.scan(ctx, f, from, func(x *found) error {
			if x.rec.LSN >= r.cut {
				end.size = min(end.size, x.at.From)
			}
			return nil
		})
		switch {
		case err != nil:
			return nil, err
		case end.size == f.size:
		case f.class == format.ClassSmall:
			small = append(small, end)
		default:
			cold = append(cold, end)
		}
	}
	slices.Reverse(small)
	return append(cold, small...), nil
}

// scan visits the records of a volume from an offset on, except extents and footers, which say nothing by themselves.
func (r *rollback) scan(ctx context.Context, f *file, from int64, visit func(*found) error) error {
	if f.class == format.ClassLarge || f.missing.Load() || f.unreadable.Load() {
		return nil
	}
	_, err := f.scan(max(from, headerEnd), min(f.size, f.row.End), false, func(x *found) error {
		r.s.opt.Progress.step()
		if err := interrupted(ctx); err != nil || !hidesKey(x.rec.Type) {
			return err
		}
		return visit(x)
	})
	return err
}

// truncate first shortens the volumes in the inventory, or else they would count as lost.
func (r *rollback) truncate(ends []newEnd) error {
	s := r.s
	s.opt.Logger.Info("this copy lacks bytes that were written while it was made, so it goes back to the moment before them",
		"mountpath", s.opt.Mountpath, "volumes", len(ends))
	shorter := s.copied.inventory
	shorter.Sizes = maps.Clone(shorter.Sizes)
	for _, end := range ends {
		size, named := shorter.Sizes[end.f.id]
		if named && size <= end.f.size {
			shorter.Sizes[end.f.id] = min(size, end.size)
		}
	}
	if err := s.writeFile(s.inventoryFile(shorter.version), encodeChecked(shorter)); err != nil {
		return fmt.Errorf("inventory: %w", err)
	}
	for _, end := range ends {
		end.f.size = end.size
		if err := s.makeDurable(end.f); err != nil {
			return err
		}
	}
	return nil
}
