package evidence

import (
	"slices"

	"github.com/ais/ais/mountpath/volume/format"
)

// Fate says what has become of a volume.
type Fate uint8

const (
	Present Fate = iota
	// Absent: it was removed on purpose, or the store knows nothing of it.
	Absent
	// Missing: it is lost. The index is kept, because it alone knows what the volume held.
	Missing
	// IndexOutdated: it was removed on purpose, but the index points into it. So the index has gone back, and must be rebuilt.
	IndexOutdated
)

// Verdict is what follows from the evidence.
type Verdict struct {
	Fate Fate
	// CutFrom, unless it is 0, is the end that the file has had, and no longer reaches.
	CutFrom int64
	// Gaps has one entry for each gap of the file.
	Gaps []JudgedGap
	// FallsShort says that the volume has less than at the tick, although the store itself shows no damage.
	FallsShort bool
	// NeedsFooter says that the volume falls short if it has no footer.
	NeedsFooter bool
	// HidesKeys says that the damage may have taken records of which neither the index nor a loss record tells.
	HidesKeys bool
}

// JudgedGap is damage, or else a torn write, which was never acknowledged.
type JudgedGap struct {
	From, To int64
	Damage   bool
}

// Weigh returns the verdict on a volume.
func Weigh(v Volume) Verdict {
	verdict := Verdict{Fate: v.fate(), HidesKeys: v.hidesKeys()}
	switch verdict.Fate {
	case Present:
		verdict.CutFrom = v.cutFrom()
		verdict.Gaps = v.judgeGaps()
		verdict.FallsShort, verdict.NeedsFooter = v.fallsShort()
	case Absent:
		verdict.FallsShort = v.vanishedWithItsList()
	}
	return verdict
}

// fate relies on the order of a removal: an index that does not point into the volume is flushed, then the notice is
// written, then an index that says Unlinking is flushed, and only then the file is removed.
func (v *Volume) fate() Fate {
	indexed := v.Row != nil && !v.Row.Unlinking
	_, listed := slices.BinarySearch(v.List.Volumes, v.ID)
	switch {
	case v.File != nil:
		return Present
	case indexed && v.Row.Records != 0 && v.Gone:
		return IndexOutdated
	case indexed, listed && !v.Gone:
		return Missing
	}
	return Absent
}

func (v *Volume) cutFrom() int64 {
	end := v.Limit
	if v.Row != nil {
		end = max(end, v.Row.IndexedTo)
	}
	if v.File.Size >= end {
		return 0
	}
	return end
}

func (v *Volume) judgeGaps() (judged []JudgedGap) {
	for _, g := range v.File.Gaps {
		j := JudgedGap{From: g.From, To: g.To}
		switch {
		case g.Unreadable, g.From < g.DurableTo:
			j.Damage = true
		case g.From < v.Limit:
			j.To = min(g.To, v.Limit)
			j.Damage = true
		}
		judged = append(judged, j)
	}
	return judged
}

// fallsShort compares a file with the tick. Without that, one that has lost its last records looks as if a write was torn.
func (v *Volume) fallsShort() (short, needsFooter bool) {
	switch {
	case v.Row == nil || !v.Row.KeepsItsEnd || v.File.Size == 0:
		return false, false
	case v.Tick.Unsealed:
		tornWithin := v.Tick.Untorn && v.Row.Untorn > 0 && v.Row.Untorn < v.Tick.Bytes
		return v.File.Size < v.Tick.Bytes || tornWithin, false
	case v.ID > v.Tick.SealedTo:
		return false, false
	}
	return v.File.NoFooter, !v.File.NoFooter // the index may be older than the footer
}

// vanishedWithItsList reports whether a volume had records at the tick, and no list is new enough to name it. The first
// list to name a small volume lies in it.
func (v *Volume) vanishedWithItsList() bool {
	if v.Tick.Bytes <= format.HeaderSize || v.Gone {
		return false
	}
	if v.Tick.LSN != 0 && v.List.LSN > v.Tick.LSN { // a later list has replaced the notice of its removal
		return false
	}
	listed := v.List.Volumes
	return len(listed) == 0 || listed[len(listed)-1] < v.ID
}

func (v *Volume) hidesKeys() bool {
	var toldTo int64
	if v.Row != nil {
		toldTo = v.Row.ToldTo
	}
	switch {
	case v.Damage == nil:
		return false
	case v.Damage.Unrecorded: // the index covers the range by now, but not what lay there
		return true
	case v.File == nil:
		return toldTo == 0
	case v.File.HeaderDamaged: // every opening finds it again
		told := toldTo > 0 && toldTo >= v.File.Size
		return !told && !v.Damage.LossRecord
	}
	return v.Damage.From >= toldTo
}
