package restorecheck

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// tickBase is the file on each mountpath that has its tick, followed by those that it remembers.
const tickBase = "tick"

func (p Mountpath) writeTick(own tick, remembered []tick, ends volume.Ends) error {
	content := tickFile{Ticks: append([]tick{own}, remembered...), SealedTo: ends.SealedTo, LSN: ends.LSN}
	for id, end := range ends.Unsealed {
		content.Unsealed = append(content.Unsealed, volumeEnd{Volume: id, Bytes: end.Bytes, Open: end.Open})
	}
	return writeFile(p.FS, filepath.Join(p.Dir, tickBase), &content)
}

func (t *tickFile) ends() volume.Ends {
	ends := volume.Ends{SealedTo: t.SealedTo, Unsealed: map[ais.VolumeID]volume.End{}, LSN: t.LSN}
	for _, end := range t.Unsealed {
		ends.Unsealed[end.Volume] = volume.End{Bytes: end.Bytes, Open: end.Open}
	}
	return ends
}

// LostEnds reports whether a store that was just opened lacks records that it had at its last tick.
func (p Mountpath) LostEnds() bool {
	var content tickFile
	err := readFile(p.FS, filepath.Join(p.Dir, tickBase), &content)
	return err == nil && p.Store.FallsShort(content.ends())
}

// RecordLostEnds voids the tick if LostEnds holds, so that the next start finds the loss. It must precede each run of a
// store that no Checker has checked: what the store writes can hide that a volume is gone.
func (p Mountpath) RecordLostEnds() error {
	if !p.LostEnds() {
		return nil
	}
	_, remembered := readTicks(p)
	return p.writeTick(tick{Mountpath: p.ID}, remembered, volume.Ends{})
}

// readTicks returns the tick of each mountpath, and those that they remember of each other.
func readTicks(paths ...Mountpath) (own, remembered []tick) {
	for _, p := range paths {
		var content tickFile
		err := readFile(p.FS, filepath.Join(p.Dir, tickBase), &content)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			own = append(own, tick{Mountpath: p.ID}) // older than any that was written
		case err != nil, len(content.Ticks) == 0, content.Ticks[0].Mountpath != p.ID:
			// Damage is no evidence of a restore.
		case p.Store != nil && p.Store.FallsShort(content.ends()): // the tick stands for records that are gone
			own = append(own, tick{Mountpath: p.ID})
			remembered = append(remembered, content.Ticks...)
		default:
			own = append(own, content.Ticks[0])
			remembered = append(remembered, content.Ticks[1:]...)
		}
	}
	return own, remembered
}

// tickBook remembers the newest ticks of this target and of some peers. Each was durable on its disk before it got here.
type tickBook struct {
	mu      sync.Mutex
	self    ais.NodeID            // 0 until load
	nodes   map[ais.NodeID][]tick // the slices are never changed
	unsaved bool
}

// load adds the saved ticks to those that peers have sent already.
func (b *tickBook) load(self ais.NodeID, saved ticksFile) {
	for _, n := range saved.Nodes {
		b.note(n.Node, n.Ticks...)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.self = self
}

func (b *tickBook) own() []tick {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.nodes[b.self]
}

func (b *tickBook) of(id ais.NodeID) []tick {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.nodes[id]
}

// note keeps the newer tick of each of a node's mountpaths.
func (b *tickBook) note(id ais.NodeID, ticks ...tick) {
	b.mu.Lock()
	defer b.mu.Unlock()
	known := slices.Clone(b.nodes[id])
	for _, t := range ticks {
		i := slices.IndexFunc(known, func(u tick) bool { return u.Mountpath == t.Mountpath })
		if i < 0 {
			known = append(known, t)
		} else if known[i].before(t) {
			known[i] = t
		}
	}
	if !slices.Equal(known, b.nodes[id]) {
		b.nodes[id] = known
		b.unsaved = true
	}
}

// changes returns the book's file, without the nodes that have left a map. Unless always is set, it returns nil if
// nothing is new.
func (b *tickBook) changes(m *cmap.Map, always bool) *ticksFile {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.unsaved && !always {
		return nil
	}
	b.unsaved = false
	content := &ticksFile{}
	for _, id := range slices.Sorted(maps.Keys(b.nodes)) {
		if _, ok := m.Node(id); ok {
			content.Nodes = append(content.Nodes, nodeTicks{id, b.nodes[id]})
		}
	}
	return content
}
