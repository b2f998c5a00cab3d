package consensus

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"github.com/ais/ais"
)

// How long a disk may take before it counts as hung and not as busy.
const (
	logWriteMax = 10 * time.Second // for one write of the log
	applyMax    = 20 * time.Second // for Options.Applied; the node needs half of that to take a hung mountpath out of service
)

// hung reports whether the node cannot follow the control state because of a disk. It then takes no more entries,
// gives up its leadership, and asks to be marked down.
func (m *Machine) hung() bool {
	w := m.unwritten.writing
	return w != nil && m.overdue(w.took, logWriteMax) || m.overdue(m.published.took, applyMax)
}

// overdue reports whether work on a disk has exceeded a limit, and also the time that a sleeping disk needs to spin up.
func (m *Machine) overdue(took, limit time.Duration) bool {
	return took >= limit && took >= limit+m.view.ConfigOf(m.cfg.Node.String()).SpinUp()
}

// tickDisks counts the time that the driver has spent on its disks.
func (m *Machine) tickDisks() {
	before := m.hung()
	if w := m.unwritten.writing; w != nil {
		w.took += m.cfg.Tick
	}
	if m.published.awaited {
		m.published.took += m.cfg.Tick
	}
	if m.hung() && !before {
		m.log.Error("a disk hangs, so this node cannot store the control state: check the node directory and the mountpaths")
	}
}

// resign has a hung primary hand over to a voter whose log works. Without one it keeps granting leases. It marks no node
// down, because the disks of all nodes may have paused together.
func (m *Machine) resign() {
	o := m.office
	o.judge.PrimaryStopped(m.now, m.cfg.Tick)
	committed := m.raft.BasicStatus().GetCommit()
	var able []uint64
	m.raft.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		seat := ais.SeatID(id)
		seen, ok := o.seen[m.seats[seat]]
		renews := ok && m.now-seen < renewEvery
		if seat != m.seat && renews && p.Match >= committed && slices.Contains(m.conf.GetVoters(), id) {
			able = append(able, id)
		}
	})
	if len(able) > 0 {
		m.raft.TransferLeader(able[0])
	}
}
