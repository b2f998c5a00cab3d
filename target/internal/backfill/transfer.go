package backfill

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/replica"
)

// transfer is the backfill of one slot for one copy count.
type transfer struct {
	opt      *Options
	progress *progress
	m        *cmap.Map
	slot     ais.Slot
	copies   int
	tenure   *slots.Tenure
	st       *replica.Standing
	disks    []*diskset.Disk
	pages    firstPages

	after ais.Stamp                        // invariant: every disk has all records up to it
	have  map[diskset.ItemKey]*volume.Item // the later items. Invariant: they are stored, not merely listed

	// Of the source that was scanned last:
	seen map[diskset.ItemKey]ais.Stamp
	word replica.Word // what was true on all of its pages
}

// fromHome backfills a replica from the slot's home, once that is in sync.
func (t *transfer) fromHome(ctx context.Context) error {
	home := t.st.Home()
	if home == 0 {
		return ais.Errorf(ais.Unavailable, "slot %d has no home", t.slot)
	}
	if err := t.begin(); err != nil {
		return err
	}
	if err := t.scan(ctx, home); err != nil {
		return err
	}
	if !t.word.Whole || !t.word.Home {
		return ais.Errorf(ais.Unavailable, "the home of slot %d, node %s, is not in sync yet", t.slot, home)
	}
	if err := t.dropUnacknowledged(ctx, home, func(*volume.Item) bool { return false }); err != nil {
		return err
	}
	setWatermark(t.disks, t.slot, t.copies, t.word.Stable)
	return nil
}

// begin lists the local items. A replica that was once in sync has all up to its commit watermark.
func (t *transfer) begin() error {
	v := t.opt.Disks.View(t.slot, t.copies)
	for i, d := range t.disks {
		watermark := v.Resume(d, t.slot, t.copies)
		if i == 0 || watermark.Less(t.after) {
			t.after = watermark
		}
	}
	return t.listLocal()
}

func (t *transfer) listLocal() error {
	t.have = map[diskset.ItemKey]*volume.Item{}
	for _, d := range t.disks {
		store, err := d.Serving()
		if err != nil {
			return err
		}
		if err := neighbor.LogAfter(store, t.slot, t.copies, t.after, t.have); err != nil {
			return err
		}
	}
	return nil
}

// scan fetches all that is newer on a source. The source's word counts only if there is no error.
func (t *transfer) scan(ctx context.Context, from ais.NodeID) error {
	t.seen = map[diskset.ItemKey]ais.Stamp{}
	t.word = replica.Word{}
	after := t.after
	var refused error // the first
	var closings []volume.Item
	for first := true; ; first = false {
		page, err := t.page(ctx, from, after, first)
		if err != nil {
			return err
		}
		if page.Word.Map != t.m.Version() || page.Word.Cut != t.st.Map.Cut() {
			return ais.Errorf(ais.StaleMap, "node %s uses map version %d, with placement history trimmed at %d", from, page.Word.Map, page.Word.Cut)
		}
		if first {
			t.word = page.Word
		} else {
			narrow(&t.word, &page.Word)
		}
		lacking, records, postponed := postponeClosings(t.noteListed(page.Items), page.Records, page.Word.Stable)
		closings = append(closings, postponed...)
		refusal, err := t.fetchAroundWrites(ctx, from, lacking, records)
		if err != nil {
			return err
		}
		refused = cmp.Or(refused, refusal)
		if refused == nil { // otherwise the next source is asked for them
			t.noteStored(lacking)
		}
		if !page.More || len(page.Items) == 0 {
			break
		}
		after = page.Items[len(page.Items)-1].Modified
	}
	if refused != nil {
		return refused
	}
	return t.fetchClosings(ctx, from, closings)
}

// fetchClosings stores uncommitted records that close uploads. A write of the upload has checked that it is open, so
// they must not arrive during one.
func (t *transfer) fetchClosings(ctx context.Context, from ais.NodeID, closings []volume.Item) error {
	if t.st.Home() != t.opt.Self {
		return t.fetchAll(ctx, from, closings)
	}
	for i := range closings {
		err := t.opt.Slots.At(t.slot).BetweenWrites(ctx, keyOf(&closings[i]), func() error {
			return t.fetchAll(ctx, from, closings[i:i+1])
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *transfer) fetchAll(ctx context.Context, from ais.NodeID, items []volume.Item) error {
	if len(items) == 0 {
		return nil
	}
	refusal, err := t.fetch(ctx, from, items, nil)
	if err := cmp.Or(err, refusal); err != nil {
		return err
	}
	t.noteStored(items)
	return nil
}

// fetchAroundWrites is fetch, apart from this target's own writes of the keys.
func (t *transfer) fetchAroundWrites(ctx context.Context, from ais.NodeID, items []volume.Item, records [][]replica.Record) (refusal, err error) {
	slot := t.opt.Slots.At(t.slot)
	if err := slot.AwaitWrites(ctx, items); err != nil {
		return nil, err
	}
	refusal, err = t.fetch(ctx, from, items, records)
	if err != nil {
		return nil, err
	}
	return refusal, slot.AwaitWrites(ctx, items)
}

func keyOf(it *volume.Item) slots.Key { return slots.Key{Bucket: it.Bucket, Name: it.Name} }

// postponeClosings takes the uncommitted records that close uploads out of items, of which the first have come with their
// records.
func postponeClosings(items []volume.Item, records [][]replica.Record, watermark ais.Stamp) (now []volume.Item, given [][]replica.Record, later []volume.Item) {
	for i, it := range items {
		if uncommitted.Postponed(it, watermark) {
			later = append(later, it)
			continue
		}
		now = append(now, it)
		if i < len(records) {
			given = append(given, records[i])
		}
	}
	return now, given, later
}

func (t *transfer) noteStored(items []volume.Item) {
	for i := range items {
		t.have[neighbor.KeyOf(&items[i])] = &items[i]
	}
}

// page returns the items after a stamp. Records come with them only if all are lacking here.
func (t *transfer) page(ctx context.Context, from ais.NodeID, after ais.Stamp, first bool) (*replica.Scanned, error) {
	if first && after.IsZero() {
		if reply := t.pages.take(from, t.copies); reply != nil {
			return reply, nil
		}
	}
	q := &replica.Scan{Map: t.m.Version(), Slot: t.slot, Copies: uint8(t.copies), After: after, Limit: replica.ScanMax}
	if len(t.have) == 0 {
		q.Bytes = neighbor.ScanBytes
		if err := t.opt.Budget.Wait(ctx); err != nil {
			return nil, err
		}
	}
	reply, err := neighbor.Ask(ctx, t.opt.Peers.Scan, from, q)
	if err == nil && q.Bytes == 0 {
		reply.Records = nil
	}
	return reply, err
}

// narrow reduces a word to what a later page confirms, and adds that page's pending writes.
func narrow(word, later *replica.Word) {
	word.Whole = word.Whole && later.Whole
	word.Home = word.Home && later.Home
	for i := range word.Groups {
		word.Groups[i] = word.Groups[i] && i < len(later.Groups) && later.Groups[i]
	}
	word.Pending = append(word.Pending, later.Pending...)
}

// noteListed adds a source's items to seen, and returns those that are newer than the local ones.
func (t *transfer) noteListed(items []volume.Item) (lacking []volume.Item) {
	for i := range items {
		it := &items[i]
		key := neighbor.KeyOf(it)
		t.seen[key] = it.Modified
		own, ok := t.have[key]
		key.Closing = true
		closedHere := it.Kind == volume.ItemUpload && t.have[key] != nil // the store would ignore it
		if !closedHere && (!ok || own.Modified.Less(it.Modified)) {
			lacking = append(lacking, *it)
		}
	}
	return lacking
}

// fetch stores items, of which the first may have come with their records. The scan continues after a refusal, which
// is a lack of space here or damage there, and ends after an error.
func (t *transfer) fetch(ctx context.Context, from ais.NodeID, items []volume.Item, records [][]replica.Record) (refusal, err error) {
	t.forgetLooks(items)
	defer t.forgetLooks(items) // a look may have ended meanwhile
	began := time.Now()
	given := min(len(records), len(items))
	gain, err := t.opt.Neighbors.Store(ctx, from, t.slot, items[:given], records[:given], t.disks, true)
	if neighbor.MayContinue(err, t.disks) {
		refusal = err
		var more diskset.Gain
		more, err = t.opt.Neighbors.Pull(ctx, from, t.slot, items[given:], t.disks, true)
		gain.Add(more)
	}
	t.received(gain)
	t.opt.Budget.Rest(ctx, pacing.Step{Began: began, Bytes: gain.RecordBytes, Items: len(items)})
	if neighbor.MayContinue(err, t.disks) {
		return cmp.Or(refusal, err), nil
	}
	if ais.IsKind(err, ais.Exhausted) || errors.Is(err, neighbor.ErrSilent) {
		return nil, err
	}
	singly := diskset.CopyEach(ctx, items, func(one []volume.Item) error {
		if len(items) == 1 {
			return err
		}
		_, err := t.opt.Neighbors.Pull(ctx, from, t.slot, one, t.disks, true)
		return err
	})
	if diskset.Unreadable(singly) != nil {
		return singly, nil
	}
	return nil, err
}

// forgetLooks keeps a home from serving uncommitted items, which its earlier looks may not have found, before they are on
// all replicas.
func (t *transfer) forgetLooks(items []volume.Item) {
	for i := range items {
		if it := &items[i]; t.word.Stable.Less(it.Modified) {
			t.opt.Slots.At(t.slot).ForgetLook(keyOf(it))
		}
	}
}

func (t *transfer) received(gain diskset.Gain) {
	t.progress.received(gain)
	t.opt.Budget.Spend(gain.RecordBytes) // extents were charged as they came
}
