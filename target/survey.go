package target

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/tolerance"
)

// surveyAge is how long a survey of the slots is reused while a backfill keeps changing them.
const surveyAge = time.Second

type slotSurvey struct {
	turn     chan struct{} // holds an item while somebody uses the fields below; a survey pauses, so this is no mutex
	at       time.Time
	m        *cmap.Map
	epoch    ais.Epoch
	marks    uint64
	stores   int
	classes  []int
	replicas []tolerance.Replicas
}

// Holdings reports which slots this target holds, and which coded sets and damaged objects each bucket has here.
func (t *Target) Holdings() *tolerance.Report {
	m, replicas := t.surveySlots()
	if m != t.cluster.Load() { // a survey pauses for clients, and one of an older map is incomplete
		m, replicas = t.surveySlots()
	}
	r := &tolerance.Report{Node: t.opt.Self, Map: m.Version(), Cut: m.Cut(), Replicas: replicas,
		Sets: map[ais.BucketID][]ais.SetID{}, Lost: map[ais.BucketID]int{}}
	for _, st := range t.openStores() {
		for _, ref := range st.ShardRefs() {
			set, _ := ref.Volume.Shard()
			r.Sets[ref.Bucket] = append(r.Sets[ref.Bucket], set)
		}
	}
	for bucket, sets := range r.Sets {
		slices.Sort(sets)
		r.Sets[bucket] = slices.Compact(sets)
	}
	for _, x := range t.Inspections(0) {
		for _, lost := range x.Lost {
			r.Lost[lost.Bucket]++
		}
	}
	return r
}

func (t *Target) surveySlots() (*cmap.Map, []tolerance.Replicas) {
	y := &t.survey
	y.turn <- struct{}{}
	defer func() { <-y.turn }()
	classes := t.opt.countsInUse(func(b ais.BucketID) uint32 { return 1 << t.opt.Copies(b) })
	m, marks, stores := t.cluster.Load(), t.marks.Load(), len(t.openStores())
	recent := time.Since(y.at) < surveyAge && (t.CaughtUp() != m.Version() || t.resilver.runs())
	if y.m == m && y.epoch == t.clock.Epoch() && y.stores == stores && slices.Equal(y.classes, classes) && (y.marks == marks || recent) {
		return m, y.replicas
	}
	y.m, y.epoch, y.marks, y.stores, y.classes, y.replicas = m, t.clock.Epoch(), marks, stores, classes, nil
	for _, class := range classes {
		byDisks := map[string]*ais.SlotSet{}
		var disks []byte
		pass := slotPass{t: t}
		for _, slot := range t.scope {
			pass.next(t.life)
			if disks = t.disksOf(disks[:0], m, slot, class); len(disks) == 0 {
				continue
			}
			if byDisks[string(disks)] == nil {
				byDisks[string(disks)] = &ais.SlotSet{}
			}
			byDisks[string(disks)].Add(slot)
		}
		for disks, slots := range byDisks {
			y.replicas = append(y.replicas, tolerance.Replicas{Copies: class, Disks: []byte(disks), Slots: slots.AppendTo(nil)})
		}
	}
	y.at = time.Now()
	return m, y.replicas
}

// disksOf appends tolerance.Replicas.Disks for one slot, or nothing if this target holds none of it.
func (t *Target) disksOf(disks []byte, m *cmap.Map, slot ais.Slot, class int) []byte {
	s := t.slots.at(slot)
	s.mu.Lock()
	defer s.mu.Unlock()
	t.refresh(s)
	mounts := t.locals(m, slot, class)
	member := slices.ContainsFunc(s.ranks, func(g cmap.Group) bool {
		return g.Version == 0 || slices.Contains(g.Nodes[:min(class, len(g.Nodes))], t.opt.Self)
	})
	if !member || s.m != m || t.incomplete(mounts, class) {
		return disks
	}
	if t.whole(s, class) {
		return append(disks, t.equalCopies(s, mounts, class))
	}
	st, copies := s.tenure(class).standing(), t.equalCopies(s, mounts, class)
	for _, witness := range t.ownWords(st, mounts)[:len(st.Chain)] {
		if disks = append(disks, 0); witness {
			disks[len(disks)-1] = copies
		}
	}
	return disks
}

// equalCopies counts the local copies that hold what the best of them holds. s.mu is held.
func (t *Target) equalCopies(s *slotState, mounts []*mount, class int) (n byte) {
	lead, err := t.leadOf(s.m, s.slot, class)
	for j, on := range mounts {
		st := on.store.Load()
		if err == nil && st != nil && (st == lead || t.mountReach(s.m, s.ranks, s.slot, j, on, st) < class || sameDigest(lead, st, s.slot, class)) {
			n++
		}
	}
	return n
}
