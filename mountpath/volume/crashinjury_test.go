package volume

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// The model's own reading of the volumes, which says what an injury destroys. It uses the format, and nothing of the store.

// stored is a record in a volume's file.
type stored struct {
	format.Record
	meta      format.Meta
	payload   []byte
	volume    ais.VolumeID
	from, to  int64 // with the padding
	checkedTo int64 // the checksums cover the bytes before it
	indexed   bool  // the index reached it when it was read
}

func (r *stored) String() string {
	what := fmt.Sprintf("%s %d/%q", r.Type, r.Bucket, r.Key)
	if y, err := format.DecodeSystem(r.payload); r.Type == format.TypeSystem && err == nil {
		what = fmt.Sprintf("system record of kind %d", y.Kind)
	}
	return fmt.Sprintf("%s at %d", what, r.from)
}

// attests reports whether a record says that an earlier one was durable, so that its loss is no torn write.
func (r *stored) attests(earlier *stored) bool {
	return r.indexed && r.volume == earlier.volume && int64(r.DurableTo) > earlier.from
}

func volumePath(id ais.VolumeID) string { return path.Join("/mp/.ais/volumes", id.String()+".vol") }

// readStored returns the valid records of a volume's file.
func readStored(mem *disk.Mem, v VolumeInfo) (all []*stored, err error) {
	b, err := mem.ReadFile(volumePath(v.ID))
	if err != nil {
		return nil, err
	}
	header, err := format.DecodeVolumeHeader(b[:format.HeaderSize])
	if err != nil {
		return nil, err
	}
	for off := int64(format.HeaderSize); off < int64(len(b)); {
		if _, ok := format.NeedHead(b[off:]); !ok {
			off += format.Align
			continue
		}
		rec, n, err := format.DecodeHead(b[off:], header.PlaceID(), off)
		if err != nil || off+rec.Size() > int64(len(b)) || format.VerifyPayload(&rec, b[off+int64(n):]) != nil {
			off += format.Align
			continue
		}
		r := &stored{Record: rec, payload: b[off+int64(n):][:rec.Stored], volume: v.ID, from: off, to: off + rec.Size()}
		r.checkedTo = off + int64(n) + int64(rec.Stored) + int64(rec.TableLen())
		if rec.Type == format.TypeExtent {
			r.to = (r.to + disk.Alignment - 1) &^ (disk.Alignment - 1)
		}
		if r.meta, err = format.DecodeMeta(rec.Meta); err != nil {
			return nil, err
		}
		r.indexed = r.to <= v.End
		all = append(all, r)
		off = r.to
	}
	return all, nil
}

type injuryKind string

const (
	rot       injuryKind = "rot"
	cutFile   injuryKind = "cut"
	badSector injuryKind = "bad sector"
	lostFile  injuryKind = "lost file"
)

// injury is damage to a range of one volume.
type injury struct {
	kind     injuryKind
	volume   ais.VolumeID
	from, to int64
}

// drawInjury aims at a record: at its head, at its padding, anywhere in it, or at the header of its volume.
func drawInjury(rng *rand.Rand, r *stored) injury {
	off := r.from + rng.Int64N(r.to-r.from)
	switch rng.IntN(12) {
	case 0:
		off = rng.Int64N(format.HeaderSize)
	case 1:
		off = r.to - 1
	case 2:
		off = r.from
	case 3, 4, 5:
		off = r.from + rng.Int64N(format.HeadFixed)
	}
	switch rng.IntN(12) {
	case 0:
		return injury{lostFile, r.volume, 0, 1 << 40}
	case 1, 2, 3:
		return injury{cutFile, r.volume, off, 1 << 40}
	case 4, 5, 6:
		off &^= disk.Alignment - 1
		return injury{badSector, r.volume, off, off + disk.Alignment}
	}
	return injury{rot, r.volume, off, off + 1}
}

// reachesLaterWrites reports whether the injury would also destroy what a running store appends afterwards.
func (x injury) reachesLaterWrites(v VolumeInfo) bool {
	return v.State == StateOpen.String() && (x.from < format.HeaderSize || x.kind == badSector && x.to > v.End)
}

// hits reports whether the injury makes a record unreadable. Nothing checks the content of padding.
func (x injury) hits(r *stored) bool {
	end := r.to
	if x.kind == rot {
		end = r.checkedTo
	}
	return r.volume == x.volume && (x.from < format.HeaderSize || x.from < end && r.from < x.to)
}

// inflict changes the disk. A bad sector needs the hook: see fails.
func (x injury) inflict(mem *disk.Mem, rng *rand.Rand) error {
	name := volumePath(x.volume)
	switch x.kind {
	case rot:
		return mem.Corrupt(name, x.from, 1<<rng.IntN(8))
	case cutFile:
		return mem.Truncate(name, x.from)
	case lostFile:
		if err := mem.Remove(name); err != nil {
			return err
		}
		return mem.SyncDir(path.Dir(name))
	}
	return nil
}

// fails reports whether an operation reads the bad sector.
func (x injury) fails(op disk.Op) bool {
	return x.kind == badSector && op.Kind == disk.OpRead && op.Off < x.to && x.from < op.Off+op.Len && op.Name == volumePath(x.volume)
}

// harm is all that may follow from the loss of some records. The zero value allows nothing.
type harm struct {
	// subjects have lost their newest record or one of its extents. They may be unreadable. If the index has lost them too,
	// they may be missing, or have an older value.
	subjects map[subject]bool
	// names have lost a floor or a location list, which matters only if the index has lost it too.
	names map[nameKey]bool
	lists bool // the store may miss volumes that it has removed
}

// harmOf follows the records that were hit to the subjects among all records that need them.
func harmOf(hit, all []*stored, names []nameKey, slotOf func(nameKey) ais.Slot) (harm, error) {
	h := harm{subjects: map[subject]bool{}, names: map[nameKey]bool{}}
	newest := map[subject]ais.Stamp{}
	extents := map[ais.WriteID]bool{}
	for _, r := range all {
		switch r.Type {
		case format.TypeFooter:
		case format.TypeExtent:
			extents[r.Write] = extents[r.Write] || slices.Contains(hit, r)
		case format.TypeSystem:
			if !slices.Contains(hit, r) {
				continue
			}
			if err := h.addSystem(r, names, slotOf); err != nil {
				return h, err
			}
		default:
			if k := subjectOf(&r.Record, &r.meta); newest[k].Less(r.Modified) {
				newest[k] = r.Modified
			}
		}
	}
	for _, r := range all {
		closes := r.Type == format.TypeCommit && !r.meta.Upload.IsZero()
		if closes && slices.Contains(hit, r) { // even if its object has been replaced
			h.subjects[subject{upload: r.meta.Upload}] = true
		}
		k := subjectOf(&r.Record, &r.meta)
		if stamp, ok := newest[k]; !ok || stamp != r.Modified || r.Type == format.TypeExtent {
			continue
		}
		lacks, err := r.needsAny(extents)
		if err != nil {
			return h, err
		}
		if !lacks && !slices.Contains(hit, r) {
			continue
		}
		h.subjects[k] = true
		if closes {
			h.subjects[subject{upload: r.meta.Upload}] = true
		}
	}
	return h, nil
}

func (r *stored) needsAny(writes map[ais.WriteID]bool) (bool, error) {
	if r.Type != format.TypeCommit {
		return r.Type == format.TypePart && writes[r.Write], nil
	}
	parts, err := format.DecodeCommit(r.payload)
	return slices.ContainsFunc(parts, func(p format.CommitPart) bool { return writes[p.Write] }), err
}

func (h *harm) addSystem(r *stored, names []nameKey, slotOf func(nameKey) ais.Slot) error {
	y, err := format.DecodeSystem(r.payload)
	if err != nil {
		return err
	}
	for _, k := range names {
		reached := false
		switch y.Kind {
		case format.SystemFloors:
			reached = y.Slots.Has(slotOf(k))
		case format.SystemNameFloor:
			reached = k == nameKey{y.Bucket, y.Name}
		case format.SystemPlaces:
			reached = k.bucket == y.Bucket
		case format.SystemVolumeGone:
			reached = y.Volume.Coded()
		}
		h.names[k] = h.names[k] || reached
	}
	h.lists = h.lists || y.Kind == format.SystemVolumeList || y.Kind == format.SystemVolumeGone
	return nil
}
