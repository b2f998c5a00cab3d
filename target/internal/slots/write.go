package slots

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// Records are the stamped records of a write, such as a volume.Pending.
type Records interface {
	// Modified returns the highest of Stamps.
	Modified() ais.Stamp
	Stamps() []ais.Stamp
}

// Write is a stamped write on its way to the whole replica set, from Enlist to End. One goroutine at a time drives it;
// any may call Round. Only Enlist, Follow, MayAcknowledge and TenureLasts refresh the slot.
type Write struct {
	s       *Slot
	key     Key
	records Records
	flight  FlightID

	// The driver changes these under Slot.mu.
	tn     *Tenure   // in which the write is counted
	former *Tenure   // in which it is also counted during a handoff
	m      *cmap.Map // the last that sameLives has seen

	round atomic.Int64
	full  atomic.Bool
}

// Enlist turns a permit into a write, if this target is still the ready home. After an error the permit must be dropped.
func (w *Write) Enlist(p Permit, key Key, records Records) error {
	s := p.s
	s.lock()
	defer s.mu.Unlock()
	if !s.isReadyHome() || stampedAfter(records.Modified(), s.m) {
		return ais.Errorf(ais.StaleMap, "slot %d moved during the request", s.id)
	}
	if p.tn.Copies() != s.t.opt.Buckets.CopiesAt(key.Bucket, s.m.Version()) {
		return ais.Errorf(ais.StaleMap, "the copy count of the bucket has changed")
	}
	w.s = s
	w.key = key
	w.records = records
	w.flight = p.flight
	w.tn = p.tn
	w.m = s.m
	s.writes = append(s.writes, w)
	return nil
}

// Key returns the key that is written.
func (w *Write) Key() Key { return w.key }

// Tenure returns the tenure in which the write is counted.
func (w *Write) Tenure() *Tenure { return w.tn }

// Round changes when earlier confirmations cease to count, and is -1 after End.
func (w *Write) Round() int64 { return w.round.Load() }

// Follow moves the write into the newest tenure. It reports whether this target is still the ready home, and whether
// a new round has begun, in which every member must confirm again.
func (w *Write) Follow() (home, newRound bool) {
	s := w.s
	s.lock()
	defer s.mu.Unlock()
	now := s.tenure(w.tn.Copies())
	moved := now != w.tn
	if moved {
		now.ops++
		if s.isHome() {
			s.leave(w.tn)
		} else {
			// The seal must wait for the handoff. Until it ends the record is in no index here, so
			// the new home would take over and backfill without it.
			w.former = w.tn
		}
		w.tn = now
	}
	if !w.sameLives() || moved {
		// A replica may have lost or dropped what it had under an older map, or in an earlier incarnation.
		w.round.Add(1)
		newRound = true
	}
	return s.isReadyHome(), newRound
}

// sameLives reports whether the members have the incarnations that they had at the last call.
func (w *Write) sameLives() bool {
	before := w.m
	w.m = w.s.m
	return before == w.m || !slices.ContainsFunc(w.tn.Standing().Group(), func(id ais.NodeID) bool {
		was, known := before.Node(id)
		now, ok := w.m.Node(id)
		return known && ok && was.Epoch != now.Epoch
	})
}

// Dispatch returns the members other than the lead store. If one is not among those that were sent the write, it also
// returns the Header.
func (w *Write) Dispatch(lead *volume.Store, sent []Member) (all []Member, header replica.Write, due bool) {
	w.s.mu.Lock()
	defer w.s.mu.Unlock()
	all = w.s.members(w.tn, lead)
	if !slices.ContainsFunc(all, func(m Member) bool { return !slices.Contains(sent, m) }) {
		return all, replica.Write{}, false
	}
	return all, w.header(lead), true
}

// Header returns the message for the members, without its records.
func (w *Write) Header(lead *volume.Store) replica.Write {
	w.s.mu.Lock()
	defer w.s.mu.Unlock()
	return w.header(lead)
}

func (w *Write) header(lead *volume.Store) replica.Write {
	opt := &w.s.t.opt
	return replica.Write{
		Slot:        w.s.id,
		Copies:      uint8(w.tn.Copies()),
		Epoch:       opt.Buckets.Epoch(w.tn.Standing(), w.key.Bucket),
		Incarnation: opt.Clock.Epoch(),
		Stable:      w.s.watermark(lead, w.tn.Copies()),
	}
}

// MarkFull notes that a member has no room for the write, and reports whether that is news.
func (w *Write) MarkFull() (first bool) { return !w.full.Swap(true) }

// Full reports whether MarkFull was called.
func (w *Write) Full() bool { return w.full.Load() }

// MayAcknowledge reports whether the confirmations of this round complete the write: no map has come since Follow,
// and no node can answer under an older replica set.
func (w *Write) MayAcknowledge() bool {
	s := w.s
	s.lock()
	defer s.mu.Unlock()
	if !s.isReadyHome() || !s.lasts(w.tn) || s.m != w.m {
		return false
	}
	w.tn.open = w.tn.open || s.t.opt.Seal.MayTakeOver(w.tn.Standing())
	return w.tn.open
}

// TenureLasts reports whether the write's replica set is that of the newest map.
func (w *Write) TenureLasts() bool {
	w.s.lock()
	defer w.s.mu.Unlock()
	return w.s.lasts(w.tn)
}

// Handoff returns the replica set to which a former home may give the write, the new home first, and the epoch to send
// it with. It returns no nodes if the write must not be handed off.
func (w *Write) Handoff() (group []ais.NodeID, epoch ais.MapVersion) {
	s := w.s
	s.mu.Lock()
	defer s.mu.Unlock()
	st := w.tn.Standing()
	if len(st.Group()) == 0 || st.Home() == s.t.opt.Self || !s.hasNextHome(w.records.Modified()) {
		return nil, 0
	}
	return slices.Clone(st.Group()), s.t.opt.Buckets.Epoch(st, w.key.Bucket)
}

// hasNextHome reports whether the home is the direct successor of the one that gave a stamp. No home has then evaluated
// a condition without knowing of the write.
func (s *Slot) hasNextHome(stamp ais.Stamp) bool {
	stamped := ais.MapVersion(stamp.MapVersion())
	if s.ranks[0].Version > stamped {
		return false // what was between is not known
	}
	homes := 0
	var last ais.NodeID
	for i := range s.ranks {
		if i+1 < len(s.ranks) && s.ranks[i+1].Version <= stamped {
			continue // it was over before
		}
		var home ais.NodeID
		if len(s.ranks[i].Nodes) > 0 {
			home = s.ranks[i].Nodes[0]
		}
		if home != last {
			homes++
			last = home
		}
	}
	return homes == 2
}

// End ends the write. If only some replicas may have it, the slot must have been interrupted.
func (w *Write) End() {
	s := w.s
	s.mu.Lock()
	defer s.mu.Unlock()
	w.round.Store(-1)
	s.t.Flights.End(w.flight)
	s.writes = slices.DeleteFunc(s.writes, func(x *Write) bool { return x == w })
	s.leave(w.tn)
	if w.former != nil {
		s.leave(w.former)
	}
}

// CheckNoWrite refuses what depends on a key while a write of it is enlisted. It does not refresh the slot.
func (s *Slot) CheckNoWrite(key Key) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.writes {
		if w.key == key {
			return ais.Errorf(ais.Unavailable, "a write of this key is still being replicated")
		}
	}
	return nil
}

// BetweenWrites waits for the writes of a key, and calls do before the next one begins. A serving home stores another
// replica's uncommitted record only there. An old abort could otherwise close an upload in the middle of its completion.
// Reads of the key then ask the neighbors again, and so wait for do.
func (s *Slot) BetweenWrites(ctx context.Context, key Key, do func() error) error {
	opt := &s.t.opt
	lead, err := opt.Disks.Lead(s.id, opt.Buckets.Copies(key.Bucket))
	if err != nil {
		return err
	}
	tx, err := lead.Begin(ctx, key.Bucket, key.Name)
	if err != nil {
		return err
	}
	defer tx.End()
	if err := s.CheckNoWrite(key); err != nil {
		return err
	}
	s.ForgetLook(key)
	return do()
}

// AwaitWrites returns when the writes that are enlisted now for the keys of some items have ended. It fails if one has
// outlasted its client. A home calls it before and after it copies items, because its pending writes reach other replicas
// and disks before its own index. To copy such a write would show it to clients before all replicas have it. One that begins
// later can replace a listed item at the source, which then sends nothing, so the home lacks the key until that write has ended.
func (s *Slot) AwaitWrites(ctx context.Context, items []volume.Item) error {
	for i := range items {
		key := Key{Bucket: items[i].Bucket, Name: items[i].Name}
		if s.CheckNoWrite(key) == nil {
			continue
		}
		if err := s.BetweenWrites(ctx, key, func() error { return nil }); err != nil {
			return err
		}
	}
	return nil
}

// WaitsForSpace reports whether a ready home has a write of a key that is Full. It does not refresh the slot.
func (s *Slot) WaitsForSpace(key Key) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ready && slices.ContainsFunc(s.writes, func(w *Write) bool { return w.key == key && w.Full() })
}
