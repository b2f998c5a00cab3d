package precopy

import (
	"encoding/binary"
	"maps"
	"slices"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

const hashBytes = 8

// Progress says how far the logs of one receiving disk have been copied. It is safe for concurrent use, but only one
// goroutine at a time may save it.
type Progress struct {
	name string // of its file

	mu      sync.Mutex
	tag     uint64
	slots   map[ais.Slot][]begun
	changed bool // since it was saved
}

// begun is a log whose copy from one disk has begun.
type begun struct {
	copies uint8
	cursor *cursor
}

// origin is a source disk.
type origin struct {
	node ais.NodeID
	disk ais.MountpathID
}

// cursor is shared by the logs that are copied together. Progress.mu guards at.
type cursor struct {
	origin origin
	at     volume.Position
}

// NewProgress returns an empty progress that is saved under a file name.
func NewProgress(name string) *Progress { return &Progress{name: name, slots: map[ais.Slot][]begun{}} }

// Load reads the saved progress. One that is unreadable counts as empty.
func (p *Progress) Load(store *volume.Store) {
	content, err := volume.NewNote(store, p.name).Read()
	if err != nil || len(content) < hashBytes || binary.LittleEndian.Uint64(content) != xxh3.Hash(content[hashBytes:]) {
		return
	}
	var saved savedProgress
	if _, err := saved.UnmarshalMsg(content[hashBytes:]); err != nil {
		return
	}
	p.SetTag(saved.Tag)
	for _, c := range saved.Cursors {
		shared := &cursor{origin: origin{c.Node, c.Disk}, at: volume.Position(c.At)}
		for _, log := range c.Logs {
			p.begin(log, shared)
		}
	}
}

// Save writes the progress if it has changed, or removes its file if it is empty. A failure leaves the earlier state.
func (p *Progress) Save(store *volume.Store) {
	saved, changed := p.takeChanges()
	if !changed {
		return
	}
	var content []byte
	if len(saved.Cursors) > 0 {
		content, _ = saved.MarshalMsg(make([]byte, hashBytes)) // no field can fail
		binary.LittleEndian.PutUint64(content, xxh3.Hash(content[hashBytes:]))
	}
	_ = volume.NewNote(store, p.name).Write(content)
}

func (p *Progress) takeChanges() (saved savedProgress, changed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.changed {
		return saved, false
	}
	p.changed = false
	logs := map[cursor][]Log{}
	for slot, all := range p.slots {
		for _, b := range all {
			logs[*b.cursor] = append(logs[*b.cursor], Log{Slot: slot, Copies: b.copies})
		}
	}
	saved.Tag = p.tag
	for c, list := range logs {
		saved.Cursors = append(saved.Cursors, savedCursor{Node: c.origin.node, Disk: c.origin.disk, At: position(c.at), Logs: list})
	}
	return saved, true
}

// Tag returns the number by which the owner tells whether the progress still applies.
func (p *Progress) Tag() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.tag
}

// SetTag changes that number.
func (p *Progress) SetTag(tag uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if tag != p.tag && len(p.slots) > 0 {
		p.changed = true
	}
	p.tag = tag
}

// Has reports whether the copy of a slot has begun.
func (p *Progress) Has(slot ais.Slot) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.slots[slot] != nil
}

// Empty reports whether no copy has begun.
func (p *Progress) Empty() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.slots) == 0
}

// Forget makes the next copy of a slot start at the beginning.
func (p *Progress) Forget(slot ais.Slot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.changed = p.changed || p.slots[slot] != nil
	delete(p.slots, slot)
}

// Keep forgets all slots but some. With nil it forgets all.
func (p *Progress) Keep(slots *ais.SlotSet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := len(p.slots)
	maps.DeleteFunc(p.slots, func(slot ais.Slot, _ []begun) bool { return slots == nil || !slots.Has(slot) })
	p.changed = p.changed || len(p.slots) < before
}

// position returns where the copy of a log from a disk continues, and whether it has begun.
func (p *Progress) position(log Log, from origin) (volume.Position, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range p.slots[log.Slot] {
		if b.copies == log.Copies && b.cursor.origin == from {
			return b.cursor.at, true
		}
	}
	return volume.Position{}, false
}

// begin attaches a log to a cursor, which is at the log's position.
func (p *Progress) begin(log Log, c *cursor) {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := p.slots[log.Slot]
	i := slices.IndexFunc(all, func(b begun) bool { return b.copies == log.Copies && b.cursor.origin == c.origin })
	if i >= 0 {
		all[i].cursor = c
		return
	}
	p.slots[log.Slot] = append(all, begun{copies: log.Copies, cursor: c})
	p.changed = true
}

func (p *Progress) advance(c *cursor, to volume.Position) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.changed = p.changed || c.at != to
	c.at = to
}
