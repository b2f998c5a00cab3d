package volume

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/test/testsize"
)

// A deleted row stays in the index until a compaction, and a plain iterator steps over each.
func TestPurgeDoesNotStepOverDeletedVersions(t *testing.T) {
	const stepsMax = 60 // for each version, with the scans in the background
	count := testsize.Pick(1000, 100_000)
	for name, order := range map[string]func([]ais.VersionID) []ais.VersionID{
		"oldest first": func(all []ais.VersionID) []ais.VersionID { return all },
		"newest first": func(all []ais.VersionID) []ais.VersionID { slices.Reverse(all); return all },
		"below the current one": func(all []ais.VersionID) []ais.VersionID {
			slices.Reverse(all)
			return all[1:]
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := &source{bench: newBench(t, disk.NewMem(disk.Options{}))}
			s.startWith(func(o *Options) { o.Config.IndexCache = 64 << 20 }) // for the filters of so many rows
			t.Cleanup(s.end)
			var all []ais.VersionID
			for range count {
				s.writes = nil
				all = append(all, s.put("key", nil, true).Object.Version)
			}
			before := s.s.gaps.Steps()
			for _, v := range order(all) {
				s.writes = nil
				s.do("key", func(tx *Tx) (*Pending, error) {
					_, err := tx.Around(ais.Stamp(v))
					s.succeeds(err)
					p, _, err := tx.PrepareDelete(v, true, 7)
					return p, err
				})
			}
			// Fewer than three show that a seek has bypassed the cursors, which alone are counted.
			if steps := (s.s.gaps.Steps() - before) / int64(count); steps < 3 || steps > stepsMax {
				t.Errorf("got %d steps for each of %d versions, want 3 to %d", steps, count, stepsMax)
			}
		})
	}
}
