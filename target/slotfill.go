package target

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// slotFill is the fill of one slot, for one count of copies.
type slotFill struct {
	t      *Target
	s      *slotState
	m      *cmap.Map
	tn     *tenure
	st     *replica.Standing
	class  int
	mounts []*mount
	bulk   firstPages

	after ais.Stamp // all up to it is here
	have  map[itemKey]*replica.Item
	seen  map[itemKey]ais.Stamp
	first replica.Word // of the source: what all its pages allow
}

// begin finds what is here. A copy that was whole once has all up to what was stable then.
func (f *slotFill) begin() error {
	f.have, f.seen = map[itemKey]*replica.Item{}, map[itemKey]ais.Stamp{}
	for i, m := range f.mounts {
		st, err := m.serving()
		if err != nil {
			return err
		}
		var stable ais.Stamp
		if f.keptSinceMark(m, st) {
			stable = st.Stable(f.s.slot, uint8(f.class))
		}
		if i == 0 || stable.Less(f.after) {
			f.after = stable
		}
	}
	if items, ok := f.bulk.held(f.s.slot, f.class, f.mounts); ok && f.after.IsZero() {
		f.have = newestOf(items)
		return nil
	}
	for _, m := range f.mounts {
		st, err := m.serving()
		if err != nil {
			return err
		}
		if err := logAfter(st, f.s.slot, f.class, f.after, f.have); err != nil {
			return err
		}
	}
	return nil
}

// keptSinceMark reports whether a copy was in sync once and has given up nothing since. A mark outlives the records of
// a copy count that a later settled map took away, if the slot stayed here for a higher count.
func (f *slotFill) keptSinceMark(on *mount, st *volume.Store) bool {
	mark, ok := st.Mark(f.s.slot)
	marked := replica.Moment(mark.Version)
	if !ok || f.t.ground.Load().outdated(on, f.s.slot, mark) || f.class <= int(mark.Above) || marked.Generation() != f.m.Generation() {
		return false
	}
	return marked.Version() >= f.m.Settled() || f.t.settledPlace(f.m, f.s.slot, on) < f.class
}

// scan fetches from a source all that is newer there. ok says whether its word may be counted.
func (f *slotFill) scan(ctx context.Context, from ais.NodeID) error {
	after := f.after
	for page := 0; ; page++ {
		reply, err := f.page(ctx, from, after, page == 0)
		if err != nil {
			return err
		}
		if reply.Word.Map != f.m.Version() || reply.Word.Cut != f.st.Map.Cut() {
			return ais.Errorf(ais.StaleMap, "node %s uses map version %d, with placement history trimmed at %d", from, reply.Word.Map, reply.Word.Cut)
		}
		if page == 0 {
			f.first = reply.Word
		} else { // a word counts if it was good on every page
			f.first.Whole, f.first.Home = f.first.Whole && reply.Word.Whole, f.first.Home && reply.Word.Home
			for i := range f.first.Groups {
				f.first.Groups[i] = f.first.Groups[i] && i < len(reply.Word.Groups) && reply.Word.Groups[i]
			}
		}
		f.first.Pending = append(f.first.Pending, reply.Word.Pending...)
		var lack []replica.Item
		for i := range reply.Items {
			it := &reply.Items[i]
			k := keyOf(it)
			f.seen[k] = it.Modified
			if old, ok := f.have[k]; !ok || old.Modified.Less(it.Modified) {
				lack = append(lack, *it)
			}
		}
		began := time.Now()
		given := min(len(reply.Records), len(lack))
		g, err := f.t.take(ctx, from, f.s.slot, lack[:given], reply.Records[:given], f.mounts, true)
		if err == nil {
			var more gain
			more, err = f.t.pull(ctx, from, f.s.slot, lack[given:], f.mounts, true)
			g.objects, g.bytes = g.objects+more.objects, g.bytes+more.bytes
		}
		f.t.fills.received(g, time.Since(began))
		if err != nil {
			if len(lack) > 1 && !ais.IsKind(err, ais.Exhausted) && !errors.Is(err, errSilent) {
				f.pullReadable(ctx, from, lack)
			}
			return err
		}
		for i := range lack { // only now it is here: another source is asked for what did not come
			f.have[keyOf(&lack[i])] = &lack[i]
		}
		if !reply.More || len(reply.Items) == 0 {
			return nil
		}
		after = reply.Items[len(reply.Items)-1].Modified
	}
}

// page returns the items after a stamp. Records come with them only if all are lacking here.
func (f *slotFill) page(ctx context.Context, from ais.NodeID, after ais.Stamp, first bool) (*replica.Scanned, error) {
	if first && after.IsZero() {
		if reply := f.bulk.take(from, f.s.slot, f.class); reply != nil {
			return reply, nil
		}
	}
	q := &replica.Scan{Map: f.m.Version(), Slot: f.s.slot, Copies: uint8(f.class), After: after, Limit: replica.ScanMax}
	s := stepperOf(ctx)
	if s.yielding() {
		q.Limit = firstPageItems
	}
	if len(f.have) == 0 {
		q.Bytes = s.stepBytes()
	}
	if q.Bytes > 0 || s.yielding() {
		if err := f.t.pace(ctx); err != nil {
			return nil, err
		}
	}
	reply, err := askSource(ctx, f.t.opt.Peers.Scan, from, q)
	if err == nil && q.Bytes == 0 {
		reply.Records = nil
	}
	return reply, err
}

// fromHome fills a copy that is not the home's from the home, once that is whole. What is here above what was
// stable, and the home neither has nor is about to have, was never acknowledged: it goes.
func (f *slotFill) fromHome(ctx context.Context) error {
	home := f.st.Home()
	if home == 0 {
		return ais.Errorf(ais.Unavailable, "slot %d has no home", f.s.slot)
	}
	if err := f.begin(); err != nil {
		return err
	}
	if err := f.scan(ctx, home); err != nil {
		return err
	}
	if !f.first.Whole || !f.first.Home {
		return ais.Errorf(ais.Unavailable, "the home of slot %d, node %s, is not in sync yet", f.s.slot, home)
	}
	if err := f.dropExtra(ctx, home, func(*replica.Item) bool { return true }); err != nil {
		return err
	}
	f.t.setStable(f.mounts, f.s.slot, uint8(f.class), f.first.Stable)
	return nil
}

// dropExtra takes out what is here and a whole copy does not have.
func (f *slotFill) dropExtra(ctx context.Context, from ais.NodeID, doubtful func(*replica.Item) bool) error {
	for k, it := range f.have {
		if !f.seen[k].Less(it.Modified) || slices.Contains(f.first.Pending, it.Modified) || !doubtful(it) {
			continue
		}
		// It may have come since the scan: the answer below is newer than what was read here.
		held, err := askSource(ctx, f.t.opt.Peers.Look, from, &replica.Look{Map: f.m.Version(), Slot: f.s.slot, Copies: uint8(min(f.class, f.t.opt.Copies(it.Bucket))), Bucket: it.Bucket, Name: it.Name})
		if err != nil {
			return err
		}
		if held.Word.Map != f.m.Version() || !held.Word.Whole {
			return ais.Errorf(ais.Unavailable, "node %s is no longer in sync", from)
		}
		known := slices.Contains(held.Word.Pending, it.Modified) || slices.ContainsFunc(held.Items, func(x replica.Item) bool {
			return keyOf(&x) == k && !x.Modified.Less(it.Modified)
		})
		if known {
			continue
		}
		if err := f.t.dropName(ctx, from, f.s.slot, f.t.writeOn(f.m, f.s.slot, f.class), held.Items, func(st *volume.Store, records [][]byte) error {
			return st.DropName(ctx, it.Bucket, it.Name, it.Modified, records)
		}); err != nil {
			return err
		}
	}
	return nil
}

// pullReadable fetches items one by one after a bulk fetch has failed, so that damaged objects do not keep the others
// from being replicated. It skips the rest of a bucket after a few failures.
func (f *slotFill) pullReadable(ctx context.Context, from ais.NodeID, items []replica.Item) {
	const failuresMax = 3
	failures := map[ais.BucketID]int{}
	for i := 0; i < len(items) && ctx.Err() == nil; i++ {
		if failures[items[i].Bucket] < failuresMax {
			if _, err := f.t.pull(ctx, from, f.s.slot, items[i:i+1], f.mounts, true); err != nil {
				failures[items[i].Bucket]++
			}
		}
	}
}

// acrossMounts brings what one mountpath of this target has to the others that are to hold it, too.
func (f *slotFill) acrossMounts(ctx context.Context) error {
	if len(f.mounts) < 2 {
		return nil
	}
	lead, err := f.t.leadOf(f.m, f.s.slot, f.class)
	if err != nil {
		return err
	}
	if f.t.incomplete(f.mounts, f.class) {
		return ais.Errorf(ais.Unavailable, "slot %d may have keys in a coded set that is unreadable", f.s.slot)
	}
	var items map[itemKey]*replica.Item
	for _, m := range f.mounts {
		st, err := m.serving()
		if err != nil {
			return err
		}
		a, b := lead.SlotDigest(f.s.slot, uint8(f.class)), st.SlotDigest(f.s.slot, uint8(f.class))
		if st == lead || a.Sum == b.Sum && a.Count == b.Count {
			continue
		}
		if items == nil {
			items = map[itemKey]*replica.Item{}
			if err := logAfter(lead, f.s.slot, f.class, ais.Stamp{}, items); err != nil {
				return err
			}
		}
		for _, it := range items {
			rs, err := lead.ReadItem(ctx, volumeItem(it), true)
			if err != nil {
				return err
			}
			if len(rs) == 0 {
				continue
			}
			records := make([]replica.Record, len(rs))
			for i, r := range rs {
				records[i] = r
			}
			if err := f.t.copyAcross(ctx, lead, st, records); err != nil {
				return err
			}
		}
		st.SetStable(f.s.slot, uint8(f.class), lead.Stable(f.s.slot, uint8(f.class)))
	}
	return nil
}
