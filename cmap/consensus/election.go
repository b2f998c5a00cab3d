package consensus

import (
	"time"

	"go.etcd.io/raft/v3"

	"github.com/ais/ais"
)

// How often a node renews its lease, how long it waits for news before it pulls, how long a primary lets
// a snapshot be on its way.
const (
	renewEvery    = ais.Instant(time.Second)
	goodbyeEvery  = ais.Instant(100 * time.Millisecond)
	officeAfter   = ais.Instant(time.Second) // a primary that leaves hands over by then, whatever the map says
	pullAfter     = ais.Instant(time.Second)
	snapshotAfter = ais.Instant(2 * time.Second)
)

// renewalsPerGrant makes renewals more frequent than renewEvery where grants are short.
const renewalsPerGrant = 4

// A voter gives up on a primary whose port was closed within absentFor, once it has missed two heartbeats.
const (
	absentFor   = ais.Instant(time.Second)
	absentTicks = 2 * heartbeatTicks
)

// tick lets time pass.
func (m *Machine) tick() {
	gap := m.now - m.lastTick
	m.lastTick = m.now
	m.tickDisks()
	if m.role == raft.StateLeader {
		m.raft.Tick()
	} else {
		m.raft.TickQuiesced() // time passes for Raft; when to campaign is decided here
		m.maybeCampaign()
	}
	m.renew()
	m.pull()
	if m.office != nil {
		m.tickOffice(gap)
	}
}

// maybeCampaign starts an election if this voter has heard of no primary for long enough. The timeout is
// drawn here and not in Raft, so that the simulator can repeat it.
func (m *Machine) maybeCampaign() {
	m.quiet++
	if m.now < m.absentUntil && m.quiet >= absentTicks {
		m.hastenElection()
	}
	if m.quiet < m.campaignAt+m.voteWait && !m.soleVoter() {
		return
	}
	if !m.voter() || !m.duties.MayCampaign() || m.leaving || m.awaitsLog() || !m.mayLead() {
		if m.leader != 0 {
			_ = m.raft.ForgetLeader() // whoever cannot campaign must not take it for alive for ever; no error: it is a follower
		}
		return
	}
	m.heardPrimary() // draws the next timeout
	if err := m.raft.Campaign(); err != nil {
		m.refuse("campaign refused by raft")
	}
}

// awaitsLog reports whether a campaign must wait for a write. The write may be the vote of an election in progress, and
// a voter whose disk is ready is the better candidate.
func (m *Machine) awaitsLog() bool {
	unopposed := m.soleVoter() && m.role == raft.StateFollower
	return m.unwritten.last() != nil && !unopposed
}

// An election waits longer for the voters' disks after each that has failed.
const (
	voteWaitStep = time.Second
	voteGuessMax = 7 * time.Second // of the part that follows from this node's own disk, which may have paused only once
	voteWaitMax  = 2 * logWriteMax
)

// awaitVotes begins the wait for the result of an election, once this node's term and vote are durable. The other voters
// must write theirs too, perhaps after a write in progress. took is how long this node needed.
func (m *Machine) awaitVotes(took time.Duration) {
	guess := min(3*took, voteGuessMax)
	backoff := time.Duration(m.ballots*m.ballots) * voteWaitStep
	m.ballots++
	m.quiet = 0
	m.voteWait = int(min(guess+backoff, voteWaitMax) / m.cfg.Tick)
}

// unreachable notes that a node's port took no connection.
func (m *Machine) unreachable(id ais.NodeID) {
	switch {
	case m.presiding():
		m.office.judge.Absent(id)
	case id == m.primaryNode() && m.voter():
		m.absentUntil = m.now + absentFor
	}
}

// hastenElection frees this voter's vote, and has it campaign soon. Voters take turns, so that the votes do not split.
// The pre-vote fails unless a majority has given up on the primary.
func (m *Machine) hastenElection() {
	turn := 0
	for _, seat := range m.conf.GetVoters() {
		if seat < uint64(m.seat) && seat != uint64(m.leader) {
			turn++
		}
	}
	m.absentUntil, m.campaignAt = 0, min(m.campaignAt, m.quiet+1+turn*heartbeatTicks)
	_ = m.raft.ForgetLeader() // no error: it is not the leader
}

// soleVoter reports whether this node alone is a quorum: it has nobody to wait for.
func (m *Machine) soleVoter() bool {
	return len(m.conf.GetVoters()) == 1 && len(m.conf.GetVotersOutgoing()) == 0 && m.voter()
}

// heardPrimary begins a new wait for a primary.
func (m *Machine) heardPrimary() {
	m.quiet = 0
	m.voteWait = 0
	m.campaignAt = campaignTicks + m.cfg.Random.IntN(campaignSpread)
}
