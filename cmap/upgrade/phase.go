package upgrade

import (
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
)

// Phase says how far an upgrade has come.
type Phase int

// The phases of an upgrade.
const (
	Finalized  Phase = iota // the cluster uses all that its nodes support
	InProgress              // some nodes run an older release than others
	Reversible              // all nodes are upgraded, and the level is held
)

// Status is the state of a cluster's upgrade. Nodes that are out do not count: they must be upgraded before they return.
type Status struct {
	Phase Phase
	Older []ais.NodeID // the nodes that are not upgraded yet

	// Previous is the release to which nodes can return, or "" if the phase is Finalized.
	Previous string

	// FinalizeAt is when a Reversible cluster finalizes by itself. It is zero if that is turned off, and in the moment
	// before the primary has recorded the date.
	FinalizeAt time.Time

	lowest uint32 // the highest level that all nodes support
}

// StatusOf returns the status in a control state.
func StatusOf(v *control.View) Status {
	newest := uint32(control.Level) // the map may not have recorded this process yet
	for _, n := range v.Map().Nodes() {
		if n.State != cmap.Out {
			newest = max(newest, n.Versions.Command)
		}
	}
	s := Status{lowest: newest}
	for _, n := range v.Map().Nodes() {
		if n.State != cmap.Out && n.Versions.Command < newest {
			s.Older = append(s.Older, n.ID)
			s.lowest = min(s.lowest, n.Versions.Command)
		}
	}
	switch {
	case len(s.Older) > 0:
		s.Phase = InProgress
	case v.Level() < newest && !IsNew(v):
		s.Phase = Reversible
		s.FinalizeAt = finalizeAt(v)
	default:
		return s
	}
	s.Previous = feature.PreviousRelease
	if v.Level() >= feature.Newest { // the cluster is being upgraded from this release to a later one
		s.Previous = feature.Release
	}
	return s
}

func finalizeAt(v *control.View) time.Time {
	date, recorded := v.UpgradeDate()
	period := v.Config().Get(control.UpgradeFinalizeAfter).Duration()
	if !recorded || period == 0 {
		return time.Time{}
	}
	return date.Add(period)
}

// IsNew reports whether a cluster has the level with which it was founded: 1, or control.FoundingLevel if its first node
// is a target. No release leaves a cluster at either of them.
func IsNew(v *control.View) bool {
	return v.Level() == 1 || v.Level() == control.FoundingLevel
}

// Due returns the command that the primary must propose next, or nil. The primary asks before it records the start of a
// node: that start may complete an upgrade, which must not inherit the date of an earlier attempt.
func Due(v *control.View) control.Command {
	if len(v.Map().Nodes()) == 0 {
		return nil
	}
	s := StatusOf(v)
	if _, recorded := v.UpgradeDate(); recorded && s.Phase != Reversible {
		return control.ClearUpgradeDate()
	}
	level := min(s.lowest, control.Level)
	if !IsNew(v) {
		if len(awaitedNodes(v)) > 0 {
			return nil
		}
		level = min(level, feature.Automatic)
	}
	if level > v.Level() && level >= feature.Automatic { // a lower one would only end a way back
		return control.ClusterLevel{Level: level}
	}
	return nil
}

// namedMax is the number of nodes that a message lists.
const namedMax = 8

// OlderNodes lists the nodes that are not upgraded yet, for a message.
func (s Status) OlderNodes() string { return listNodes(s.Older) }

func listNodes(ids []ais.NodeID) string {
	var names []string
	for _, id := range ids[:min(len(ids), namedMax)] {
		names = append(names, id.String())
	}
	if len(ids) > namedMax {
		names = append(names, "...")
	}
	return strings.Join(names, ", ")
}
