package nodenet

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/transport"
)

// hintsMax bounds the hints: a map has no more nodes.
const hintsMax = cmap.NodesMax

// Book holds the cluster addresses of nodes. They come from the map, or from hints while this node has no map or
// another node has moved. The zero value is an empty book.
type Book struct {
	// Map returns the newest cluster map. Set it before the book is shared; while it is nil only hints count.
	Map func() *cmap.Map

	ignoresMap atomic.Bool

	mu struct {
		sync.Mutex
		hints map[ais.NodeID]string // from gossip, joins and the node record
		last  map[ais.NodeID]string // the addresses in the map that Forget saw last
	}
}

// IgnoreMap says whether only hints count. The map of a restored node has the addresses of the original's cluster.
func (b *Book) IgnoreMap(ignore bool) { b.ignoresMap.Store(ignore) }

// IgnoresMap returns what IgnoreMap was told.
func (b *Book) IgnoresMap() bool { return b.ignoresMap.Load() }

// Hinted returns the addresses of the hints, in order.
func (b *Book) Hinted() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Sorted(maps.Values(b.mu.hints))
}

// Hint records the address that a node has announced.
func (b *Book) Hint(id ais.NodeID, host string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.mu.hints == nil {
		b.mu.hints = map[ais.NodeID]string{}
	}
	if _, ok := b.mu.hints[id]; ok || len(b.mu.hints) < hintsMax {
		b.mu.hints[id] = host
	}
}

// Find returns the address of a node: its hint if there is one, else the address in the map.
func (b *Book) Find(id ais.NodeID) (host string, ok bool) {
	b.mu.Lock()
	host, ok = b.mu.hints[id]
	b.mu.Unlock()
	if ok || b.Map == nil || b.IgnoresMap() {
		return host, ok
	}
	if n, known := b.Map().Node(id); known {
		return n.Addresses.Cluster, true
	}
	return "", false
}

// Address is Find for a call. An unknown node is Unavailable.
func (b *Book) Address(id ais.NodeID) (transport.Address, error) {
	host, ok := b.Find(id)
	if !ok {
		return transport.Address{}, ais.Errorf(ais.Unavailable, "the address of node %s is not known", id)
	}
	return transport.Address{Node: id, Host: host}, nil
}

// Forget drops the hints that a map makes obsolete: it has the same address, or the node has moved or left since
// the last call.
func (b *Book) Forget(m *cmap.Map) {
	now := map[ais.NodeID]string{}
	for _, n := range m.Nodes() {
		now[n.ID] = n.Addresses.Cluster
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for id, host := range b.mu.hints {
		last, was := b.mu.last[id]
		replaced := now[id] == host && !b.IgnoresMap()
		outdated := now[id] != host && was && now[id] != last
		if replaced || outdated {
			delete(b.mu.hints, id)
		}
	}
	b.mu.last = now
}
