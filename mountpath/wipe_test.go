package mountpath

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais/internal/disk"
)

// A directory without volumes can be attached as a new mountpath, which would take what else is left for its own.
func TestPowerLossAfterADetachLeavesNothingWithoutTheVolumes(t *testing.T) {
	m := newDisk(t)
	s := mustOpen(t, options(m, "/d1"))
	p, err := s.AttachTo(t.Context(), "/d2", Main)
	must(t, err)
	must(t, s.Retire(t.Context(), p.ID, true))
	must(t, s.Moved(t.Context(), s.Arrangement(), allSlots()))
	putVolume(t, m, "/d2")
	makeDurable(t, m, "/d2/.ais/index")
	must(t, s.Retired(t.Context(), p.ID))

	for seed := range uint64(100) {
		left := m.Clone().Crash(rand.New(rand.NewPCG(seed, 0)), disk.Random)
		names, _ := left.List("/d2/.ais") // it may be gone
		volumes, _ := left.List("/d2/.ais/volumes")
		if slices.Contains(names, "index") && len(volumes) == 0 {
			t.Fatalf("%v is left without a volume", names)
		}
	}
}
