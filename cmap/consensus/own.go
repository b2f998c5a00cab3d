package consensus

import (
	"maps"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/lease"
	"github.com/ais/ais/cmap/upgrade"
)

// renew asks the primary for the next lease, or says goodbye.
func (m *Machine) renew() {
	primary := m.primaryNode()
	self, member := m.Used().Map().Node(m.cfg.Node)
	if m.now < m.renewAt || primary == 0 || !member || m.superseded() {
		return
	}
	if m.leaving {
		m.goodbye(primary, self)
		return
	}
	m.renewAt = m.now + min(renewEvery, ais.Instant(m.grantLife()/renewalsPerGrant))
	if m.stands.Rebuilding && self.State == cmap.Down {
		m.send(Message{To: primary, Accuse: &Accuse{Node: m.cfg.Node, Rebuilding: true}})
	}
	hung := m.hung() && primary != m.cfg.Node // a primary resigns first
	if hung || m.staysAway(primary, self) || m.stands.Withdrawn && !self.Planned() {
		if self.State == cmap.Alive {
			m.send(Message{To: primary, Accuse: &Accuse{Node: m.cfg.Node}})
		}
		return
	}
	r := &Renewal{Lease: m.holder.Renew(m.now, m.Used().Map().Version(), m.Used().Index())}
	r.Lease.Whole, r.Lease.Sealed = m.standing()
	if start := m.start(); !known(&start, self) {
		r.Start = &start
	}
	m.send(Message{To: primary, Renewal: r})
}

// staysAway reports whether a restarted target keeps its start from the primary until its stores are open. Once it is
// alive, writes to its slots wait for it, and an index rebuild can take hours. If half of the other targets are away too,
// it does not wait: they may need its shards to open their stores. A target that has joined as out waits until it runs.
func (m *Machine) staysAway(primary ais.NodeID, self *cmap.Node) bool {
	if _, sealed := m.standing(); (m.stands.Opening || sealed == 0) && self.State == cmap.Out && self.Epoch == m.cfg.Epoch {
		return true
	}
	if !m.stands.Opening || self.Epoch >= m.cfg.Epoch {
		return false
	}
	if primary == m.cfg.Node && (self.Seat != m.seat || self.Addresses != m.cfg.Start.Addresses) {
		return false // the others need the map to find their primary
	}
	others, alive := 0, 0
	for _, n := range m.Map().Members() {
		if n.ID != self.ID {
			others++
			if n.State == cmap.Alive {
				alive++
			}
		}
	}
	return 2*alive > others
}

// standing is how this target stands with its slots.
func (m *Machine) standing() (whole, sealed ais.MapVersion) {
	if m.cfg.Stands {
		return m.stands.Whole, m.stands.Sealed
	}
	return m.Used().Map().Version(), m.Used().Map().Version()
}

// stand notes how this target stands with its slots, and tells the primary at once what is new.
func (m *Machine) stand(now Stands) {
	if m.stands == now {
		return
	}
	if now.Life > m.cfg.Epoch && !m.leaving {
		m.cfg.Epoch = now.Life
		m.holder = lease.NewHolder(m.cfg.Node, m.cfg.Epoch, m.generation(), m.term)
	}
	if now.Weight != 0 {
		m.cfg.Start.Weight = now.Weight
	}
	m.stands, m.renewAt = now, m.now
	m.renew()
}

// reportEvery is how often the primary is told of the same replica.
const reportEvery = ais.Instant(500 * time.Millisecond)

// report tells the primary of a replica that does not answer.
func (m *Machine) report(id ais.NodeID) {
	primary := m.primaryNode()
	if at, ok := m.reported[id]; ok && m.now-at < reportEvery || primary == 0 || id == m.cfg.Node {
		return
	}
	if _, ok := m.Map().Node(id); !ok {
		return
	}
	maps.DeleteFunc(m.reported, func(_ ais.NodeID, at ais.Instant) bool { return m.now-at >= reportEvery })
	m.reported[id] = m.now
	m.send(Message{To: primary, Accuse: &Accuse{Node: id}})
}

// followOwnNode looks what a newer state means for this node's lease.
func (m *Machine) followOwnNode() {
	if now := m.Used().Map().Version(); now != m.mapVersion {
		m.mapVersion = now
		m.renewAt = m.now // the primary waits for this node to have it
	}
	m.holder.Applied(m.now, m.mapVersion, m.Used().Index())
	m.renew()
}

// leave gives the lease back, and the office after it: while this node is primary it can see to the former
// itself, without an election in between.
func (m *Machine) leave() {
	if m.leaving {
		return
	}
	m.leaving, m.leftAt = true, m.now
	m.holder.Drop(m.now)
	m.renewAt = m.now
	m.renew()
}

// goodbye tells the primary that the lease is given back, until the map shows it, and then hands over the
// office if this node has it. A node that has no successor stays what it is to the end.
func (m *Machine) goodbye(primary ais.NodeID, self *cmap.Node) {
	if primary == m.cfg.Node && m.successor() == 0 {
		m.left = true
		return
	}
	m.renewAt = m.now + goodbyeEvery
	fallen := self.State != cmap.Alive || self.Epoch != m.cfg.Epoch
	m.left = fallen && primary != m.cfg.Node
	if !fallen {
		m.send(Message{To: primary, Goodbye: &Goodbye{Epoch: m.cfg.Epoch}})
	}
	if primary == m.cfg.Node && (fallen || m.now-m.leftAt >= officeAfter) {
		m.raft.TransferLeader(uint64(m.successor()))
	}
}

// leaseLife is the configured life of a lease.
func (m *Machine) leaseLife() time.Duration {
	return m.view.Config().Get(control.ClusterLease).Duration()
}

// grace is the part of a lease that is not granted, and grantLife the rest.
func (m *Machine) grace() time.Duration {
	if !upgrade.Supported(m.view) && !m.view.AlwaysGraceful() {
		return 0 // a primary of an old release may have granted the whole lease
	}
	return lease.Grace(m.leaseLife())
}

func (m *Machine) grantLife() time.Duration { return m.leaseLife() - m.grace() }

// Lease is the state of the node's own lease, for people.
func (m *Machine) Lease() *lease.Holder { return m.holder }
