package links

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

const (
	rowLife = ais.Instant(5 * Period) // a node repeats its row in every period

	waitMax   = ais.Instant(10 * time.Second) // failure reports that last so long count, whatever the probes say
	waitPause = ais.Instant(3 * time.Second)  // a longer pause between two means that an answer has come

)

// Table is what the nodes have reported to the primary. It keeps at most 2*RowMax links for each.
type Table struct {
	rows map[ais.NodeID]*reported
}

type reported struct {
	at     ais.Instant
	probed []Link
	waits  []wait
}

// wait is a series of failure reports.
type wait struct {
	Link
	first, last ais.Instant
}

// NewTable returns an empty table.
func NewTable() *Table { return &Table{rows: map[ais.NodeID]*reported{}} }

func (t *Table) row(id ais.NodeID) *reported {
	if t.rows[id] == nil {
		t.rows[id] = &reported{}
	}
	return t.rows[id]
}

// SetRow replaces what a node's probes have found. It copies the links, and ignores their From.
func (t *Table) SetRow(now ais.Instant, from ais.NodeID, links []Link) {
	r := t.row(from)
	r.at = now
	r.probed = slices.Clone(links[:min(len(links), RowMax)])
	for i := range r.probed {
		r.probed[i].From = from
	}
}

// Waiting notes a failure report: a request of one node waits for another.
func (t *Table) Waiting(now ais.Instant, from, to ais.NodeID, epoch ais.Epoch) {
	r := t.row(from)
	link := Link{From: from, To: to, Epoch: epoch, State: Unanswered}
	i := slices.IndexFunc(r.waits, func(w wait) bool { return w.Link == link })
	switch {
	case i >= 0:
		r.waits[i].last = now
	case len(r.waits) < RowMax:
		r.waits = append(r.waits, wait{Link: link, first: now, last: now})
	}
}

// Forget drops the reports of a node that has restarted or left.
func (t *Table) Forget(from ais.NodeID) { delete(t.rows, from) }

// Links drops the reports that have expired, and returns the links to current incarnations, ordered by From.
func (t *Table) Links(now ais.Instant, m *cmap.Map) (links []Link) {
	if len(t.rows) == 0 {
		return nil
	}
	nodes := m.Nodes()
	for i := range nodes {
		r := t.rows[nodes[i].ID]
		if r == nil {
			continue
		}
		r.expire(now, m)
		if len(r.probed)+len(r.waits) == 0 {
			t.Forget(nodes[i].ID)
		}
		links = append(links, r.probed...)
		for _, w := range r.waits {
			if w.last-w.first >= waitMax {
				links = append(links, w.Link)
			}
		}
	}
	return links
}

func (r *reported) expire(now ais.Instant, m *cmap.Map) {
	r.probed = slices.DeleteFunc(r.probed, func(l Link) bool {
		to, ok := m.Node(l.To)
		return !ok || to.Epoch != l.Epoch || now-r.at >= rowLife
	})
	r.waits = slices.DeleteFunc(r.waits, func(w wait) bool {
		to, ok := m.Node(w.To)
		return !ok || to.Epoch != w.Epoch || now-w.last >= waitPause
	})
}
