package restorecheck

import (
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// backlog lists the peers against which the target has yet to check, each with the positions to be checked. A peer keeps
// those of the first start that missed it, because the writes since then hide what was lost before.
type backlog struct {
	mu      sync.Mutex
	starts  []start // each has a peer, and no peer is in two; their slices are replaced, never changed
	unsaved bool

	current *start       // this start, without peers; nil once it takes no further ones
	known   []ais.NodeID // the target itself, and all peers that have been listed since this start
}

// begin takes over the peers that earlier starts have left. current is nil if this start needs no check.
func (b *backlog) begin(self ais.NodeID, earlier []start, current *start) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.starts = earlier
	b.current = current
	b.known = append(peersOf(earlier), self)
	b.unsaved = true
}

// addTargets lists the targets of a map that are not known yet.
func (b *backlog) addTargets(m *cmap.Map) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.current == nil {
		return
	}
	added := *b.current
	for _, n := range m.Targets() {
		if !slices.Contains(b.known, n.ID) {
			added.Peers = append(added.Peers, n.ID)
		}
	}
	if len(added.Peers) == 0 {
		return
	}
	b.known = append(b.known, added.Peers...)
	b.starts = append(b.starts, added)
	b.unsaved = true
}

// complete adds the last peers, from a map that is known to be current. A restored node starts without those that
// joined after the snapshot.
func (b *backlog) complete(current *cmap.Map) {
	b.addTargets(current)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.current = nil
}

func (b *backlog) peers() []ais.NodeID {
	b.mu.Lock()
	defer b.mu.Unlock()
	return peersOf(b.starts)
}

func peersOf(starts []start) (all []ais.NodeID) {
	for _, s := range starts {
		all = append(all, s.Peers...)
	}
	return all
}

// startFor returns the start that has yet to be checked against a peer.
func (b *backlog) startFor(id ais.NodeID) (_ start, unchecked bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.starts {
		if slices.Contains(s.Peers, id) {
			return s, true
		}
	}
	return start{}, false
}

func (b *backlog) remove(id ais.NodeID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var left []start
	for _, s := range b.starts {
		s.Peers = slices.DeleteFunc(slices.Clone(s.Peers), func(p ais.NodeID) bool { return p == id })
		if len(s.Peers) > 0 {
			left = append(left, s)
		}
	}
	b.starts = left
	b.unsaved = true
}

// forget drops the positions that could only repeat a finding which the mountpaths have recorded.
func (b *backlog) forget(recorded finding) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unsaved = true
	if recorded.all {
		b.starts = nil
		b.current = nil
		return
	}
	for i := range b.starts {
		b.starts[i].dropTicks(recorded.disks)
	}
	if b.current != nil {
		b.current.dropTicks(recorded.disks)
	}
}

func (s *start) dropTicks(of []ais.MountpathID) {
	s.Ticks = slices.DeleteFunc(slices.Clone(s.Ticks), func(t tick) bool { return slices.Contains(of, t.Mountpath) })
}

// save updates the file if the backlog has changed.
func (b *backlog) save(file *stateFile) {
	b.mu.Lock()
	content := uncheckedFile{slices.Clone(b.starts)}
	changed := b.unsaved
	b.unsaved = false
	b.mu.Unlock()

	switch {
	case !changed:
	case len(content.Starts) == 0:
		file.remove()
	default:
		file.save(&content)
	}
}
