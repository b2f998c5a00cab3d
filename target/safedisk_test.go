package target

import (
	"math/rand/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/tolerance"
)

func (s *smallCluster) survey() tolerance.Survey {
	found := tolerance.Survey{Map: s.Newest()}
	for _, c := range s.running() {
		r := c.target.Holdings()
		s.coder(c.id).Describe(r)
		found.Reports = append(found.Reports, r)
	}
	return found
}

// pullDiskIfSafe takes a random disk if the survey says that nothing becomes unavailable, whatever the tolerance is.
func (s *smallCluster) pullDiskIfSafe(rng *rand.Rand) {
	running := s.running()
	id := running[rng.IntN(len(running))].id
	disks := s.disksOf(id, true)
	if len(disks) < 2 {
		return
	}
	disk := disks[rng.IntN(len(disks))]
	spec := tolerance.Spec{ID: s.b.ID, Policy: s.policy, Copies: s.agreedCopies(s.b.ID)}
	removal := tolerance.Removal{Disks: map[ais.NodeID][]ais.MountpathID{id: {disk}}}
	impact := new(tolerance.Assessor).Impact(s.survey(), []tolerance.Spec{spec}, removal)
	if len(impact.Unavailable) > 0 {
		return
	}
	s.note("a disk of node %d is pulled, because that is safe", id)
	s.loseDisk(id, disk)
	s.coder(id).arrange()
	s.wantReadable("without a disk that was reported as safe to remove")
}
