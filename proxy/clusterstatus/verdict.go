package clusterstatus

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// conclude derives the state, the health and the notes of a status from all that was found.
//
// A fault is reported once. When a host dies, the nodes find a node that is down, broken links to it, a map that cannot
// settle, and a lower tolerance for each bucket. The links become a sentence of the node's note. The other effects are
// left out, and the note gets the sentence effect, which sums them up. All of them count for the state.
func conclude(c *api.Cluster, found []note, effect string, monitors bool) {
	c.State = api.StateOK
	if slices.ContainsFunc(found, func(n note) bool { return n.degrades }) {
		c.State = api.StateDegraded
	}
	notes := withoutEffects(joinParts(found))
	slices.SortStableFunc(notes, causesFirst)
	first := slices.IndexFunc(notes, func(n note) bool { return n.causes&absence != 0 })
	if first >= 0 && effect != "" && monitors {
		notes[first] = notes[first].and("%s", effect)
	}
	c.Health = &api.Health{Notes: []api.Note{}}
	c.Health.Severity, c.Health.Summary = headline(c, notes)
	c.Notes = []string{}
	for _, n := range notes {
		if monitors || !n.private {
			c.Health.Notes = append(c.Health.Notes, n.show())
			c.Notes = append(c.Notes, n.show().String())
		}
	}
}

// joinParts moves each note that is a part of another into that one.
func joinParts(found []note) (notes []note) {
	owner := map[ais.NodeID]int{}
	var parts []note
	for _, n := range found {
		if len(n.partOf) > 0 {
			parts = append(parts, n)
			continue
		}
		for _, id := range n.absent {
			owner[id] = len(notes)
		}
		notes = append(notes, n)
	}
	end := func(part note) int {
		return slices.IndexFunc(part.partOf, func(id ais.NodeID) bool {
			_, owned := owner[id]
			return owned
		})
	}
	slices.SortStableFunc(parts, func(a, b note) int { return cmp.Or(cmp.Compare(end(a), end(b)), cmp.Compare(a.subject, b.subject)) })
	for _, part := range parts {
		at := end(part)
		if at < 0 {
			notes = append(notes, part)
			continue
		}
		whole := &notes[owner[part.partOf[at]]]
		*whole = whole.with(part)
	}
	return notes
}

// partsMax bounds the sentences that other notes add to one. Cluster.Links has all links.
const partsMax = 3

// with adds the text of a part, and its steps after the note's own next step.
func (n note) with(part note) note {
	if n.parts++; n.parts > partsMax {
		return n
	}
	n = n.and("%s%s", strings.ToUpper(part.text[:1]), part.text[1:])
	for _, step := range slices.Backward(part.steps) {
		if !slices.ContainsFunc(n.steps, func(s api.Step) bool { return s.Text == step.Text }) {
			n.steps = slices.Insert(slices.Clone(n.steps), min(len(n.steps), 1), step)
		}
	}
	return n
}

func withoutEffects(notes []note) []note {
	var named fault
	for _, n := range notes {
		named |= n.causes
	}
	return slices.DeleteFunc(notes, func(n note) bool { return n.follows&named != 0 })
}

func causesFirst(a, b note) int {
	rank := func(n note) int {
		if n.causes != 0 {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), severestFirst(a, b), cmp.Compare(a.code.position(), b.code.position()))
}

func severestFirst(a, b note) int {
	order := []string{critical, warning, info}
	return cmp.Compare(slices.Index(order, a.severity), slices.Index(order, b.severity))
}

// headline returns the title of the most severe note. If nothing is wrong, it says how safe the data is.
func headline(c *api.Cluster, notes []note) (severity, summary string) {
	news := slices.DeleteFunc(slices.Clone(notes), func(n note) bool { return n.severity == info && n.code != codeOneDisk })
	bare := func(row api.BucketTolerance) bool { return row.Tolerance.Disks == 0 }
	switch {
	case len(news) > 0:
		worst := slices.MinFunc(news, severestFirst)
		return worst.severity, worst.title
	case slices.ContainsFunc(c.Buckets, bare):
		return warning, "Some data has no redundancy"
	case len(c.Buckets) > 0:
		return api.SeverityOK, "Your data is safe"
	}
	return api.SeverityOK, "The cluster is ready"
}
