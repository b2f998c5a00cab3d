package detector

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Outlook is what will become of a node that is down or out, if nothing changes. What does not apply is zero.
type Outlook struct {
	Fell      ais.Instant // when it went down; zero if that was before this term
	OutAt     ais.Instant // when it is marked out
	ReturnsAt ais.Instant // it runs, but has failed too often to return before
	Aside     bool        // it runs, but its links are broken
}

// Outlook is for people. It decides nothing.
func (j *Judge) Outlook(now ais.Instant, id ais.NodeID) (o Outlook) {
	n := j.nodes[id]
	if n == nil || n.state != cmap.Down && n.state != cmap.Out {
		return o
	}
	if n.sawFall {
		o.Fell = n.fell
	}
	// A new process of the node counts, although the map gets its epoch only once it may return.
	runs := n.heard(now) && n.renewed > n.entered
	if runs && n.delayed(now) {
		o.ReturnsAt = n.entered + ais.Instant(n.wait)
	}
	o.Aside = n.choice.aside && n.runs(now)
	outAt := max(n.fell+ais.Instant(j.cfg.OutAfter), n.excusedUntil)
	returnsBefore := o.ReturnsAt != 0 && o.ReturnsAt <= outAt
	if n.state == cmap.Down && n.target && !returnsBefore && j.whyNotOut(n, j.ordered) == "" {
		o.OutAt = outAt
	}
	return o
}
