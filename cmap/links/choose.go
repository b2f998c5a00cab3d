package links

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
)

// Node is a node that runs, and could serve.
type Node struct {
	ID      ais.NodeID
	Primary bool
	Voter   bool
	Target  bool
	Aside   bool // it does not serve now
	Needed  bool // it has data that the others lack
}

// SetAside returns the nodes that should not serve, by id, so that no broken link joins two of the others. voters counts
// all voters, whether they run or not. Links of nodes that are not listed are ignored.
//
// Each node serves, the best first, unless it is cut off from one that serves already. So if all broken links end at one
// node, at most one is chosen. A link is left broken rather than choosing a needed node, a voter that the majority
// depends on, or the end that has fewer broken links.
func SetAside(nodes []Node, voters int, links []Link) (aside []ais.NodeID) {
	ends := connect(nodes, links)
	majority := voters/2 + 1
	running, serving := countVoters(nodes)
	spare := serving - majority
	for _, e := range ends {
		e.lastVote = e.Voter && running <= majority
	}
	slices.SortFunc(ends, betterFirst)
	for _, e := range ends {
		if e.Voter && e.Aside {
			spare++ // it is decided anew
		}
		conflict := slices.ContainsFunc(e.cutFrom, func(other *end) bool { return other.serves })
		e.serves = !conflict || e.Needed || e.Voter && spare <= 0
		if e.serves {
			continue
		}
		aside = append(aside, e.ID)
		if e.Voter {
			spare--
		}
	}
	slices.Sort(aside)
	return aside
}

func countVoters(nodes []Node) (running, serving int) {
	for _, n := range nodes {
		if n.Voter {
			running++
		}
		if n.Voter && !n.Aside {
			serving++
		}
	}
	return running, serving
}

// end is a node with its broken links.
type end struct {
	Node
	cutFrom   []*end // in either direction, each once
	unreached bool   // some broken link leads to it
	lastVote  bool   // no majority of the voters runs without it
	serves    bool
}

func connect(nodes []Node, links []Link) []*end {
	ends := make([]*end, len(nodes))
	byID := make(map[ais.NodeID]*end, len(nodes))
	for i, n := range nodes {
		ends[i] = &end{Node: n}
		byID[n.ID] = ends[i]
	}
	joined := map[[2]ais.NodeID]bool{}
	for _, l := range links {
		from := byID[l.From]
		to := byID[l.To]
		if !l.Broken() || from == nil || to == nil || from == to {
			continue
		}
		to.unreached = true
		pair := [2]ais.NodeID{min(l.From, l.To), max(l.From, l.To)}
		if !joined[pair] {
			joined[pair] = true
			from.cutFrom = append(from.cutFrom, to)
			to.cutFrom = append(to.cutFrom, from)
		}
	}
	return ends
}

func betterFirst(a, b *end) int {
	return cmp.Or(
		cmp.Compare(len(a.cutFrom), len(b.cutFrom)),
		trueFirst(a.Needed, b.Needed),
		trueFirst(!a.Aside, !b.Aside), // the ends of one link must not take turns
		trueFirst(a.lastVote, b.lastVote),
		trueFirst(a.Target, b.Target), // a proxy takes no copies with it
		trueFirst(!a.unreached, !b.unreached),
		trueFirst(a.Primary, b.Primary),
		trueFirst(a.Voter, b.Voter),
		cmp.Compare(a.ID, b.ID),
	)
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// Peers counts the nodes with which one node has a broken link.
func Peers(id ais.NodeID, links []Link) int {
	peers := map[ais.NodeID]bool{}
	for _, l := range links {
		switch {
		case !l.Broken():
		case l.From == id:
			peers[l.To] = true
		case l.To == id:
			peers[l.From] = true
		}
	}
	return len(peers)
}
