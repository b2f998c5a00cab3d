package jobsim

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
)

// volumeSteps is how many ticks the vacuum of a volume takes.
const volumeSteps = 10

// vacuum takes one step of a node's part. Like the runner, it restarts work that has stalled for twice the kind's step.
func (n *node) vacuum(t *task) {
	if k, _ := xact.Lookup(xact.Vacuum); t.stalled != 0 {
		if n.w.now-t.stalled <= 2*k.Step {
			return
		}
		n.w.say("node %d restarts its part of %s after %s without progress", n.id, t.pass.Job, 2*k.Step)
		t.stalled, t.at = 0, t.at-t.at%volumeSteps
	}
	if n.volumes > 0 {
		if t.at++; t.at%volumeSteps == 0 {
			n.volumes--
		}
	}
	if n.volumes == 0 {
		t.stage = xact.Done
		n.beat()
	}
}

// vacuumed checks a vacuum that has just completed: no target that the primary knew to be alive has a volume left.
func (w *world) vacuumed(x *control.Xaction) error {
	const staleFor = 5 * time.Second // a deposed primary decides by an older map
	for _, n := range w.nodes {
		if known, _ := w.state.View().Map().Node(n.id); n.volumes > 0 && known.State == cmap.Alive && (n.back == 0 || w.now > n.back+staleFor) {
			return ais.Errorf(ais.Internal, "job %s is completed while node %d has %d volumes left", x.ID, n.id, n.volumes)
		}
	}
	return nil
}
