package consensus

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/upgrade"
)

// propose takes a command of a client of this node.
func (m *Machine) propose(p Propose) {
	refuse := func(err error) {
		m.effects.Outcomes = append(m.effects.Outcomes, Outcome{Ticket: p.Ticket, Err: err})
	}
	switch {
	case m.office == nil:
		refuse(ais.Errorf(ais.StaleMap, "this node is not the primary"))
		return
	case !m.serving():
		refuse(ais.Errorf(ais.Unavailable, "the new primary is %s: not yet serving", m.duties.State()))
		return
	case len(m.tickets)+len(m.published.decisions) >= proposalsMax:
		refuse(ais.Errorf(ais.Unavailable, "too many control commands in progress (%d)", proposalsMax))
		return
	}
	if earlier, ok := m.replaceTicket(p); ok {
		err := ais.Errorf(ais.Unavailable, "the same command is already in progress")
		m.effects.Outcomes = append(m.effects.Outcomes, Outcome{Ticket: earlier, Err: err})
		return
	}
	err := upgrade.Admit(m.view, p.Command)
	if err == nil {
		err = control.CheckLevel(m.view, p.Command)
	}
	if err == nil {
		err = control.CheckState(m.view, p.Command)
	}
	if err == nil {
		err = control.CheckLimits(m.view, p.Command, m.office.pendingBytes)
	}
	if join, ok := p.Command.(control.NodeJoin); ok && err == nil {
		err = m.checkJoin(&join.Node)
	}
	if err == nil {
		err = m.append(p.ID, p.Command)
	}
	if err != nil {
		refuse(err)
		return
	}
	m.tickets[p.ID] = p.Ticket
}

// replaceTicket directs the outcome of a command in progress to its newest attempt, and returns the ticket of the one
// before. On slow disks a command outlasts an attempt.
func (m *Machine) replaceTicket(p Propose) (earlier uint64, ok bool) {
	earlier, ok = m.tickets[p.ID]
	if ok {
		m.tickets[p.ID] = p.Ticket
		return earlier, true
	}
	for i, d := range m.published.decisions {
		if d.id == p.ID {
			m.published.decisions[i].outcome.Ticket = p.Ticket
			return d.outcome.Ticket, true
		}
	}
	return 0, false
}

// checkJoin refuses a node of an old release, and one that comes with the id of another that lives, from another
// seat: a copy of its directory, or a thief. A node that lost its log is let in again when the lease of its last
// process has run out.
func (m *Machine) checkJoin(n *cmap.Node) error {
	if n.Versions.Command < feature.Automatic {
		return ais.Errorf(ais.Precondition, "node %s supports command level %d, but this cluster needs level %d: it needs a newer ais", n.ID, n.Versions.Command, feature.Automatic)
	}
	known, ok := m.Map().Node(n.ID)
	at, seen := m.office.seen[n.ID]
	if !ok || !seen || known.Seat == n.Seat || known.State != cmap.Alive || m.now-at >= ais.Instant(m.leaseLife()) {
		return nil
	}
	if n.Seat == m.seat {
		return nil // it is this process that was seen: the survivor of a lost quorum, from its new seat
	}
	return ais.Errorf(ais.Unavailable, "node %s is running at %s: another process can replace it once it has been silent for one lease period", n.ID, known.Addresses.Cluster)
}

// append hands a command to Raft. After an error it is not in the log.
func (m *Machine) append(id control.ProposalID, c control.Command) error {
	entry, err := control.EncodeProposal(id, c)
	if err != nil {
		return err
	}
	if err := m.raft.Propose(entry); err != nil {
		return ais.Errorf(ais.Unavailable, "the primary is not accepting commands: %w", err)
	}
	m.office.pendingBytes += len(entry)
	return nil
}

// drawID draws an id for a command of the primary's own.
func (m *Machine) drawID() (id control.ProposalID) {
	for i := range id {
		id[i] = byte(m.cfg.Random.UintN(256))
	}
	return id
}
