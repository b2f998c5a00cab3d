package restore

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"maps"
	"slices"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

const (
	samplesMax  = 4  // samples that wait for the ledger; a further one is dropped
	recalledMax = 64 // records that release dac1c66 gets: enough to cover all of its disks
)

// ledger holds the newest confirmation of each peer for each slot. It is derived from the stores, and keeps three
// things that they forget: the last watermarks before a crash, the stamps of purged tombstones, and which records were
// committed before a peer left the replica set.
type ledger struct {
	disks   *Disks
	waiting chan sample

	turn    chan struct{} // guards the fields below; its holder reads the disks
	peers   map[ais.NodeID]map[slotKey]confirmation
	seen    map[slotKey]ais.Stamp // the highest watermark that was added
	settled ais.MapVersion
	cut     ais.MapVersion
	unsaved bool
}

// sample is the commit watermarks of all stores under a map.
type sample struct {
	under *cmap.Map
	held  map[Store][]volume.HeldSlot
}

func newLedger(d *Disks) *ledger {
	return &ledger{disks: d, waiting: make(chan sample, samplesMax), turn: make(chan struct{}, 1),
		peers: map[ais.NodeID]map[slotKey]confirmation{}, seen: map[slotKey]ais.Stamp{}}
}

// sample reads only memory.
func (l *ledger) sample() sample {
	l.disks.Flush()
	s := sample{held: map[Store][]volume.HeldSlot{}}
	for _, st := range l.disks.stores() {
		s.held[st] = st.HeldSlots()
	}
	s.under = l.disks.Map() // last, so that no watermark is from a later map
	return s
}

// beforeMap takes a sample if the next map removes a target from its replica sets.
func (l *ledger) beforeMap(next *cmap.Map) {
	leaves := func(n *cmap.Node) bool {
		then, ok := next.Node(n.ID)
		return n.ID != l.disks.Self && n.State == cmap.Alive && ok && then.State != cmap.Alive
	}
	if m := l.disks.Map(); m != next && slices.ContainsFunc(m.Targets(), leaves) {
		select {
		case l.waiting <- l.sample():
		default:
		}
	}
}

// with calls f under the ledger's lock, after an update from the stores if fresh is set.
func (l *ledger) with(ctx context.Context, fresh bool, f func()) error {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return ais.Errorf(ais.Unavailable, "read confirmations: %w", ctx.Err())
	}
	if fresh {
		now := l.sample()
		for len(l.waiting) > 0 {
			l.add(<-l.waiting)
		}
		l.add(now)
	}
	f()
	return nil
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
		for _, h := range held {
			k := slotKey{h.Slot, h.Copies}
			if h.Copies < 2 || !l.seen[k].Less(h.Digest.Stable) {
				continue
			}
			newest, err := st.Newest(k.Slot, k.Copies)
			if err != nil {
				break // the store has stopped
			}
			l.seen[k] = h.Digest.Stable
			c, nodes := historyOf(s.under, k).confirm(k, newest, h.Digest.Stable, s.under.Version())
			for _, id := range nodes {
				l.note(id, c)
			}
		}
	}
}

// note keeps the newer confirmation, so that a tombstone counts after it is purged.
func (l *ledger) note(id ais.NodeID, c confirmation) {
	if id == l.disks.Self || !l.peers[id][c.Key].Stamp.Less(c.Stamp) {
		return
	}
	if l.peers[id] == nil {
		l.peers[id] = map[slotKey]confirmation{}
	}
	l.peers[id][c.Key], l.unsaved = c, true
}

// prune removes the confirmations of the slots that a settled map has taken from this target or from the peer.
func (l *ledger) prune(m *cmap.Map) {
	for id, slots := range l.peers {
		maps.DeleteFunc(slots, func(k slotKey, c confirmation) bool {
			set := m.SettledGroup(k.Slot, int(k.Copies))
			return c.Map <= m.Settled() && (!slices.Contains(set, id) || !slices.Contains(set, l.disks.Self))
		})
		if len(slots) == 0 {
			delete(l.peers, id)
		}
	}
}

// newest returns a peer's latest confirmations that name a record.
func (l *ledger) newest(id ais.NodeID) (all []replica.SlotStamp) {
	for _, c := range l.peers[id] {
		if c.Exact {
			all = append(all, replica.SlotStamp{Slot: c.Key.Slot, Copies: c.Key.Copies, Stamp: c.Stamp})
		}
	}
	slices.SortFunc(all, func(a, b replica.SlotStamp) int { return b.Stamp.Compare(a.Stamp) })
	return all[:min(len(all), recalledMax)]
}

// changes returns the ledger's file, or nil if nothing was added since the last call.
func (l *ledger) changes() *ledgerFile {
	if !l.unsaved {
		return nil
	}
	l.unsaved = false
	f := &ledgerFile{}
	for id, slots := range l.peers {
		f.Peers = append(f.Peers, peerConfirmations{id, slices.AppendSeq(make([]confirmation, 0, len(slots)), maps.Values(slots))})
	}
	return f
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

func writeFile(fs disk.FS, name string, value msgp.Marshaler) error {
	b, err := value.MarshalMsg(make([]byte, 4))
	if err != nil {
		return err
	}
	binary.LittleEndian.PutUint32(b, checksum(b[4:]))
	return fs.WriteFileSync(name, b)
}

func readFile(fs disk.FS, name string, value msgp.Unmarshaler) error {
	b, err := fs.ReadFile(name)
	if err != nil {
		return err
	}
	if len(b) < 4 || binary.LittleEndian.Uint32(b) != checksum(b[4:]) {
		return ais.Errorf(ais.Corrupt, "%s does not match its checksum", name)
	}
	_, err = value.UnmarshalMsg(b[4:])
	return err
}
