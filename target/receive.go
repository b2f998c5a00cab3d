package target

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/replica"
)

// What peers send and ask. Target implements the courier's Receiver.

// mapPatience is how long a question about a newer map than this target has is held.
const mapPatience = 2 * time.Second

// Write applies what the home of a slot, or one that was its home, has stamped.
func (t *Target) Write(from ais.NodeID, w *replica.Write, done func(error)) {
	receipt, mounts, err := t.receive(from, w)
	if err != nil {
		done(err)
		return
	}
	if !w.HandedOn {
		invariant.Mark(t.opt.Logger, invariant.Event{Step: invariant.WriteAccepted, Node: from, Slot: w.Slot, Copies: int(w.Copies), Epoch: w.Epoch, Incarnation: w.Incarnation})
		t.disks.View(w.Slot, int(w.Copies)).SetWatermark(w.Slot, int(w.Copies), w.Stable)
	}
	t.budget.Served()
	began := time.Now()
	end := func(err error) {
		last, first := receipt.Applied(err)
		if !last {
			return
		}
		if first == nil {
			t.budget.Wrote(time.Since(began))
		}
		done(first)
	}
	t.disks.Receiving(w)
	for _, m := range mounts {
		adoptAt(m, w.Records, volume.AdoptOptions{Copies: w.Copies, Overdraw: true}, end)
	}
}

func (t *Target) receive(from ais.NodeID, w *replica.Write) (*slots.Receipt, []*mount, error) {
	if len(w.Records) == 0 || w.Copies == 0 || w.Copies > ais.CopiesMax {
		return nil, nil, ais.Errorf(ais.Invalid, "invalid write: %d records for %d copies", len(w.Records), w.Copies)
	}
	if err := t.beginning(); err != nil {
		return nil, nil, err
	}
	return t.slots.At(w.Slot).Receive(from, w)
}

// Extent stores an extent of a write whose record will follow.
func (t *Target) Extent(ctx context.Context, _ ais.NodeID, x *replica.Extent) error {
	if err := t.beginning(); err != nil {
		return err
	}
	if x.Copies == 0 || x.Copies > ais.CopiesMax {
		return ais.Errorf(ais.Invalid, "extent has invalid copy count %d", x.Copies)
	}
	mounts := t.disks.Writers(x.Slot, int(x.Copies))
	for i, mount := range mounts {
		st, err := mount.Serving()
		if err != nil {
			return err
		}
		var given *bufpool.Shared
		if i == len(mounts)-1 { // a store changes the record in it
			given = x.Given
		}
		if err := storeExtent(ctx, st, x, given); err != nil {
			return err
		}
	}
	return nil
}

// Stable takes from homes how far slots are on their whole groups.
func (t *Target) Stable(from ais.NodeID, l *replica.Stable) {
	for i := range l.Slots {
		x := &l.Slots[i]
		if x.Copies == 0 || x.Copies > ais.CopiesMax {
			continue
		}
		if t.slots.At(x.Slot).AcceptsWatermark(from, x) {
			t.disks.View(x.Slot, int(x.Copies)).SetWatermark(x.Slot, int(x.Copies), x.Stamp)
		}
	}
}

// awaitMap waits until this target goes by a map, and nothing older is under way.
func (t *Target) awaitMap(ctx context.Context, v ais.MapVersion) error {
	ctx, cancel := context.WithTimeout(ctx, mapPatience)
	defer cancel()
	for {
		changed := t.news.next()
		if t.Sealed() >= v {
			return nil
		}
		if !flow.Wait(ctx, changed) {
			return ais.Errorf(ais.Unavailable, "this target has not applied map version %d yet", v)
		}
	}
}

// awaitQuestion is awaitMap for a question about slots as buckets with a count of copies have them.
func (t *Target) awaitQuestion(ctx context.Context, v ais.MapVersion, copies uint8) error {
	if copies == 0 || copies > ais.CopiesMax {
		return ais.Errorf(ais.Invalid, "request has invalid copy count %d", copies)
	}
	return t.awaitMap(ctx, v)
}

// Seal answers once this target goes by a map and has ended what was under way before.
func (t *Target) Seal(ctx context.Context, _ ais.NodeID, q *replica.Seal) (*replica.Sealed, error) {
	err := t.awaitMap(ctx, q.Map)
	if sealed := t.Sealed(); sealed > 0 {
		return &replica.Sealed{Map: sealed}, nil
	}
	return nil, err
}

// word is what this target may say of a slot.
func (t *Target) word(slot ais.Slot, copies int) (replica.Word, *diskset.View) {
	return t.slots.At(slot).Word(copies)
}

// sameWord reports whether two words allow the same: what was read between them may be told.
func sameWord(a, b *replica.Word) bool {
	return a.Map == b.Map && a.Cut == b.Cut && a.Whole == b.Whole && slices.Equal(a.Groups, b.Groups)
}

// Look tells what is held of a name.
func (t *Target) Look(ctx context.Context, from ais.NodeID, q *replica.Look) (*replica.Held, error) {
	if err := t.awaitQuestion(ctx, q.Map, q.Copies); err != nil {
		return nil, err
	}
	if t.opt.OverclaimsTo(from, q.Slot) { // before the claims are read
		return nil, ais.Errorf(ais.Unavailable, "this target may have lost the last writes of slot %d", q.Slot)
	}
	return t.heldHere(q)
}

func (t *Target) heldHere(q *replica.Look) (*replica.Held, error) {
	t.disks.Pin()
	defer t.disks.Unpin()
	for range 3 {
		before, view := t.word(q.Slot, int(q.Copies))
		var answers []*replica.Held
		var lists [][]volume.Item
		for _, st := range view.Readers(int(q.Copies)) {
			held, err := heldIn(st, q)
			if err = cmp.Or(err, complete(st, q.Bucket)); err != nil {
				return nil, err
			}
			answers = append(answers, held)
			lists = append(lists, held.Items)
		}
		after, _ := t.word(q.Slot, int(q.Copies))
		if !sameWord(&before, &after) {
			continue
		}
		after.Stable = before.Stable
		h := &replica.Held{Word: after}
		h.Rest, h.Above = boundsOf(answers)
		for _, it := range newestOf(lists...) {
			if inPage(it, h.Rest) || !it.Upload.IsZero() && (q.Uploads || h.Rest.IsZero()) {
				h.Items = append(h.Items, *it)
			}
		}
		slices.SortFunc(h.Items, func(a, b volume.Item) int { return a.Modified.Compare(b.Modified) })
		return h, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "slot %d is changing", q.Slot)
}

// Scan tells a page of what is held of a slot.
func (t *Target) Scan(ctx context.Context, _ ais.NodeID, q *replica.Scan) (*replica.Scanned, error) {
	if err := t.awaitQuestion(ctx, q.Map, q.Copies); err != nil {
		return nil, err
	}
	t.disks.Pin()
	defer t.disks.Unpin()
	out, err := t.scanPage(q)
	if err == nil && q.Bytes > 0 {
		out.Records, _ = t.give(ctx, q.Slot, out.Items, min(q.Bytes, neighbor.ScanBytes), true) // why one cannot be read Fetch will tell
	}
	return out, err
}

// scanPage answers a scan, without records. The disks are pinned.
func (t *Target) scanPage(q *replica.Scan) (*replica.Scanned, error) {
	before, view := t.word(q.Slot, int(q.Copies))
	limit := max(1, min(q.Limit, replica.ScanMax))
	incomplete := t.incomplete(t.disks.Holders(q.Slot), int(q.Copies))
	out := &replica.Scanned{}
	var all []volume.Item
	var upTo ais.Stamp
	for _, st := range view.Readers(int(q.Copies)) {
		items, more, err := st.Log(q.Slot, q.Copies, q.After, limit)
		if err != nil {
			return nil, err
		}
		all = append(all, items...)
		if more && len(items) > 0 { // of what comes later this mountpath has said nothing
			out.More = true
			if end := items[len(items)-1].Modified; upTo.IsZero() || end.Less(upTo) {
				upTo = end
			}
		}
	}
	slices.SortStableFunc(all, func(a, b volume.Item) int { return a.Modified.Compare(b.Modified) })
	all = slices.CompactFunc(all, func(a, b volume.Item) bool {
		return a.Modified == b.Modified && neighbor.KeyOf(&a) == neighbor.KeyOf(&b)
	})
	if !upTo.IsZero() {
		all = slices.DeleteFunc(all, func(i volume.Item) bool { return upTo.Less(i.Modified) })
	}
	if len(all) > limit {
		all, out.More = all[:limit], true
	}
	out.Items = all
	after, _ := t.word(q.Slot, int(q.Copies))
	if !sameWord(&before, &after) {
		return nil, ais.Errorf(ais.Unavailable, "slot %d is changing", q.Slot)
	}
	after.Stable = before.Stable
	after.Pending = append(after.Pending, before.Pending...) // one that has ended meanwhile may not be listed
	if out.Word = after; incomplete {
		out.Word.Groups, out.Word.Home = nil, false
	}
	return out, nil
}

// Fetch gives records.
func (t *Target) Fetch(ctx context.Context, from ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	t.disks.Pin()
	defer t.disks.Unpin()
	if q.Bytes == 0 && len(q.Items) == 1 {
		if st := t.disks.View(q.Slot, 1).LeadDisk(1).Store(); st != nil {
			if head, _ := st.ReadHead(q.Items[0]); head != nil { // otherwise give tries all local copies
				return &replica.Fetched{Records: [][]replica.Record{{head}}}, nil
			}
		}
	}
	records, err := t.give(ctx, q.Slot, q.Items, q.Bytes, q.References)
	if err != nil {
		t.healForHome(from, q.Slot, err)
		return nil, err
	}
	return &replica.Fetched{Records: records}, nil
}

// give reads the records of the first items, as many as have room: at least one. With an error it gives those before. With
// references set, of what is packed it gives the places.
func (t *Target) give(ctx context.Context, slot ais.Slot, items []volume.Item, most int, references bool) (all [][]replica.Record, err error) {
	size := 0
	mounts := t.disks.Holders(slot)
	for i := range items {
		if i > 0 && size >= most {
			break
		}
		from, records, err := readRecords(ctx, mounts, &items[i], references)
		if err == nil && len(records) == 0 && t.disks.View(slot, 1).Awaited {
			err = ais.Errorf(ais.Unavailable, "the mountpath that held slot %d was lost", slot) // nothing newer took its place
		}
		if err != nil {
			return all, err
		}
		for _, r := range records {
			size += len(r)
		}
		all = append(all, records)
		if k := items[i].Kind; len(records) > 0 && (k == volume.ItemEntry || k == volume.ItemPart) {
			t.backfill.Sent(t.cluster.Load().Version(), volume.CopiedBytes(from, records[0], items[i].Size), t.opt.Now())
		}
	}
	return all, nil
}

// FetchExtent gives an extent.
func (t *Target) FetchExtent(ctx context.Context, from ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	var last error = ais.Errorf(ais.NotFound, "extent %d of write %s is not on this target", q.Sequence, q.Write)
	t.disks.Pin()
	defer t.disks.Unpin()
	for _, m := range t.disks.Holders(q.Slot) {
		st, err := m.Serving()
		if err != nil {
			last = leastFinal(last, err)
			continue
		}
		r, err := st.ReadExtent(ctx, q.Write, q.Sequence, q.References)
		if err == nil {
			return &replica.FetchedExtent{Record: r}, nil
		}
		t.healForHome(from, q.Slot, err)
		last = leastFinal(last, err)
	}
	return nil, last
}

// States tells how slots stand here.
func (t *Target) States(ctx context.Context, from ais.NodeID, q *replica.States) (*replica.Stated, error) {
	if err := t.awaitMap(ctx, q.Map); err != nil {
		return nil, err
	}
	out := &replica.Stated{Lacking: &ais.SlotSet{}}
	classes := t.classes()
	m, life := t.cluster.Load(), t.disks.Arrangement().Epoch
	out.Map = m.Version()
	for slot := range q.Slots.All() {
		state, view, err := t.slots.At(slot).InspectFor(ctx, from, m, mostOf(classes))
		if err != nil {
			return nil, err
		}
		whole := wholeIn(view, state.Rank, classes)
		if read := t.addStates(out, slot); !whole || !read || !t.wholeFor(slot, state.Rank, classes) || t.incomplete(t.disks.Holders(slot), 0) {
			out.Lacking.Add(slot)
		}
	}
	if t.disks.Arrangement().Epoch != life { // a slot may have been judged on one disk and read on its successor
		return nil, ais.Errorf(ais.Unavailable, "a mountpath was lost during the request")
	}
	return out, nil
}

// addStates adds how a slot stands on its in-sync stores, or else on its lead store, for each count of copies of which they
// have anything. It reports whether they could be read.
func (t *Target) addStates(out *replica.Stated, slot ais.Slot) bool {
	t.disks.Pin()
	defer t.disks.Unpin()
	view := t.disks.View(slot, 1)
	for class := 1; class <= ais.CopiesMax; class++ {
		lead := view.LeadDisk(min(class, view.Most)).Store()
		if lead == nil || lead.Err() != nil {
			return false
		}
		stores := []*volume.Store{lead}
		if class <= view.Most && view.InSync.Has(class) {
			stores = view.Readers(class)
		}
		state, err := stateOn(stores, slot, uint8(class))
		if err != nil {
			return false
		}
		if state.Count > 0 {
			out.States = append(out.States, state)
		}
	}
	return true
}

// storeExtent stores an extent of a write whose record will follow. The end of a body, which has no extent, is refused if
// the disk has no room for its priority: the home has not sent the record yet, and can still give the write up.
func storeExtent(ctx context.Context, st *volume.Store, x *replica.Extent, given *bufpool.Shared) (err error) {
	if x.Epoch == replica.EpochOwed {
		ctx = space.Raise(ctx, space.Reclaim)
	}
	switch {
	case x.Drop:
		st.DropWrite(x.Write)
		return nil
	case volume.IsLocations(x.Record):
		err = st.TakeLocations(ctx, x.Write, x.Record)
	case volume.IsReference(x.Record):
		err = st.Take(ctx, [][]byte{x.Record}, volume.TakeOptions{})
	case len(x.Record) > 0:
		err = st.AdoptExtentIn(ctx, x.Write, x.Record, given)
	}
	if err == nil && len(x.Record) > 0 && space.PriorityOf(ctx) >= space.Reclaim { // its record is stamped already
		volume.NewSweep(st).NoteCopy(x.Slot, x.Write)
	}
	if err != nil || !x.Last {
		return err
	}
	if err := st.SyncWrite(ctx, x.Write); err != nil || len(x.Record) > 0 {
		return err
	}
	return st.Space().Refuses(space.PriorityOf(ctx), "a write")
}
