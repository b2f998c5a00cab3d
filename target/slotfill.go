package target

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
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
	view := f.t.disks.View(f.s.slot, f.class)
	for i, m := range f.mounts {
		if stable := view.Resume(m, f.s.slot, f.class); i == 0 || stable.Less(f.after) {
			f.after = stable
		}
	}
	for _, m := range f.mounts {
		st, err := m.Serving()
		if err != nil {
			return err
		}
		if err := neighbor.LogAfter(st, f.s.slot, f.class, f.after, f.have); err != nil {
			return err
		}
	}
	return nil
}

// scan fetches from a source all that is newer there. ok says whether its word may be counted.
func (f *slotFill) scan(ctx context.Context, from ais.NodeID) error {
	after, refused := f.after, error(nil)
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
			k := neighbor.KeyOf(it)
			f.seen[k] = it.Modified
			if old, ok := f.have[k]; !ok || old.Modified.Less(it.Modified) {
				lack = append(lack, *it)
			}
		}
		given := min(len(reply.Records), len(lack))
		g, err := f.t.neighbors.Store(ctx, from, f.s.slot, lack[:given], reply.Records[:given], f.mounts, true)
		if refused = cmp.Or(refused, err); neighbor.MayContinue(err, f.mounts) {
			var more diskset.Gain
			more, err = f.t.neighbors.Pull(ctx, from, f.s.slot, lack[given:], f.mounts, true)
			g.Add(more)
		}
		f.t.fills.received(g, f.t.pacer)
		if refused = cmp.Or(refused, err); !neighbor.MayContinue(err, f.mounts) {
			if len(lack) > 1 && !ais.IsKind(err, ais.Exhausted) && !errors.Is(err, neighbor.ErrSilent) {
				f.pullReadable(ctx, from, lack)
			}
			return err
		}
		for i := 0; i < len(lack) && refused == nil; i++ { // only now it is here: another source is asked for what did not come
			f.have[neighbor.KeyOf(&lack[i])] = &lack[i]
		}
		if !reply.More || len(reply.Items) == 0 {
			return refused
		}
		after = reply.Items[len(reply.Items)-1].Modified
	}
}

// page returns the items after a stamp. Records come with them only if all are lacking here.
func (f *slotFill) page(ctx context.Context, from ais.NodeID, after ais.Stamp, first bool) (*replica.Scanned, error) {
	if first && after.IsZero() {
		if reply := f.bulk.take(from, f.class); reply != nil {
			return reply, nil
		}
	}
	q := &replica.Scan{Map: f.m.Version(), Slot: f.s.slot, Copies: uint8(f.class), After: after, Limit: replica.ScanMax}
	if len(f.have) == 0 {
		q.Bytes = neighbor.ScanBytes
		if err := f.t.pacer.Wait(ctx); err != nil {
			return nil, err
		}
	}
	reply, err := neighbor.Ask(ctx, f.t.opt.Peers.Scan, from, q)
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
	setStable(f.mounts, f.s.slot, uint8(f.class), f.first.Stable)
	return nil
}

// dropExtra takes out what is here and a whole copy does not have.
func (f *slotFill) dropExtra(ctx context.Context, from ais.NodeID, doubtful func(*replica.Item) bool) error {
	for k, it := range f.have {
		if !f.seen[k].Less(it.Modified) || slices.Contains(f.first.Pending, it.Modified) || !doubtful(it) {
			continue
		}
		// It may have come since the scan: the answer below is newer than what was read here.
		held, err := neighbor.Ask(ctx, f.t.opt.Peers.Look, from, &replica.Look{Map: f.m.Version(), Slot: f.s.slot, Copies: uint8(min(f.class, f.t.opt.Copies(it.Bucket))), Bucket: it.Bucket, Name: it.Name})
		if err != nil {
			return err
		}
		if held.Word.Map != f.m.Version() || !held.Word.Whole {
			return ais.Errorf(ais.Unavailable, "node %s is no longer in sync", from)
		}
		known := slices.Contains(held.Word.Pending, it.Modified) || slices.ContainsFunc(held.Items, func(x replica.Item) bool {
			return neighbor.KeyOf(&x) == k && !x.Modified.Less(it.Modified)
		})
		if known {
			continue
		}
		if err := f.t.neighbors.Replace(ctx, from, f.s.slot, f.t.disks.Writers(f.s.slot, f.class), held.Items, func(st *volume.Store, records [][]byte) error {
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
			if _, err := f.t.neighbors.Pull(ctx, from, f.s.slot, items[i:i+1], f.mounts, true); err != nil {
				failures[items[i].Bucket]++
			}
		}
	}
}
