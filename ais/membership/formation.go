package membership

import (
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Unjoined implements api.Network.
func (m *Member) Unjoined() string {
	return unjoined(m.Dir.Bootstrap, m.expected(), m.State.Map().Nodes())
}

func (m *Member) expected() map[string]ais.NodeID {
	if m.formed.Load() {
		return nil
	}
	return m.Dir.Expected()
}

// unjoined names the entries of a bootstrap list that the map lacks. A node counts by its id, since the map may spell its
// address differently, or by its address, since it may have been wiped.
func unjoined(listed []string, expected map[string]ais.NodeID, nodes []cmap.Node) string {
	var missing []string
	for _, address := range listed {
		id, awaited := expected[address]
		matches := func(n cmap.Node) bool { return n.ID == id || n.Addresses.Public == address }
		if awaited && !slices.ContainsFunc(nodes, matches) {
			missing = append(missing, address)
		}
	}
	return strings.Join(missing, ", ")
}

// followFormation notes when all listed nodes have joined, so that one that leaves later is not missed.
func (m *Member) followFormation(now *cmap.Map) {
	expected := m.expected()
	if unjoined(m.Dir.Bootstrap, expected, now.Nodes()) != "" {
		return
	}
	m.formed.Store(true)
	if expected == nil {
		return
	}
	if err := m.Dir.MarkComplete(); err != nil {
		m.Log.Warn("cannot record that the cluster has formed", "err", err)
	}
}
