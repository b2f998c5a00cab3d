package routing

import (
	"math/rand/v2"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/proxy"
)

// Places finds the nodes that serve a key in the newest map. It implements proxy.Places.
type Places struct{ state *nodestate.State }

// NewPlaces returns the places of a node's state.
func NewPlaces(state *nodestate.State) Places { return Places{state} }

// Sole implements proxy.Places: the only target of a settled map.
func (p Places) Sole() (proxy.Home, bool) {
	m := p.state.Map()
	if m.Settled() != m.Version() {
		return proxy.Home{}, false
	}
	var sole ais.NodeID
	nodes := m.Nodes()
	for i := range nodes {
		if !nodes[i].IsTarget() {
			continue
		}
		if sole != 0 {
			return proxy.Home{}, false
		}
		sole = nodes[i].ID
	}
	return homeOf(m, sole)
}

// Home implements proxy.Places.
func (p Places) Home(bucket, key string) (proxy.Home, bool) {
	view := p.state.View()
	b, ok := view.Readable(bucket)
	if !ok {
		return homeOf(view.Map(), p.state.Self())
	}
	id, ok := view.Map().Home(p.state.Slot(b.ID, key))
	if !ok {
		return proxy.Home{}, false
	}
	return homeOf(view.Map(), id)
}

// Copies implements proxy.Places.
func (p Places) Copies(bucket, key string) (copies []proxy.Home) {
	view := p.state.View()
	b, ok := view.Readable(bucket)
	if !ok {
		return nil
	}
	var room [ais.CopiesMax]ais.NodeID
	m, slot := view.Map(), p.state.Slot(b.ID, key)
	home, _ := m.Home(slot)
	for _, id := range m.AppendGroup(room[:0], slot, view.Copies(b)) {
		if h, ok := homeOf(m, id); ok && id != home {
			copies = append(copies, h)
		}
	}
	return copies
}

// Other returns another target that is alive, at random.
func (p Places) Other() (proxy.Home, bool) {
	m := p.state.Map()
	alive := slices.DeleteFunc(m.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive || n.ID == p.state.Self() })
	if len(alive) == 0 {
		return proxy.Home{}, false
	}
	return homeOf(m, alive[rand.IntN(len(alive))].ID)
}

// SDKAddress implements proxy.Config.SDKAddress.
func (p Places) SDKAddress() string {
	view := p.state.View()
	self, _ := homeOf(view.Map(), p.state.Self())
	return self.Public
}

// Changed implements proxy.Places.
func (p Places) Changed() <-chan struct{} { return p.state.Changed() }

func homeOf(m *cmap.Map, id ais.NodeID) (proxy.Home, bool) {
	n, ok := m.Node(id)
	if !ok {
		return proxy.Home{}, false
	}
	return proxy.Home{Node: id, Public: n.Addresses.Public, Cluster: n.Addresses.Cluster, Doubtful: n.State != cmap.Alive}, true
}
