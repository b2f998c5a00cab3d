package consensus

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/feature"
	"github.com/ais/ais/internal/cluster/links"
)

func TestAPrimaryWithBrokenLinksHandsOver(t *testing.T) {
	r := newRig(t)
	r.form(3)
	r.run(15 * time.Second)
	faulty := r.primary()
	var row []links.Link
	for _, n := range faulty.machine.Map().Nodes() {
		if n.ID != faulty.id {
			row = append(row, links.Link{To: n.ID, Epoch: n.Epoch, State: links.Stalled})
		}
	}
	for range 20 {
		r.step(faulty, LinkReport{Links: row})
		r.run(links.Period)
	}
	if r.primary() == faulty {
		t.Error("it is still primary")
	}
	for id := ais.NodeID(1); id <= 3; id++ {
		n, _ := r.primary().machine.Map().Node(id)
		if n.Still() != (id == faulty.id) {
			t.Errorf("node %d is %s, and node %d is faulty", id, n.State, faulty.id)
		}
	}
}

// It would close the stream that also carries the renewals.
func TestAnOlderPrimaryGetsNoLinkReport(t *testing.T) {
	for level, want := range map[uint32]int{feature.Automatic: 0, feature.Links: 1} {
		r := newRig(t)
		r.level = level
		r.form(3)
		r.deliver()
		r.step(r.nodes[2], LinkReport{})
		if got := len(r.queue); got != want {
			t.Errorf("level %d: %d messages, want %d", level, got, want)
		}
	}
}
