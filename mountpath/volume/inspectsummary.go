package volume

import (
	"cmp"
	"slices"
)

// InspectionSummary sums up the Inspections of a store. Times are Unix milliseconds.
type InspectionSummary struct {
	Volumes, Fresh    int   // all, and those that were inspected or written since the time that was asked for
	Bytes, FreshBytes int64 // likewise
	Hurt, Unchecked   int
	HurtSince         int64 // the earliest inspection of a damaged volume; 0 if one has had none since its damage
	Oldest            int64 // the earliest Since that is not 0
	// MayLack says that a volume lacks records that are in use, or could do so unnoticed since the start.
	MayLack bool
}

// InspectionSummary visits only the volumes that are not sealed, are damaged, or were not inspected since fresh.
func (s *Store) InspectionSummary(fresh int64) InspectionSummary {
	return s.volumes.summarize(fresh)
}

func (t *volumeTable) summarize(fresh int64) InspectionSummary {
	t.mu.Lock()
	defer t.mu.Unlock()
	x := InspectionSummary{Volumes: len(t.byAge), Fresh: len(t.byAge), Bytes: t.idle.bytes, FreshBytes: t.idle.bytes,
		Unchecked: int(t.idle.unchecked), MayLack: t.idle.uncheckedInUse > 0}
	for _, f := range t.byAge {
		if f.entry.since >= fresh {
			break
		}
		x.Fresh--
		x.FreshBytes -= f.entry.idle.bytes
	}
	dated, _ := slices.BinarySearchFunc(t.byAge, int64(1), func(f *file, since int64) int { return cmp.Compare(f.entry.since, since) })
	if dated < len(t.byAge) {
		x.Oldest = t.byAge[dated].entry.since
	}
	for _, f := range t.ranks[rankActive] {
		v, ok := f.inspection()
		if ok {
			x.add(v, fresh)
		}
	}
	return x
}

func (x *InspectionSummary) add(v Inspection, fresh int64) {
	x.Volumes++
	x.Bytes += v.Bytes
	if v.Since >= fresh {
		x.Fresh++
		x.FreshBytes += v.Bytes
	}
	if v.Since != 0 && (x.Oldest == 0 || v.Since < x.Oldest) {
		x.Oldest = v.Since
	}
	if v.Unchecked {
		x.Unchecked++
	}
	x.MayLack = x.MayLack || v.Lacking || v.Unchecked && v.Records > 0
	if !v.Hurt {
		return
	}
	if v.Pending {
		v.Checked = 0 // that inspection did not see this damage
	}
	x.Hurt++
	if x.Hurt == 1 || v.Checked < x.HurtSince {
		x.HurtSince = v.Checked
	}
}
