package consensus

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/upgrade"
)

// Releases tells an interim process what the other nodes run now. A node that does not answer is in neither list.
// The map cannot tell: it has the release with which a node was last seen.
type Releases struct {
	Older    []ais.NodeID
	Upgraded []ais.NodeID
}

func (Releases) event() {}

// mayLead reports whether this node may become primary. An interim process would raise the level, which no older
// release survives. So it must first have found no older node running.
func (m *Machine) mayLead() bool {
	if !m.cfg.Interim {
		return true
	}
	if self, ok := m.Map().Node(m.cfg.Node); ok && self.Seat != m.seat {
		return true // force-new has asked the other nodes, and has given this node a seat of its own
	}
	return m.releases != nil && !m.besideOlder()
}

func (m *Machine) besideOlder() bool { return m.releases != nil && len(m.releases.Older) > 0 }

// trusts reports whether this node may take the vote of another, and send it more than following the log needs.
// An interim process does neither with an older node, which may have started since the last Releases. An older primary
// would record the new release, and then refuse to finalize its own upgrade. It would also take refused peers for broken links.
func (m *Machine) trusts(id ais.NodeID) bool {
	return !m.cfg.Interim || id == m.cfg.Node || m.releases != nil && slices.Contains(m.releases.Upgraded, id)
}

// superseded reports whether this is an interim process whose work is done. The next process announces the node.
func (m *Machine) superseded() bool { return m.cfg.Interim && upgrade.Supported(m.view) }
