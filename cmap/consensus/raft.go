package consensus

import (
	"cmp"
	"fmt"
	"log/slog"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/cmap/upgrade"
)

// follow does in memory what Raft asks for, and queues the writes.
func (m *Machine) follow(rd raft.Ready) {
	applied := m.applied
	m.store(&rd)
	if m.failed != nil {
		return
	}
	if rd.SoftState != nil {
		m.followRole(rd.SoftState)
	}
	for _, e := range rd.CommittedEntries {
		if m.apply(e); m.failed != nil {
			return
		}
	}
	for _, r := range rd.ReadStates {
		m.roundDone(r)
	}
	if m.applied > applied {
		m.afterApply()
	}
	for _, msg := range rd.Messages {
		m.route(msg)
	}
}

// store changes the log in memory, and queues the same changes for the disk.
func (m *Machine) store(rd *raft.Ready) {
	if !raft.IsEmptySnap(rd.Snapshot) {
		m.install(rd.Snapshot)
		if m.failed != nil {
			return
		}
		m.unwritten.open().install(rd.Snapshot)
	}
	if len(rd.Entries) > 0 {
		if err := m.storage.Append(rd.Entries); err != nil {
			m.fail(ais.Errorf(ais.Internal, "raft: append: %w", err))
			return
		}
		m.unwritten.open().append(rd.Entries)
	}
	if rd.HardState != nil {
		m.unwritten.open().batch.Hard = rd.HardState
		m.followTerm(rd.HardState)
	}
}

// route passes on a message of Raft.
//
// The library counts an entry or a vote, this node's own too, only by a MsgAppResp or MsgVoteResp. Those wait for the disk.
// MsgStorageAppendResp does not: it only lets the library read the entries from storage, and hand out the committed ones.
func (m *Machine) route(msg *raftpb.Message) {
	switch msg.GetType() {
	case raftpb.MsgStorageAppend, raftpb.MsgStorageApply: // done by follow
		for _, response := range msg.GetResponses() {
			m.route(response)
		}
	case raftpb.MsgStorageAppendResp, raftpb.MsgStorageApplyResp:
		m.stepOwn(msg)
	case raftpb.MsgHeartbeat:
		if m.takesHeartbeat(ais.SeatID(msg.GetTo())) {
			m.sendRaft(msg, m.send)
		}
	case raftpb.MsgApp, raftpb.MsgHeartbeatResp, raftpb.MsgTimeoutNow:
		m.sendRaft(msg, m.send) // they say nothing about this node's disk
	default:
		// This includes MsgVote, which the library would send at once. A candidate could then win by the votes of the
		// others, lose its term in a crash, and win the same term again with another log.
		m.sendRaft(msg, m.sendWhenDurable)
	}
}

// stepOwn hands Raft a message that it has addressed to itself.
func (m *Machine) stepOwn(msg *raftpb.Message) {
	if err := m.raft.Step(msg); err != nil {
		m.refuse("refused by raft") // this node is no member any more
	}
}

// sendWhenDurable sends a message of Raft once the log is durable as it is now.
func (m *Machine) sendWhenDurable(msg Message) {
	w := m.unwritten.last()
	switch {
	case w == nil:
		m.release(msg)
	case m.hung() && msg.To != m.cfg.Node:
		m.refuse("disk hangs")
	default:
		w.messages = append(w.messages, msg)
	}
}

func (m *Machine) release(msg Message) {
	if ais.SeatID(msg.Raft.GetTo()) == m.seat {
		m.stepOwn(msg.Raft)
		return
	}
	m.send(msg)
}

// durable goes on with what has waited for a write.
func (m *Machine) durable() {
	w := m.unwritten.end()
	if w == nil {
		return
	}
	if w.votes && m.leader == 0 {
		m.awaitVotes(w.took)
	}
	for _, msg := range w.messages {
		m.release(msg)
	}
	if w.state != nil {
		m.publish(w.state)
	}
}

// publish passes on a state that has become durable.
func (m *Machine) publish(state *checkpoint) {
	m.published.durable = state.view
	if !m.published.confirms {
		m.use(state.view)
	}
	m.compact(state)
}

// use notes that the node goes by a state.
func (m *Machine) use(v *control.View) {
	if upgrade.Supported(v) && !upgrade.Supported(m.Used()) {
		m.renewAt = m.now // no earlier renewal was answered
	}
	m.effects.Outcomes = append(m.effects.Outcomes, m.published.use(v)...)
	m.followOwnNode()
}

// install takes over a snapshot that the primary, or a peer that was asked, has sent.
func (m *Machine) install(s *raftpb.Snapshot) {
	view, err := control.DecodeSnapshot(s.GetData())
	if err != nil {
		m.fail(err)
		return
	}
	if err := m.storage.ApplySnapshot(s); err != nil {
		m.fail(ais.Errorf(ais.Internal, "raft: snapshot: %w", err))
		return
	}
	m.view, m.conf = view, s.GetMetadata().GetConfState()
	m.applied, m.compacted = s.GetMetadata().GetIndex(), s.GetMetadata().GetIndex()
	m.logBytes, m.snapshotBytes = 0, len(s.GetData())
	m.began = m.now // which lives of leases were set on the way there is not known, as after a start
	m.lives.Set(m.now, m.grantLife())
}

// apply applies one entry that is agreed on.
func (m *Machine) apply(e *raftpb.Entry) {
	if e.GetIndex() <= m.applied {
		return
	}
	m.applied = e.GetIndex()
	m.logBytes += len(e.GetData())
	switch e.GetType() {
	case raftpb.EntryConfChange, raftpb.EntryConfChangeV2:
		m.applyConf(e)
		m.applyEntry(&raftpb.Entry{Index: e.Index}) // the state counts every entry
	default:
		m.applyEntry(e)
	}
	if m.office != nil && ais.Term(e.GetTerm()) == m.office.term {
		m.office.barrier = cmp.Or(m.office.barrier, m.view.Index())
		if e.GetType() == raftpb.EntryNormal {
			m.office.pendingBytes -= len(e.GetData())
		}
	}
}

func (m *Machine) applyConf(e *raftpb.Entry) {
	var change raftpb.ConfChangeI
	if e.GetType() == raftpb.EntryConfChange {
		cc := &raftpb.ConfChange{}
		if err := proto.Unmarshal(e.GetData(), cc); err != nil {
			m.fail(ais.Errorf(ais.Corrupt, "control: log entry %d: %w", e.GetIndex(), err))
			return
		}
		change = cc
	} else {
		cc := &raftpb.ConfChangeV2{}
		if err := proto.Unmarshal(e.GetData(), cc); err != nil {
			m.fail(ais.Errorf(ais.Corrupt, "control: log entry %d: %w", e.GetIndex(), err))
			return
		}
		change = cc
	}
	m.conf = m.raft.ApplyConfChange(change)
	if m.office != nil {
		m.office.confPending = 0
	}
	if len(m.conf.GetVotersOutgoing()) == 0 {
		m.log.Info("members changed", "voters", m.voters(), "learners", len(m.conf.GetLearners()))
	}
}

// applyEntry applies a command, or an entry without one, and keeps the outcome if it was proposed here.
func (m *Machine) applyEntry(e *raftpb.Entry) {
	view, result, err := m.view.ApplyEntry(ais.ControlIndex(e.GetIndex()), e.GetData())
	if view == nil {
		m.fail(err)
		return
	}
	m.view = view
	m.lives.Set(m.now, m.grantLife()) // after each entry: a life that was set for a moment counts, too
	id := control.EntryID(e.GetData())
	if ticket, ok := m.tickets[id]; ok {
		delete(m.tickets, id)
		outcome := Outcome{Ticket: ticket, Index: result.Index, Result: result, Err: err}
		m.published.decisions = append(m.published.decisions, decision{id: id, entry: view.Index(), outcome: outcome})
	}
	if m.office != nil && m.office.proposed == id && len(e.GetData()) > 0 {
		m.office.proposed = control.ProposalID{}
		if err != nil {
			m.log.Warn("the primary's own command was refused", "err", err)
		}
	}
}

// afterApply does what a newer state calls for.
func (m *Machine) afterApply() {
	m.learnSeats()
	m.holder.Advance(m.generation(), m.term)
	if m.ahead.index > m.view.Index() {
		m.ahead.since = m.now
	}
	state := &checkpoint{index: m.applied, view: m.view, conf: m.conf}
	if w := m.unwritten.last(); w != nil {
		w.state = state
		return
	}
	m.publish(state)
}

// compact writes a durable state whole after enough entries or bytes, and drops the log before it.
func (m *Machine) compact(state *checkpoint) {
	if state.index <= m.compacted {
		return // a received snapshot covers it
	}
	if state.index-m.compacted < m.cfg.SnapshotEvery && m.logBytes < max(logBytesMax, m.snapshotBytes) {
		return
	}
	data, err := control.EncodeSnapshot(state.view)
	if err != nil {
		m.fail(err)
		return
	}
	snapshot, err := m.storage.CreateSnapshot(state.index, state.conf, data)
	if err != nil {
		m.fail(ais.Errorf(ais.Internal, "raft: snapshot: %w", err))
		return
	}
	if tail := m.beforeTail(state.index); tail > 0 {
		// An error says that it is compacted as far already.
		_ = m.storage.Compact(tail)
	}
	m.compacted, m.logBytes, m.snapshotBytes = state.index, 0, len(data)
	m.unwritten.open().batch.Compact = &raftlog.Snapshot{Index: state.index, Term: snapshot.GetMetadata().GetTerm(),
		Conf: proto.Clone(state.conf).(*raftpb.ConfState), Data: data}
}

// beforeTail returns the index of the newest entry that a compaction up to last drops from memory.
func (m *Machine) beforeTail(last uint64) uint64 {
	index, bytes := last, 0
	for ; index > 0 && last-index < logTail; index-- {
		entries, err := m.storage.Entries(index, index+1, messageMax)
		if err != nil {
			break // already dropped
		}
		if bytes += len(entries[0].GetData()); bytes > logTailBytes {
			break
		}
	}
	return index
}

// freshSnapshot is the state as of the newest entry applied, as it is sent to others; nil if it cannot be
// had now.
func (m *Machine) freshSnapshot() *raftpb.Snapshot {
	entryTerm, err := m.storage.Term(m.applied)
	if err != nil {
		return nil
	}
	data, err := control.EncodeSnapshot(m.view)
	if err != nil {
		m.fail(err)
		return nil
	}
	m.sentAt, m.transit = m.now, ais.Instant(len(data)/snapshotRate)*ais.Instant(time.Second)
	index := m.applied
	return &raftpb.Snapshot{Data: data, Metadata: &raftpb.SnapshotMetadata{ConfState: m.cloneConf(), Index: &index, Term: &entryTerm}}
}

func (m *Machine) fail(err error) {
	if m.failed == nil {
		m.failed = err
	}
}

// sendRaft sends a message of Raft to whoever has the seat.
func (m *Machine) sendRaft(msg *raftpb.Message, send func(Message)) {
	to := ais.SeatID(msg.GetTo())
	node, ok := m.seats[to]
	if !ok {
		m.refuse("seat unknown")
		m.raft.ReportUnreachable(msg.GetTo())
		return
	}
	if msg.GetType() == raftpb.MsgSnap && m.office != nil {
		// Raft offers the last one written, which may be older than the membership of the one it is for:
		// that one would refuse it for ever.
		if msg.Snapshot = m.freshSnapshot(); msg.Snapshot == nil {
			return
		}
		m.office.snapshots[to] = m.now
	}
	send(Message{To: node, Raft: msg})
}

// followTerm notes a new term or vote.
func (m *Machine) followTerm(h *raftpb.HardState) {
	if ais.Term(h.GetTerm()) != m.term || ais.SeatID(h.GetVote()) != m.vote {
		m.vote = ais.SeatID(h.GetVote())
		m.unwritten.open().votes = true
	}
	if t := ais.Term(h.GetTerm()); t > m.term {
		m.term = t
		m.holder.Advance(m.generation(), t)
		m.heardPrimary()
	}
	if h.GetVote() != 0 && h.GetVote() != uint64(m.seat) {
		m.heardPrimary()
	}
}

// raftLogger passes on what Raft has to say, one step less loud: its elections are told by this package.
type raftLogger struct{ log *slog.Logger }

func (l raftLogger) Debug(v ...any)              {}
func (l raftLogger) Debugf(f string, v ...any)   {}
func (l raftLogger) Info(v ...any)               { l.log.Debug("raft", "says", fmt.Sprint(v...)) }
func (l raftLogger) Infof(f string, v ...any)    { l.log.Debug("raft", "says", fmt.Sprintf(f, v...)) }
func (l raftLogger) Warning(v ...any)            { l.log.Debug("raft", "says", fmt.Sprint(v...)) }
func (l raftLogger) Warningf(f string, v ...any) { l.log.Debug("raft", "says", fmt.Sprintf(f, v...)) }
func (l raftLogger) Error(v ...any)              { l.log.Warn("raft", "says", fmt.Sprint(v...)) }
func (l raftLogger) Errorf(f string, v ...any)   { l.log.Warn("raft", "says", fmt.Sprintf(f, v...)) }
func (l raftLogger) Fatal(v ...any)              { panic(fmt.Sprint(v...)) }
func (l raftLogger) Fatalf(f string, v ...any)   { panic(fmt.Sprintf(f, v...)) }
func (l raftLogger) Panic(v ...any)              { panic(fmt.Sprint(v...)) }
func (l raftLogger) Panicf(f string, v ...any)   { panic(fmt.Sprintf(f, v...)) }
