package consensus

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/lease"
)

// standing is what a target has said in this term of how it stands with its slots.
type standing struct {
	epoch         ais.Epoch // of the process that said so
	sent          ais.Instant
	whole, sealed ais.MapVersion
}

// noteStanding takes what a renewal says, unless a later one is here.
func (o *office) noteStanding(r *lease.Renewal) {
	old := o.stands[r.Node]
	if r.Epoch < old.epoch || r.Epoch == old.epoch && r.Sent < old.sent {
		return
	}
	o.stands[r.Node] = standing{epoch: r.Epoch, sent: r.Sent, whole: min(r.Whole, r.Map), sealed: min(r.Sealed, r.Map)}
	o.updateSettling(r.Node)
}

// stood is what the process of a node that the map knows has said in this term.
func (o *office) stood(n *cmap.Node) (s standing) {
	if said := o.stands[n.ID]; said.epoch == n.Epoch {
		return said
	}
	return standing{}
}

// settling is what one map waits for before its chain can become shorter. Each renewal updates it for its own node, so
// all nodes are visited only once for each map.
type settling struct {
	m       *cmap.Map
	command control.Command     // nil if no report can shorten the chain
	awaited map[ais.NodeID]bool // the nodes whose reports do not allow it yet
}

// settlement is the command by which the chain of the newest map becomes shorter; nil while somebody is
// missing. Settling says that all copies are where they belong, and lets former holders give up what they
// had, so it takes every target; a cut only says whom nobody has to ask any more.
func (m *Machine) settlement() control.Command {
	o := m.office
	if o.settling.m != m.Map() {
		o.beginSettling(m.Map())
	}
	if len(o.settling.awaited) > 0 {
		return nil
	}
	return o.settling.command
}

func (o *office) beginSettling(m *cmap.Map) {
	o.settling = settling{m: m, command: shortening(m), awaited: map[ais.NodeID]bool{}}
	for _, n := range m.Targets() {
		o.updateSettling(n.ID)
	}
	for _, id := range m.Everyone() {
		o.updateSettling(id)
	}
}

// shortening is the command that is due once every copy of every slot is whole under a map; nil if there is none.
func shortening(m *cmap.Map) control.Command {
	v := m.Version()
	alive := slices.ContainsFunc(m.Targets(), func(n *cmap.Node) bool { return n.State == cmap.Alive })
	if v == m.Settled() || !alive {
		return nil
	}
	if _, err := m.Settle(v); err == nil {
		return control.MapSettle{Version: v}
	}
	if _, err := m.CutAt(v); err == nil && m.CutHelps() {
		return control.MapCut{Version: v}
	}
	return nil
}

// updateSettling follows the last report of a node.
func (o *office) updateSettling(id ais.NodeID) {
	s := &o.settling
	switch {
	case s.command == nil:
	case o.awaits(s.m, id):
		s.awaited[id] = true
	default:
		delete(s.awaited, id)
	}
}

// awaits reports whether a node may lack copies under a map, or be at work under an older one.
func (o *office) awaits(m *cmap.Map, id ais.NodeID) bool {
	// In a generation that was begun by force, all that may hold anything must say what it is. Who cannot is waited
	// for, until an operator forgets it.
	_, mayHoldAnything := slices.BinarySearch(m.Everyone(), id)
	n, ok := m.Node(id)
	if !ok {
		return mayHoldAnything
	}
	said := o.stood(n)
	mustBeWhole := mayHoldAnything || n.IsTarget() && n.State == cmap.Alive
	if mustBeWhole && said.whole < m.Version() {
		return true
	}
	mayWork := n.IsTarget() && (n.State == cmap.Alive || !n.Still())
	return mayWork && said.sealed < m.Version()
}

// unleased are the nodes planned down or out whose leases have run out, and that are silent: the others
// would wait for them in vain.
func (m *Machine) unleased() (ids []ais.NodeID) {
	o := m.office
	life := ais.Instant(m.leaseLife())
	for i := range m.Map().Nodes() {
		n := &m.Map().Nodes()[i]
		silent := m.now-max(o.seen[n.ID], o.elected) >= life
		switch {
		case !n.Planned() || n.Unleased || !n.IsTarget():
		case !o.grantor.MayReassign(m.now) || !o.grantor.LeaseOut(m.now, n.ID):
		case silent, o.grantor.Expiry(n.ID) == 0: // or it has given its lease back
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// drained is a node that an operator has planned out and that nobody needs any more; 0 if there is none. A
// target holds nothing that counts once a map without it is settled; and it is to have seen that, unless it
// is silent.
func (m *Machine) drained() ais.NodeID {
	now := m.Map()
	for i := range now.Nodes() {
		n := &now.Nodes()[i]
		if n.State != cmap.Decommission || n.ID == m.cfg.Node || slices.Contains(m.countedVoters(), uint64(n.Seat)) {
			continue
		}
		if n.IsTarget() && (now.Settled() < n.Since || !n.Unleased && m.office.stood(n).sealed < now.Version()) {
			continue
		}
		if n.IsTarget() && n.Unleased && m.cfg.KeepSilent {
			continue
		}
		if _, err := now.Remove(n.ID); err == nil {
			return n.ID
		}
	}
	return 0
}
