package precopy

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// growingSource gains two volumes for each that a walk passes.
type growingSource struct {
	Source
	volumes int
	passed  int
}

func (s *growingSource) ReadPage(_ context.Context, _ ais.NodeID, q Read) (Page, error) {
	s.passed++
	s.volumes += 2
	next := volume.Position{Volume: q.From.Volume + 1}
	return Page{Stretch: volume.Stretch{Next: next, Ahead: s.volumes - s.passed}}, nil
}

func TestAWalkThatIsOutrunEndsAfterTheOldVolumes(t *testing.T) {
	const old = 100
	withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
		from.put(0, 1, 1)
		source := &growingSource{Source: from, volumes: old}
		opt := Options{Source: source, Pages: 2, Budget: from.budget, Stored: func(volume.Filled) {}, Advanced: func(int) {}}
		Run(t.Context(), opt, []Task{{Log: Log{0, 1}, From: []ais.NodeID{1}, To: []Destination{to.Destination}}})
		if source.passed < old || source.passed > old+outrunVolumes {
			t.Errorf("the walk has passed %d volumes, want about %d", source.passed, old)
		}
	})
}
