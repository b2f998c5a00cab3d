package restorecheck

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

const (
	samplesMax = 4 // samples that wait for the ledger; a further one is dropped

	// The ledger is updated as often as 1/saveShare of one core allows, but well before a tombstone can be purged.
	saveShare = 400
	saveMin   = time.Second
	saveMax   = 30 * time.Second
)

// ledger remembers the position of each peer in each slot. It is derived from the stores, and keeps three things that
// they forget: the last watermarks before a crash, the stamps of purged tombstones, and which records were committed
// before a peer left the replica set.
type ledger struct {
	disks   *Disks
	waiting chan sample

	turn    chan struct{} // the lock of the fields below; its holder reads the disks, so a waiter must be able to give up
	peers   map[ais.NodeID]map[slotKey]confirmation
	seen    map[slotKey]ais.Stamp // the highest watermark that was added
	settled ais.MapVersion        // of the last sample's map
	cut     ais.MapVersion        // likewise
	unsaved bool
}

// sample is the commit watermarks of all stores under a map.
type sample struct {
	under *cmap.Map
	held  map[Store][]volume.HeldSlot
}

func newLedger(d *Disks, saved ledgerFile) *ledger {
	l := &ledger{
		disks:   d,
		waiting: make(chan sample, samplesMax),
		turn:    make(chan struct{}, 1),
		peers:   map[ais.NodeID]map[slotKey]confirmation{},
		seen:    map[slotKey]ais.Stamp{},
	}
	for _, p := range saved.Peers {
		for _, confirmed := range p.Slots {
			l.note(p.Node, confirmed)
		}
	}
	l.unsaved = false
	return l
}

func (l *ledger) lock(ctx context.Context) error {
	select {
	case l.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ais.Errorf(ais.Unavailable, "read confirmations: %w", ctx.Err())
	}
}

func (l *ledger) unlock() { <-l.turn }

// run updates and saves the ledger, for the last time when ctx ends.
func (l *ledger) run(ctx context.Context, file *stateFile) {
	wait := saveMin
	for running := true; running; {
		running = flow.Poll(ctx, wait.Round(saveMin))
		began := time.Now()
		content := l.changes(file.failing)
		wait = min(max(saveShare*time.Since(began), saveMin), saveMax)
		if content != nil {
			file.save(content)
		}
	}
}

// changes updates the ledger and returns its file. Unless always is set, it returns nil if nothing is new.
func (l *ledger) changes(always bool) *ledgerFile {
	l.turn <- struct{}{}
	defer l.unlock()
	l.update()
	if !l.unsaved && !always {
		return nil
	}
	l.unsaved = false
	content := &ledgerFile{}
	for id, slots := range l.peers {
		all := slices.AppendSeq(make([]confirmation, 0, len(slots)), maps.Values(slots))
		content.Peers = append(content.Peers, peerConfirmations{id, all})
	}
	return content
}

// beforeMap takes a sample if the next map removes a peer from its replica sets. It needs no lock.
func (l *ledger) beforeMap(next *cmap.Map) {
	leaves := func(n *cmap.Node) bool {
		then, ok := next.Node(n.ID)
		return ok && n.ID != l.disks.Self && n.State == cmap.Alive && then.State != cmap.Alive
	}
	m := l.disks.Map()
	if m == next || !slices.ContainsFunc(m.Targets(), leaves) {
		return
	}
	select {
	case l.waiting <- l.sample():
	default:
	}
}

// sample reads only memory, and needs no lock.
func (l *ledger) sample() sample {
	l.disks.Flush()
	if m := l.disks.Map(); len(m.Targets()) < 2 { // there is no peer
		return sample{under: m}
	}
	s := sample{held: map[Store][]volume.HeldSlot{}}
	for _, st := range l.disks.stores() {
		s.held[st] = st.HeldSlots()
	}
	s.under = l.disks.Map() // last, so that no watermark is from a later map
	return s
}

// update adds the waiting samples and a new one. It and the methods below need the lock.
func (l *ledger) update() {
	now := l.sample()
	for len(l.waiting) > 0 {
		l.add(<-l.waiting)
	}
	l.add(now)
}

func (l *ledger) add(s sample) {
	if s.under.Settled() != l.settled {
		l.settled = s.under.Settled()
		l.prune(s.under)
	}
	if s.under.Cut() != l.cut { // the members that have backfilled now have the older records too
		l.cut = s.under.Cut()
		clear(l.seen)
	}
	if len(s.under.Targets()) < 2 {
		return
	}
	for st, held := range s.held {
		l.addStore(s.under, st, held)
	}
}

func (l *ledger) addStore(under *cmap.Map, st Store, held []volume.HeldSlot) {
	for _, slot := range held {
		k := slotKey{slot.Slot, slot.Copies}
		watermark := slot.Digest.Stable
		if k.Copies < 2 || !l.seen[k].Less(watermark) {
			continue
		}
		newest, err := st.Newest(k.Slot, k.Copies)
		if err != nil {
			return // the store has stopped
		}
		l.seen[k] = watermark
		c := confirm(k, newest, watermark, under.Version())
		for _, id := range historyOf(under, k).confirmers(c) {
			l.note(id, c)
		}
	}
}

// note keeps the newer confirmation, so that a tombstone counts after it is purged.
func (l *ledger) note(id ais.NodeID, c confirmation) {
	newer := l.peers[id][c.Key].Stamp.Less(c.Stamp)
	if id == l.disks.Self || !newer {
		return
	}
	if l.peers[id] == nil {
		l.peers[id] = map[slotKey]confirmation{}
	}
	l.peers[id][c.Key] = c
	l.unsaved = true
}

// prune removes the confirmations of the slots that a settled map has taken from this target or from the peer.
func (l *ledger) prune(m *cmap.Map) {
	for id, slots := range l.peers {
		maps.DeleteFunc(slots, func(k slotKey, c confirmation) bool {
			set := m.SettledGroup(k.Slot, int(k.Copies))
			shared := slices.Contains(set, id) && slices.Contains(set, l.disks.Self)
			return !shared && c.Map <= m.Settled()
		})
		if len(slots) == 0 {
			delete(l.peers, id)
		}
	}
}
