package membership

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais/cmap"
)

// Unjoined implements api.Network.
func (m *Member) Unjoined() string {
	missing := unjoined(m.Dir.Bootstrap, m.State.Map().Nodes())
	if missing == "" || !m.Dir.Incomplete() {
		return ""
	}
	return missing
}

// unjoined names the entries of a bootstrap list that the map lacks, or counts them if the map spells addresses differently.
func unjoined(listed []string, nodes []cmap.Node) string {
	count := len(listed) - len(nodes)
	if count <= 0 {
		return ""
	}
	unknown := slices.DeleteFunc(slices.Clone(listed), func(address string) bool {
		return slices.ContainsFunc(nodes, func(n cmap.Node) bool { return n.Addresses.Public == address })
	})
	if len(unknown) > count {
		return fmt.Sprintf("%d of %s", count, strings.Join(unknown, ", "))
	}
	return strings.Join(unknown, ", ")
}

// followFormation notes when all listed nodes have joined, so that one that leaves later is not missed.
func (m *Member) followFormation(now *cmap.Map) {
	if len(now.Nodes()) < len(m.Dir.Bootstrap) || !m.Dir.Incomplete() {
		return
	}
	if err := m.Dir.MarkComplete(); err != nil {
		m.Log.Warn("cannot record that the cluster has formed", "err", err)
	}
}
