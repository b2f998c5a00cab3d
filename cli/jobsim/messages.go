package jobsim

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// message is an item that is to be done, on its way to its home.
type message struct {
	sent, arrives time.Duration
	to            *node
	pass          job.Pass
	item          int
	from          *task
	batch         int  // of the task
	answered      bool // its sender waits no more; it may still arrive
}

// patience is how long a runner waits for an answer. What it has sent may arrive later.
const patience = 5 * time.Second

// home is who answers for an item, by a map: the next that is alive.
func (w *world) home(m *cmap.Map, item int) *node {
	for k := range w.targets {
		n := w.nodes[(item+k)%w.targets]
		if known, ok := m.Node(n.id); ok && known.State == cmap.Alive {
			return n
		}
	}
	return w.nodes[item%w.targets]
}

// deliver brings messages to their homes, which do what they say if they may.
func (w *world) deliver() error {
	var left []*message
	for _, m := range w.post {
		switch {
		case w.now < m.arrives:
			left = append(left, m)
		case m.to.away(w.now) && !m.to.fell:
			if w.now-m.sent > patience {
				m.answer(false)
			}
			left = append(left, m) // it is read when the node awakes
		case m.to.away(w.now):
			m.answer(false)
		default:
			done, err := w.act(m)
			if err != nil {
				return err
			}
			m.answer(done)
		}
	}
	w.post = left
	return nil
}

func (m *message) answer(good bool) {
	if m.answered || m.batch != m.from.batch {
		return
	}
	m.answered = true
	if m.from.due--; !good {
		m.from.bad = true
	}
}

// act does an item at its home: that needs a lease, and the newest token of the job.
func (w *world) act(m *message) (done bool, err error) {
	n := m.to
	if !n.serves() || w.home(n.view.Map(), m.item) != n {
		return false, nil
	}
	_, leave, err := n.guard.Enter(w.ctx, m.pass)
	if err != nil {
		if ais.IsKind(err, ais.Precondition) {
			w.refused++
		}
		return false, nil
	}
	defer leave()
	return true, w.acted(m)
}

// restart is the first thing that a node does that fell: it knows what it had applied, and nothing of its jobs.
func (n *node) restart() {
	n.fell, n.tasks, n.guard = false, nil, xact.NewGuard(behind{n})
	n.epoch++
	known, _ := n.w.state.View().Map().Node(n.id)
	if err := n.w.propose(control.NodeStart{Starts: []cmap.Start{{ID: n.id, Epoch: n.epoch, Seat: known.Seat, Weight: known.Weight,
		Addresses: known.Addresses, Versions: known.Versions}}}); err == nil {
		n.leased = n.w.state.View().Index()
	}
}
