package target

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/pace"
)

// slotScanner is implemented by Peers that can scan many slots in one call. *courier.Courier does.
type slotScanner interface {
	ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error)
}

// bulkSlotsMax bounds the slots of one step.
const bulkSlotsMax = 256

// bulkFill fetches the first page of many slots in one call, and stores their records with one sync. It decides
// nothing: each slot then goes through fillSlot, for which the page is the reply to its first scan, only delayed.
// fillSlot compares the page with what is here, and so fetches whatever was not stored here.
type bulkFill struct {
	t        *Target
	m        *cmap.Map
	throttle *pace.Throttle
	fill     func(context.Context, ais.Slot, firstPages)

	mu     sync.Mutex
	queues []*sourceQueue // not empty; the first is used next
	failed map[ais.NodeID]bool
	rest   []ais.Slot // left for single scans
}

// sourceQueue holds the slots whose backfill begins with one source.
type sourceQueue struct {
	source ais.NodeID
	slots  []ais.Slot
}

// firstPages are the pages, without records, that one call has returned.
type firstPages struct {
	source ais.NodeID
	pages  map[replica.SlotCopies]*replica.Scanned
	// stored names, for a page, the mounts that held nothing of its slot and then confirmed every record.
	stored map[replica.SlotCopies][]*mount
}

// held returns what some mounts hold of a slot, if that is known without reading their index.
func (p firstPages) held(slot ais.Slot, class int, mounts []*mount) ([]replica.Item, bool) {
	key := replica.SlotCopies{Slot: slot, Copies: uint8(class)}
	page := p.pages[key]
	if page == nil || !slices.Equal(p.stored[key], mounts) {
		return nil, false
	}
	return page.Items, !slices.ContainsFunc(mounts, func(m *mount) bool {
		st := m.Store()
		return st == nil || st.SlotDigest(slot, key.Copies).Count != uint64(len(page.Items))
	})
}

// take returns a page at most once, or nil.
func (p firstPages) take(source ais.NodeID, slot ais.Slot, class int) *replica.Scanned {
	if source != p.source {
		return nil
	}
	key := replica.SlotCopies{Slot: slot, Copies: uint8(class)}
	page := p.pages[key]
	delete(p.pages, key)
	return page
}

// fillInBulk calls fill for the slots that are new here, and returns the others. Those include the slots of a source
// that fails, as one of an older release does.
func (t *Target) fillInBulk(ctx context.Context, m *cmap.Map, p *pace.Throttle, slots []ais.Slot, fill func(context.Context, ais.Slot, firstPages)) []ais.Slot {
	if t.scanner == nil {
		return slots
	}
	b := &bulkFill{t: t, m: m, throttle: p, fill: fill, failed: map[ais.NodeID]bool{}}
	classes, pass := t.classes(), slotPass{t: t}
	for _, slot := range slots {
		pass.next(ctx)
		if source, scans, _ := b.firstScans(slot, classes); len(scans) > 0 {
			b.put(source, slot)
		} else {
			b.rest = append(b.rest, slot)
		}
	}
	flow.All(flow.Unlimited, make([]struct{}, fillWorkers*max(1, t.opt.Filling().Multiplier)), func(int, struct{}) { b.work(ctx) })
	slices.Sort(b.rest)
	return b.rest
}

// firstScans returns the source that fillSlot asks first, and for which copy counts. A home must not ask before it has
// taken the slot over, which due reports.
func (b *bulkFill) firstScans(slot ais.Slot, classes []int) (source ais.NodeID, scans []replica.SlotCopies, due bool) {
	t, s := b.t, b.t.lockSlot(slot)
	defer s.mu.Unlock()
	if s.m != b.m {
		return 0, nil, false
	}
	home := s.home()
	above := max(t.index(s), t.disks.View(slot, 1).Unfilled(countSet(classes)))
	for _, class := range classes {
		if class <= above || t.disks.InSync(s.slot, class) {
			continue
		}
		mounts, from := t.disks.Replicas(slot, class), home
		if !b.isNew(mounts, slot, class) {
			continue
		}
		if home == t.opt.Self {
			from = newInquiry(t.disks.View(slot, class), s.tenure(class).standing(), home).next(nil)
		}
		if from != 0 && (source == 0 || source == from) {
			source, scans = from, append(scans, replica.SlotCopies{Slot: slot, Copies: uint8(class)})
		}
	}
	return source, scans, home != t.opt.Self || s.ready
}

// isNew reports whether some mounts hold nothing of a slot but what clients have written under the current map.
func (b *bulkFill) isNew(mounts []*mount, slot ais.Slot, class int) bool {
	return !slices.ContainsFunc(mounts, func(m *mount) bool {
		st := m.Store()
		if st == nil {
			return true
		}
		if st.SlotDigest(slot, uint8(class)).Count == 0 {
			return false
		}
		oldest, _, err := st.Log(slot, uint8(class), ais.Stamp{}, 1)
		return err != nil || len(oldest) > 0 && ais.MapVersion(oldest[0].Modified.MapVersion()) < b.m.Version()
	})
}

// put queues slots for a source.
func (b *bulkFill) put(source ais.NodeID, slots ...ais.Slot) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(slots) == 0 || b.failed[source] {
		b.rest = append(b.rest, slots...)
		return
	}
	i := slices.IndexFunc(b.queues, func(q *sourceQueue) bool { return q.source == source })
	if i < 0 {
		i, b.queues = len(b.queues), append(b.queues, &sourceQueue{source: source})
	}
	b.queues[i].slots = append(b.queues[i].slots, slots...)
}

// take returns up to n slots of one source. The sources take turns.
func (b *bulkFill) take(n int) (ais.NodeID, []ais.Slot) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.queues) == 0 {
		return 0, nil
	}
	q := b.queues[0]
	n = min(n, len(q.slots))
	slots := q.slots[:n:n]
	if b.queues, q.slots = b.queues[1:], q.slots[n:]; len(q.slots) > 0 {
		b.queues = append(b.queues, q)
	}
	return q.source, slots
}

// abandon leaves all slots of a source to single scans.
func (b *bulkFill) abandon(source ais.NodeID, taken []ais.Slot) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failed[source], b.rest = true, append(b.rest, taken...)
	if i := slices.IndexFunc(b.queues, func(q *sourceQueue) bool { return q.source == source }); i >= 0 {
		b.rest = append(b.rest, b.queues[i].slots...)
		b.queues = slices.Delete(b.queues, i, i+1)
	}
}

// work takes twice as many slots as its last reply had room for, so that large slots are spread over the workers.
func (b *bulkFill) work(ctx context.Context) {
	ctx, s := b.throttle.Worker(ctx)
	defer s.Rest(ctx)
	for n := 1; b.t.pace(ctx) == nil && b.t.opt.Filling().Enabled; {
		source, slots := b.take(n)
		if len(slots) == 0 {
			return
		}
		first, done, err := b.fetch(ctx, source, slots, s.StepBytes())
		if err != nil {
			b.t.opt.Logger.Debug("backfill scans the slots of a source one by one", "node", source, "err", err)
			b.abandon(source, slots)
			continue
		}
		b.put(source, slots[done:]...)
		for _, slot := range slots[:done] {
			b.fill(ctx, slot, first)
		}
		n = min(2*done, bulkSlotsMax)
	}
}

// fetch makes one call and stores its records. done counts the leading slots that need no further call of this kind.
func (b *bulkFill) fetch(ctx context.Context, source ais.NodeID, slots []ais.Slot, bytes int) (first firstPages, done int, err error) {
	t, classes := b.t, b.t.classes()
	q := &replica.ScanSlots{Map: b.m.Version(), Bytes: bytes}
	if limit := t.opt.Filling().Bandwidth; limit > 0 {
		q.Bytes = int(min(int64(bytes), max(1, limit/64))) // or all workers together overshoot a low limit for seconds
	}
	for _, slot := range slots {
		if from, scans, due := b.firstScans(slot, classes); due && from == source {
			q.Slots = append(q.Slots, scans...)
		}
	}
	if len(q.Slots) == 0 {
		return first, len(slots), nil
	}
	reply, err := askSource(ctx, t.scanner.ScanSlots, source, q)
	if err != nil {
		return first, 0, err
	}
	if len(reply.Pages) == 0 || len(reply.Pages) > len(q.Slots) {
		return first, 0, ais.Errorf(ais.Internal, "node %s returned %d pages for %d scans", source, len(reply.Pages), len(q.Slots))
	}
	if reply.Busy {
		b.throttle.SourceBusy(time.Now())
	}
	first = firstPages{source, make(map[replica.SlotCopies]*replica.Scanned, len(reply.Pages)), make(map[replica.SlotCopies][]*mount, len(reply.Pages))}
	began, in := time.Now(), &diskset.Intake{}
	for i := range reply.Pages {
		page, of := &reply.Pages[i], q.Slots[i]
		if page.Word.Map == b.m.Version() && page.Word.Cut == b.m.Cut() && len(page.Records) <= len(page.Items) {
			mounts := t.disks.Replicas(of.Slot, int(of.Copies))
			mode := diskset.IntakeMode{Cold: true, New: holdsNothing(mounts, of.Slot, int(of.Copies))}
			adopt(ctx, in, page.Items, page.Records, mounts, mode, t.extentsOf(ctx, source, of.Slot))
			if mode.New && len(page.Records) == len(page.Items) && !slices.ContainsFunc(page.Records, func(r []replica.Record) bool { return len(r) == 0 }) {
				first.stored[of] = mounts
			}
		}
		page.Records, first.pages[of] = nil, page
	}
	if in.Wait(ctx) == nil {
		t.fills.received(in.Gained(), time.Since(began))
		if reply.Release != nil { // not after an error: a disk that hangs may still be writing the records
			reply.Release()
		}
	} else {
		first.stored = nil // fillSlot fetches what is missing, and reports the error
	}
	return first, slices.Index(slots, q.Slots[len(reply.Pages)-1].Slot) + 1, nil
}
