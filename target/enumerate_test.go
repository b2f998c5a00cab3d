package target

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

// clusterEvent is something that happens to a node, or for the kind "policy" to the bucket.
type clusterEvent struct {
	kind string
	node ais.NodeID
}

// clusterCase is a small cluster and what happens to it.
type clusterCase struct {
	nodes, disks int
	policy       string
	events       []clusterEvent
}

func (c clusterCase) String() string {
	text := fmt.Sprintf("%dx%d,%s", c.nodes, c.disks, strings.NewReplacer("=", "", "+", "_").Replace(c.policy))
	for _, e := range c.events {
		text += fmt.Sprintf(",%s%d", e.kind, int(e.node))
	}
	return text
}

// nodeModel is what decides which events can happen to a node.
type nodeModel struct {
	stopped, out, gone, full bool
	disks, lost              int
}

// after returns the node after an event, and whether the event is possible. others and running count the other members
// and those of them that run.
func (n nodeModel) after(kind string, others, running int) (nodeModel, bool) {
	was, ok := n, false
	switch kind {
	case "stop":
		n.stopped, ok = true, !was.stopped
	case "maintenance":
		n.stopped, ok = true, !was.stopped && running > 0
	case "out":
		n.stopped, n.out, ok = true, true, !was.out && others > 0
	case "return":
		n.stopped, n.out, ok = false, false, was.stopped
	case "decommission":
		n.gone, ok = true, !was.stopped && running > 0
	case "diskloss":
		n.disks, n.lost, ok = n.disks-1, n.lost+1, !was.stopped && was.disks > 1
	case "diskreturn":
		n.disks, n.lost, ok = n.disks+1, n.lost-1, !was.stopped && was.lost > 0
	case "forget": // a stopped node, or else a lost disk
		n.gone, n.lost, ok = was.stopped, n.lost-1, was.stopped && others > 0 || !was.stopped && was.lost > 0
	case "rollback":
		n.stopped, n.out, n.full, n.disks, n.lost, ok = false, false, false, n.disks+n.lost, 0, true
	case "full":
		n.full, ok = true, !was.full && !was.stopped
	}
	return n, ok && !was.gone
}

// extend appends a case and all its continuations. Nodes that no event has touched yet are interchangeable.
func (c clusterCase) extend(all []clusterCase, nodes []nodeModel, touched int) []clusterCase {
	if all = append(all, c); len(c.events) == 3 {
		return all
	}
	with := func(e clusterEvent) clusterCase {
		next := c
		next.events = append(slices.Clip(c.events), e)
		return next
	}
	all = with(clusterEvent{"policy", 0}).extend(all, nodes, touched)
	for i := range min(touched+1, len(nodes)) {
		others, running := 0, 0
		for k, other := range nodes {
			if k != i && !other.out && !other.gone {
				others, running = others+1, running+boolInt(!other.stopped)
			}
		}
		for _, kind := range strings.Fields("stop return diskloss diskreturn maintenance out decommission forget rollback full") {
			if n, ok := nodes[i].after(kind, others, running); ok {
				next := slices.Clone(nodes)
				next[i] = n
				all = with(clusterEvent{kind, ais.NodeID(i + 1)}).extend(all, next, max(touched, i+1))
			}
		}
	}
	return all
}

// TestSmallClusters enumerates clusters of 1 to 4 nodes with 1 to 3 disks, with copies and with erasure coding, and all
// sequences of up to three events. AIS_SAMPLE=k/n selects every n-th case from the k-th on.
func TestSmallClusters(t *testing.T) {
	var all []clusterCase
	for nodes := 1; nodes <= 4; nodes++ {
		for disks := 1; disks <= 3; disks++ {
			for _, policy := range []string{"copies=2", "ec=2+1"} {
				all = clusterCase{nodes: nodes, disks: disks, policy: policy}.extend(all, slices.Repeat([]nodeModel{{disks: disks}}, nodes), 0)
			}
		}
	}
	first, step := 0, 251
	if s := os.Getenv("AIS_SAMPLE"); s != "" {
		if _, err := fmt.Sscanf(s, "%d/%d", &first, &step); err != nil || first < 0 || step < 1 {
			t.Fatalf("AIS_SAMPLE=%q: want k/n", s)
		}
	}
	t.Logf("every %d. of %d cases", step, len(all))
	for i := first; i < len(all); i += step {
		t.Run(all[i].String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { runClusterCase(t, all[i], i) })
		})
	}
}
