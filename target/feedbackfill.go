package target

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// A home that is backfilling learns from all targets which keys have changed, and from get-from-neighbor what to report.

// Rows returns what this target stores in some slots, for their home.
func (f Feed) Rows(ctx context.Context, q feed.Query) (rows feed.Rows, err error) {
	t := f.Target
	slots, err := ais.ReadSlotSet(q.Slots)
	if err != nil || q.Limit < 1 {
		return rows, ais.Errorf(ais.Invalid, "change feed: malformed query for rows")
	}
	if err := t.awaitMap(ctx, q.Map); err != nil {
		return rows, err
	}
	m, whole := t.cluster.Load(), &ais.SlotSet{}
	t.disks.Pin()
	defer t.disks.Unpin()
	spoken := t.speaksFor(m, t.opt.Copies(q.Bucket))
	for _, w := range spoken.of(t, slots, whole) {
		rows.Words = append(rows.Words, feed.Word{Slot: w.Slot, Groups: w.Word.Groups})
	}
	rows.Cut, rows.Whole = m.Cut(), whole.AppendTo(nil)
	var runs []feed.Run
	for _, st := range spoken.stores {
		run, err := st.Changes(q.Bucket, q.After, q.Limit, func(slot ais.Slot) bool { return slots.Has(slot) && spoken.reads(t, slot, st) })
		if err = cmp.Or(err, complete(st, q.Bucket)); err != nil {
			return rows, err
		}
		runs = append(runs, run)
	}
	rows.Run = feed.Merge(q.Limit, runs...)
	if m.Version() != q.Map || t.cluster.Load() != m {
		return rows, errOtherMap(q.Map)
	}
	if !slices.Equal(spoken.stores, t.disks.Stores()) {
		return rows, ais.Errorf(ais.Unavailable, "change feed: a mountpath was opened or closed during the read")
	}
	return rows, nil
}

// neighborRows returns the rows of all targets. It needs a witness of every replica set, for the acknowledged records,
// and every live target, for the records that a reconciliation may still adopt.
func (f Feed) neighborRows(ctx context.Context, h *homed, lacks *ais.SlotSet, q feed.Query) (runs []feed.Run, err error) {
	t := f.Target
	q.Slots = lacks.AppendTo(nil)
	peers := slices.DeleteFunc(slices.Clone(h.m.Targets()), func(n *cmap.Node) bool { return n.ID == t.opt.Self || n.Still() && !n.Planned() })
	rows, errs, replies := make([]feed.Rows, len(peers)), make([]error, len(peers)), make([]rawReply, len(peers))
	flow.All(flow.Unlimited, peers, func(i int, n *cmap.Node) {
		call, cancel := context.WithTimeout(ctx, lookPatience)
		defer cancel()
		if rows[i], errs[i] = f.Ask(call, n.ID, q); errs[i] == nil {
			replies[i], errs[i] = witnessOf(n.ID, q.Map, &rows[i])
		}
	})
	for i, n := range peers {
		if errs[i] == nil {
			runs = append(runs, rows[i].Run)
		} else if n.State == cmap.Alive {
			return nil, ais.Errorf(ais.Unavailable, "change feed: node %s: %w", n.ID, errs[i])
		}
	}
	if err := t.listable(h, lacks, q.Bucket, "", replies, cmp.Or(errs...)); err != nil {
		return nil, err
	}
	own, err := f.Rows(ctx, q) // last, because listable counts this target as a witness of what it has backfilled by now
	return append(runs, own.Run), err
}

// witnessOf returns the part of a reply that listable needs.
func witnessOf(from ais.NodeID, v ais.MapVersion, rows *feed.Rows) (rawReply, error) {
	whole, err := ais.ReadSlotSet(rows.Whole)
	if err != nil {
		return rawReply{}, err
	}
	list := &replica.RawList{Map: v, Whole: whole}
	for _, w := range rows.Words {
		list.Words = append(list.Words, replica.SlotWord{Slot: w.Slot, Word: replica.Word{Map: v, Cut: rows.Cut, Groups: w.Groups}})
	}
	return rawReply{from, list}, nil
}

// resolveAll replaces the rows of backfilling slots with what clients see. The part ends before the first row whose
// record is not visible, because it may become so.
func (f Feed) resolveAll(ctx context.Context, lacks *ais.SlotSet, b *ais.Bucket, until feed.Position, part *feed.Part) error {
	if part.Safe != until {
		part.EndAt(part.Safe)
	}
	var open []*feed.Entry
	for i := range part.Entries {
		if e := &part.Entries[i]; lacks.Has(e.Position.Slot()) {
			open = append(open, e)
		}
	}
	var mu sync.Mutex
	undecided := feed.End()
	err := flow.Each(ctx, mendAtOnce, open, func(ctx context.Context, e *feed.Entry) error {
		visible, err := f.resolve(ctx, b, e)
		mu.Lock()
		defer mu.Unlock()
		if !visible {
			undecided = feed.Min(undecided, e.Position.Previous())
		}
		return err
	})
	part.EndAt(undecided)
	return err
}

// resolve fills in an entry as a read of its key would. It reports whether that reflects the entry's record or a later one.
func (f Feed) resolve(ctx context.Context, b *ais.Bucket, e *feed.Entry) (visible bool, err error) {
	t := f.Target
	o, err := t.operate(b, e.Name)
	if err != nil {
		return false, err
	}
	o.brief, o.need = true, needVersion(&e.Version)
	found, err := t.look(ctx, o)
	if err != nil {
		return false, err
	}
	items, err := o.lead.ItemsLike(volume.Item{Bucket: b.ID, Name: e.Name, Version: e.Version})
	if err != nil {
		return false, err
	}
	current, err := o.lead.IndexedCurrent(b.ID, e.Name)
	if err != nil {
		return false, err
	}
	if found != nil {
		for i := range found.rows {
			items = append(items, found.rows[i].item)
		}
		if newest := found.rows[0]; newest.record != nil { // an object that is stored elsewhere
			current = newest.object
		}
	}
	e.SetCurrent(current)
	var version *volume.Item
	for i := range items {
		it := &items[i]
		if it.Kind <= volume.ItemTombstone && it.Version == e.Version && (version == nil || version.Modified.Less(it.Modified)) {
			version = it
		}
	}
	if version == nil {
		return e.Kind == ais.ChangeRemoved, nil // replicas purge tombstones independently
	}
	e.Kind = version.Kind.ChangeKind()
	return !version.Modified.Less(e.Position.Stamp()), nil
}
