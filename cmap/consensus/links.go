package consensus

import (
	"slices"
	"time"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/consensus/detector"
	"github.com/ais/ais/cmap/links"
)

// LinkReport lists a node's broken and slow links. As an Event it is this node's own, which the machine sends to the
// primary. It shares the stream of the renewals, which stays open when new connections fail.
type LinkReport struct {
	Links  []links.Link
	Origin ais.NodeID // whose report the sender relays; 0 for its own
}

// Spared answers Effects.Questions.
type Spared struct {
	Question detector.Question
	OK       bool
}

func (LinkReport) event() {}
func (Spared) event()     {}

// yieldEvery is the pause between two attempts to hand over. Raft takes no proposal during one.
const yieldEvery = ais.Instant(2 * time.Second)

// ReportLinks tells the primary of this node's links. It never waits.
func (r *Replica) ReportLinks(row []links.Link) { r.Deliver(LinkReport{Links: row}) }

// reportLinks goes through the voters too if the primary may not hear this node, and would take it for dead.
func (m *Machine) reportLinks(r LinkReport) {
	primary := m.primaryNode()
	m.sendLinks(primary, r)
	if primary != 0 && !links.BrokenTo(r.Links, primary) {
		return
	}
	for _, voter := range m.voters() {
		if voter != m.cfg.Node && !links.BrokenTo(r.Links, voter) {
			m.sendLinks(voter, r)
		}
	}
}

func (m *Machine) sendLinks(to ais.NodeID, r LinkReport) {
	if _, ok := m.Map().Node(to); ok {
		m.send(Message{To: to, Links: &r})
	}
}

func (m *Machine) receiveLinks(from ais.NodeID, r *LinkReport) {
	switch {
	case r.Origin == 0 && m.presiding():
		m.office.judge.Reported(m.now, from, r.Links)
	case r.Origin == 0:
		m.sendLinks(m.primaryNode(), LinkReport{Links: r.Links, Origin: from})
	case m.presiding() && slices.Contains(m.voters(), from):
		m.office.judge.Relayed(m.now, r.Origin, r.Links)
	default:
		m.refuse("relayed link report that is not from a voter to the primary")
	}
}

// followLinks does what must precede setting a node aside: it hands over if that is this node, and asks about the data.
func (m *Machine) followLinks() {
	o := m.office
	o.judge.SetVoters(m.cfg.Node, m.voters())
	if q, ok := o.judge.Question(m.now); ok {
		m.effects.Questions = append(m.effects.Questions, q)
	}
	if m.now < o.yieldAt {
		return
	}
	successors := o.judge.Successors(m.now)
	if len(successors) == 0 {
		return
	}
	// At random, because the link to some of them may not carry the log.
	if to, ok := m.Map().Node(successors[m.cfg.Random.IntN(len(successors))]); ok {
		m.log.Warn("the primary hands over because of its broken links", "node", to.ID)
		o.yieldAt = m.now + yieldEvery
		m.raft.TransferLeader(uint64(to.Seat))
	}
}

// ask answers a question beside the machine, unless it is still busy with another. The machine then asks again.
func (d *dutyRunner) ask(q detector.Question, deliver func(Event)) {
	if d.opt.Spare == nil {
		deliver(Spared{Question: q, OK: true})
		return
	}
	if d.term == nil || !d.asking.CompareAndSwap(false, true) {
		return
	}
	ctx := d.term
	d.work.Go(func() {
		ok, err := d.opt.Spare(ctx, q.Map, q.Nodes)
		d.asking.Store(false)
		if err == nil && ctx.Err() == nil {
			deliver(Spared{Question: q, OK: ok})
		}
	})
}

func appendLinks(b []byte, r *LinkReport) []byte {
	b = msgp.AppendArrayHeader(b, 2)
	b = msgp.AppendUint64(b, uint64(r.Origin))
	b = msgp.AppendArrayHeader(b, uint32(len(r.Links)))
	for _, l := range r.Links {
		b = msgp.AppendArrayHeader(b, 4)
		b = msgp.AppendUint64(b, uint64(l.To))
		b = msgp.AppendUint32(b, uint32(l.Epoch))
		b = msgp.AppendUint8(b, uint8(l.State))
		b = msgp.AppendInt64(b, l.BytesPerSecond)
	}
	return b
}

func (r *reader) links() *LinkReport {
	r.array(2)
	report := &LinkReport{Origin: ais.NodeID(read(r, msgp.ReadUint64Bytes))}
	count := read(r, msgp.ReadArrayHeaderBytes)
	if count > links.RowMax {
		r.err = ais.Errorf(ais.Invalid, "%d links: at most %d", count, links.RowMax)
		return nil
	}
	for range count {
		var l links.Link
		r.array(4)
		l.To = ais.NodeID(read(r, msgp.ReadUint64Bytes))
		l.Epoch = ais.Epoch(read(r, msgp.ReadUint32Bytes))
		l.State = links.State(read(r, msgp.ReadUint8Bytes))
		l.BytesPerSecond = read(r, msgp.ReadInt64Bytes)
		report.Links = append(report.Links, l)
	}
	return report
}
