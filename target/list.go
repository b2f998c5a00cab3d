package target

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/listmerge"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// homed is which slots this target is the home of, under one map.
type homed struct {
	m             *cmap.Map
	version       uint64 // of the disks
	interruptions uint64 // of the slots, before they were found ready
	all           ais.SlotSet
	mu            sync.Mutex
	on            map[int]leading      // by count of copies
	lacks         map[int]*ais.SlotSet // by count of copies: those that are not whole here
	said          map[int][]rawReply   // by count of copies: with these words of others they can be listed
}

// leading is which slots are read from each mountpath.
type leading struct {
	version uint64
	slots   map[*volume.Store]*ais.SlotSet
}

// homes gives the slots of which this target answers lists, or an error if it may not answer for one of them.
func (t *Target) homes(version ais.MapVersion) (*homed, error) {
	m := t.cluster.Load()
	if m.Version() != version {
		return nil, ais.Errorf(ais.StaleMap, "the listing uses map version %d, but this target uses %d", version, m.Version())
	}
	disks, interruptions := t.disks.Version(), t.slots.Interruptions()
	if h := t.homedNow.Load(); h != nil && h.m == m && h.version == disks && h.interruptions == interruptions {
		return h, nil
	}
	h := &homed{m: m, version: disks, interruptions: interruptions, lacks: map[int]*ais.SlotSet{}, on: map[int]leading{}, said: map[int][]rawReply{}}
	for _, slot := range t.scope {
		if home, ok := m.Home(slot); !ok || home != t.opt.Self {
			continue
		}
		if !t.slots.At(slot).State().ReadyUnder(m) {
			return nil, ais.Errorf(ais.Unavailable, "slot %d is being taken over", slot)
		}
		h.all.Add(slot)
	}
	t.homedNow.Store(h)
	return h, nil
}

// leads are the slots that are read from each store, for a count of copies. The disks are pinned until they have been read.
func (h *homed) leads(t *Target, copies int) (map[*volume.Store]*ais.SlotSet, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	on := leading{t.disks.Version(), map[*volume.Store]*ais.SlotSet{}}
	known, ok := h.on[copies]
	if ok && known.version == on.version {
		return known.slots, nil
	}
	for slot := range h.all.All() {
		lead, err := t.disks.Lead(slot, copies)
		if err != nil {
			return nil, err
		}
		// A slot that is not in sync is listed from the store to which its keys were brought.
		was, lacks := known.slots[lead], h.lacks[copies]
		if lacks != nil && (was == nil || !was.Has(slot)) && (lacks.Has(slot) || !t.disks.InSync(slot, copies)) {
			return nil, ais.Errorf(ais.StaleMap, "slot %d moved to another mountpath during the listing", slot)
		}
		addTo(on.slots, lead, slot)
	}
	h.on[copies] = on
	return on.slots, nil
}

// lacking are the slots of which the copy here is not whole, for a count of copies.
func (h *homed) lacking(t *Target, copies int) *ais.SlotSet {
	_, _ = h.leads(t, copies) // those of which the result is true; the caller's own call reports an error
	h.mu.Lock()
	defer h.mu.Unlock()
	if l := h.lacks[copies]; l != nil {
		return l
	}
	l := &ais.SlotSet{}
	for slot := range h.all.All() {
		if !t.disks.InSync(slot, copies) {
			l.Add(slot)
		}
	}
	h.lacks[copies] = l
	return l
}

// current is nil if a page that was made by h may be told: no newer map was applied meanwhile.
func (t *Target) current(h *homed) error {
	if m := t.cluster.Load(); m.Version() != h.m.Version() {
		return ais.Errorf(ais.StaleMap, "the cluster map changed from version %d to %d during the listing", h.m.Version(), m.Version())
	}
	return nil
}

// List gives one page of the names of a bucket in the slots that this target is the home of, under one map. It is
// complete, or an error, unless the request accepts a partial one.
func (t *Target) List(ctx context.Context, _ ais.NodeID, q *replica.ListHomed) (*ais.ListPage, error) {
	page, err := t.list(ctx, q.Map, &q.Request)
	if err == nil {
		err = checkCut(t, q.Request.Bucket, q.Request.At)
	}
	if err == nil {
		err = t.opt.Lease()
	}
	return page, err
}

func (t *Target) list(ctx context.Context, version ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	h, err := t.homes(version)
	if err != nil {
		return nil, err
	}
	var elsewhere *foundNames
	bound, inside, partial := listBound{}, "", false
	if r.Versions && r.AfterVersion != nil {
		inside = r.After
	}
	if lacks := h.lacking(t, t.opt.Copies(r.Bucket.ID)); lacks.Count() > 0 {
		if elsewhere, err = t.bringNames(ctx, h, lacks, r.Bucket, &replica.ListRaw{Prefix: r.Prefix, After: behind(r.After, r.Prefix, r.Delimiter), Versions: r.Versions || !r.At.IsZero(), Limit: r.Limit, Tags: r.Tags}, r, inside, &bound); err != nil {
			if partial = r.Partial && ais.IsKind(err, ais.Unavailable); !partial {
				return nil, err
			}
		}
	}
	local := *r
	if elsewhere != nil && elsewhere.names[inside] {
		local.AfterVersion = nil // the stores may lack that version, and the finding has all that the page needs of the key
	}
	page, err := t.page(ctx, h, &local)
	if err != nil {
		return nil, err
	}
	if elsewhere != nil && len(elsewhere.names) > 0 {
		page.Entries = slices.DeleteFunc(page.Entries, func(e ais.ListEntry) bool { return !e.IsPrefix && elsewhere.names[e.Name] })
		page = listmerge.PagesOf(r, []*ais.ListPage{page, &elsewhere.ListPage})
	}
	bound.cut(page, r)
	page.Partial = partial
	return page, t.current(h)
}

// page merges the mountpaths, and reads from each about its share.
func (t *Target) page(ctx context.Context, h *homed, r *ais.ListRequest) (*ais.ListPage, error) {
	t.disks.Pin()
	defer t.disks.Unpin()
	leads, err := h.leads(t, t.opt.Copies(r.Bucket.ID))
	if err != nil {
		return nil, err
	}
	return listmerge.ListLocal(r, slices.Collect(maps.Keys(leads)), func(st *volume.Store, r *ais.ListRequest) (*ais.ListPage, error) {
		if err := ctx.Err(); err != nil {
			return nil, ais.Errorf(ais.Canceled, "list: %w", err)
		}
		if err := complete(st, r.Bucket.ID); err != nil {
			return nil, err
		}
		return st.List(r, leads[st].Has)
	})
}

// behind is the name behind which a list goes on: behind all that lies under a common prefix that ended the page before.
func behind(after, prefix, delimiter string) string {
	rest, under := strings.CutPrefix(after, prefix)
	if i := strings.Index(rest, delimiter); under && delimiter != "" && i >= 0 && i+len(delimiter) == len(rest) {
		return after + "\xff" // no name has this byte
	}
	return after
}

// listBound is the name up to which all sources have spoken.
type listBound struct {
	set  bool
	name string
}

func (b *listBound) lower(name string) {
	if !b.set || name < b.name {
		b.set, b.name = true, name
	}
}

// cut ends a page where a source has said no more.
func (b *listBound) cut(p *ais.ListPage, r *ais.ListRequest) {
	if !b.set {
		return
	}
	n := len(p.Entries)
	for n > 0 && p.Entries[n-1].Name > b.name {
		n--
	}
	if n == len(p.Entries) && p.Truncated && p.Next <= b.name {
		return
	}
	p.Entries, p.Truncated = p.Entries[:n], true
	p.Next, p.NextVersion = b.name, ais.VersionID{} // of which there is nothing to tell
	if n > 0 {
		p.Next, p.NextVersion = p.Entries[n-1].Name, p.Entries[n-1].Version
	}
	if p.NextVersion.IsNull() && listmerge.ByPosition(r) {
		p.NextVersion = listmerge.EndOfKey()
	}
}

// foundNames is the part of a page that comes from findings. It replaces what the stores list of these names.
type foundNames struct {
	ais.ListPage
	names map[string]bool // also those without an entry
}

// bringNames finds out which names others hold in slots that are not whole here, and looks at each. What stays
// elsewhere, large objects, it gives as a page.
func (t *Target) bringNames(ctx context.Context, h *homed, lacks *ais.SlotSet, b *ais.Bucket, q *replica.ListRaw, r *ais.ListRequest, inside string, bound *listBound) (*foundNames, error) {
	q.Map, q.Slots, q.Bucket, q.Limit = h.m.Version(), lacks, b.ID, max(q.Limit, 1)
	names, err := t.rawNames(ctx, h, lacks, q, bound)
	if err != nil {
		return nil, err
	}
	if inside != "" && lacks.Has(t.slotOf(b.ID, inside)) {
		names = append(names, inside) // the page goes on within it
	}
	out := &foundNames{names: map[string]bool{}}
	var mu sync.Mutex
	lookAt := func(ctx context.Context, name string) error {
		o, err := t.operate(b, name)
		if err != nil {
			return err
		}
		o.brief, o.need = true, needListed(r, name)
		found, err := t.look(ctx, o)
		if err != nil || found == nil || r == nil {
			return err
		}
		var entries []ais.ListEntry
		if r.Tags == nil {
			entries = found.at(r.At).entries(r)
		} else if entries, err = found.tagged(ctx, r); err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		out.names[name] = true
		out.Entries = append(out.Entries, entries...)
		return nil
	}
	atOnce := max(len(names), 1)
	if r != nil && r.Versions { // a few names may fill the page
		atOnce = mendAtOnce
	}
	slices.Sort(names)
	for some := range slices.Chunk(slices.Compact(names), atOnce) {
		if err := flow.Each(ctx, mendAtOnce, some, lookAt); err != nil {
			return nil, err
		}
		if r != nil && countVersions(out.Entries) > r.Limit {
			break // the page ends among these
		}
	}
	slices.SortStableFunc(out.Entries, func(a, b ais.ListEntry) int { return strings.Compare(a.Name, b.Name) })
	out.Entries = slices.CompactFunc(out.Entries, func(a, b ais.ListEntry) bool { return a.IsPrefix && b.IsPrefix && a.Name == b.Name })
	return out, nil
}

// countVersions counts the entries that are not common prefixes, which may be repeated.
func countVersions(entries []ais.ListEntry) (count int) {
	for i := range entries {
		if !entries[i].IsPrefix {
			count++
		}
	}
	return count
}

// rawReply is what another target has told of names.
type rawReply struct {
	from ais.NodeID
	list *replica.RawList
}

// sameWords reports whether the same targets have said the same of what they may speak for.
func sameWords(a, b []rawReply) bool {
	return slices.EqualFunc(a, b, func(a, b rawReply) bool {
		if a.list == nil || b.list == nil {
			return a.list == b.list
		}
		return a.from == b.from && *a.list.Whole == *b.list.Whole && slices.EqualFunc(a.list.Words, b.list.Words, func(x, y replica.SlotWord) bool {
			return x.Slot == y.Slot && x.Word.Cut == y.Word.Cut && slices.Equal(x.Word.Groups, y.Word.Groups)
		})
	})
}

// listable is nil if every group of every slot that is not whole here has had a witness. What was found once holds as
// long as the others say the same.
func (t *Target) listable(h *homed, lacks *ais.SlotSet, bucket ais.BucketID, prefix string, replies []rawReply, last error) error {
	copies := t.opt.Copies(bucket)
	h.mu.Lock()
	said := h.said[copies]
	h.mu.Unlock()
	if said != nil && sameWords(said, replies) {
		return nil
	}
	forAllKeys := true
	for slot := range lacks.All() {
		st := t.slots.At(slot).Tenure(copies).Standing()
		view := t.disks.View(slot, copies)
		ownWords := neighbor.OwnWords
		affects := func(d diskset.Doubter) bool { return d.Under(slot, bucket, prefix) }
		if view.Doubted.Has(copies) && !slices.ContainsFunc(view.Doubters(), affects) {
			ownWords = neighbor.UndoubtedWords
			forAllKeys = false
		}
		inquiry := replica.NewInquiry(st)
		inquiry.Answer(t.opt.Self, ownWords(view, st, t.opt.Self))
		for _, r := range replies {
			if r.list == nil || inquiry.Final() {
				continue
			}
			if r.list.Whole.Has(slot) {
				words := make([]bool, len(st.Chain))
				for i := range words {
					words[i] = true
				}
				inquiry.Answer(r.from, words)
				continue
			}
			if i, ok := slices.BinarySearchFunc(r.list.Words, slot, func(w replica.SlotWord, slot ais.Slot) int { return int(w.Slot) - int(slot) }); ok &&
				r.list.Words[i].Word.Cut == st.Map.Cut() {
				inquiry.Answer(r.from, r.list.Words[i].Word.Groups)
			} else if !ok {
				inquiry.Answer(r.from, nil) // no witness, but its keys are in the list
			}
		}
		if !t.serves(inquiry, copies) {
			if last == nil {
				return neighbor.NoWitness(t.disks, t.opt.Self, slot)
			}
			return ais.Errorf(ais.Unavailable, "slot %d cannot be listed: %w", slot, last)
		}
	}
	if !forAllKeys {
		return nil
	}
	kept := make([]rawReply, len(replies)) // of the words alone
	for i, r := range replies {
		if kept[i].from = r.from; r.list != nil {
			kept[i].list = &replica.RawList{Map: r.list.Map, Whole: r.list.Whole, Words: r.list.Words}
		}
	}
	h.mu.Lock()
	h.said[copies] = kept
	h.mu.Unlock()
	return nil
}

// rawNames are the names that others hold in slots, up to a bound. It is conclusive, or an error: every group of
// every slot has had a witness.
func (t *Target) rawNames(ctx context.Context, h *homed, lacks *ais.SlotSet, q *replica.ListRaw, bound *listBound) ([]string, error) {
	var peers []ais.NodeID
	for _, n := range h.m.Targets() {
		if n.ID != t.opt.Self {
			peers = append(peers, n.ID)
		}
	}
	replies := make([]rawReply, len(peers))
	var last error
	var mu sync.Mutex
	flow.All(flow.Unlimited, peers, func(i int, id ais.NodeID) {
		call, cancel := context.WithTimeout(ctx, lookPatience)
		defer cancel()
		list, err := t.opt.Peers.ListRaw(call, id, q)
		mu.Lock()
		defer mu.Unlock()
		switch {
		case err != nil:
			last = err
		case list.Map != h.m.Version():
			last = ais.Errorf(ais.StaleMap, "node %s uses map version %d", id, list.Map)
		default:
			replies[i] = rawReply{id, list}
		}
	})
	if err := t.listable(h, lacks, q.Bucket, q.Prefix, replies, last); err != nil {
		return nil, err
	}
	// Keys that only this target has were never acknowledged, or were deleted since its snapshot. Those that match only here may
	// have been retagged.
	own, err := t.ListRaw(ctx, t.opt.Self, q)
	if err != nil {
		return nil, err
	}
	replies = append(replies, rawReply{t.opt.Self, own})
	var names []string
	for _, r := range replies {
		if r.list == nil {
			continue
		}
		if r.list.More {
			bound.lower(r.list.Next)
		}
		for i := range r.list.Entries {
			names = append(names, r.list.Entries[i].Item.Name)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	if bound.set {
		names = slices.DeleteFunc(names, func(name string) bool { return name > bound.name })
	}
	return names, nil
}

// spoken is what the copies here may speak for, of slots that were asked for under one map. It is found out once:
// each page of a list asks for it.
type spoken struct {
	m       *cmap.Map
	version uint64          // of the disks
	stores  []*volume.Store // in service
	copies  int

	mu    sync.Mutex
	known ais.SlotSet
	whole ais.SlotSet // witnesses of every group
	words map[ais.Slot]replica.Word
}

func (t *Target) speaksFor(m *cmap.Map, copies int) *spoken {
	version, stores := t.disks.Version(), t.disks.Stores()
	if k := t.spokenNow.Load(); k != nil && k.m == m && k.version == version && k.copies == copies && slices.Equal(k.stores, stores) {
		return k
	}
	k := &spoken{m: m, version: version, stores: stores, copies: copies, words: map[ais.Slot]replica.Word{}}
	t.spokenNow.Store(k)
	return k
}

// reads reports whether the words of a slot may rest on a mountpath. They may be older than the slot's view.
func (k *spoken) reads(t *Target, slot ais.Slot, on *volume.Store) bool {
	return t.disks.Version() != k.version || slices.Contains(t.disks.View(slot, k.copies).Readers(k.copies), on)
}

// of adds those of some slots of which the copy is a witness of every group to whole, and gives the words of those of
// which it is a witness of some, by slot.
func (k *spoken) of(t *Target, slots, whole *ais.SlotSet) (words []replica.SlotWord) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for slot := range slots.All() {
		if !k.known.Has(slot) {
			k.known.Add(slot)
			w, _ := t.word(slot, k.copies)
			switch {
			case !slices.Contains(w.Groups, false):
				k.whole.Add(slot)
			case slices.Contains(w.Groups, true):
				w.Pending = nil
				k.words[slot] = w
			}
		}
		if k.whole.Has(slot) {
			whole.Add(slot)
		} else if w, ok := k.words[slot]; ok {
			if words == nil {
				words = make([]replica.SlotWord, 0, min(len(k.words), slots.Count()))
			}
			words = append(words, replica.SlotWord{Slot: slot, Word: w})
		}
	}
	return words
}

// ListRaw tells the names that are held of a bucket in some slots. Outdated records are listed only to this target itself: its
// page is read from a store that may have them, so it must look at their keys first.
func (t *Target) ListRaw(ctx context.Context, from ais.NodeID, q *replica.ListRaw) (*replica.RawList, error) {
	if err := t.awaitMap(ctx, q.Map); err != nil {
		return nil, err
	}
	m := t.cluster.Load()
	out := &replica.RawList{Map: m.Version(), Whole: &ais.SlotSet{}}
	t.disks.Pin()
	defer t.disks.Unpin()
	spoken := t.speaksFor(m, t.opt.Copies(q.Bucket))
	out.Words = spoken.of(t, q.Slots, out.Whole)
	own := from == t.opt.Self
	bound := listBound{}
	for _, st := range spoken.stores {
		if err := complete(st, q.Bucket); err != nil {
			return nil, err
		}
		keep := func(slot ais.Slot) bool { return q.Slots.Has(slot) && (own || spoken.reads(t, slot, st)) }
		entries, next, more, err := st.ListRaw(volume.RawListRequest{Bucket: q.Bucket, Prefix: q.Prefix, After: q.After, Versions: q.Versions,
			Uploads: q.Uploads, OneRow: true, Limit: q.Limit, Keep: keep, Tags: q.Tags})
		if err != nil {
			return nil, err
		}
		if more {
			bound.lower(next)
		}
		for i := range entries {
			e := &entries[i]
			out.Entries = append(out.Entries, replica.RawEntry{Item: e.Item, Entry: e.Entry, Upload: e.Upload})
		}
	}
	if bound.set {
		out.More, out.Next = true, bound.name
		out.Entries = slices.DeleteFunc(out.Entries, func(e replica.RawEntry) bool { return e.Item.Name > bound.name })
	}
	slices.SortStableFunc(out.Entries, func(a, b replica.RawEntry) int { return strings.Compare(a.Item.Name, b.Item.Name) })
	if t.cluster.Load() != m {
		return nil, ais.Errorf(ais.Unavailable, "the cluster map changed during the listing")
	}
	if !slices.Equal(spoken.stores, t.disks.Stores()) {
		return nil, ais.Errorf(ais.Unavailable, "a mountpath was opened or closed during the listing")
	}
	return out, nil
}

// entries are what a list shows of a finding.
func (f *finding) entries(r *ais.ListRequest) (list []ais.ListEntry) {
	if !strings.HasPrefix(f.o.name, r.Prefix) || f.o.name < r.After {
		return nil
	}
	if r.Delimiter != "" {
		if i := strings.Index(f.o.name[len(r.Prefix):], r.Delimiter); i >= 0 {
			prefix := f.o.name[:len(r.Prefix)+i+len(r.Delimiter)]
			if prefix <= r.After {
				return nil
			}
			for i := range f.rows {
				if r.Versions || i == 0 && f.rows[0].item.Kind == volume.ItemEntry {
					return []ais.ListEntry{{Name: prefix, IsPrefix: true}}
				}
			}
			return nil
		}
	}
	for i := f.firstUnlisted(r); i < len(f.rows); i++ {
		row := &f.rows[i]
		if !r.Versions && (i > 0 || row.item.Kind != volume.ItemEntry) {
			continue
		}
		o := row.object
		list = append(list, ais.ListEntry{Name: f.o.name, Version: row.item.Version, Latest: i == 0, DeleteMarker: row.item.Kind == volume.ItemMarker,
			Size: o.Size, ModifiedUnix: o.ModifiedUnix, ETag: o.Attributes.ETag, StorageClass: o.Attributes.StorageClass, Owner: o.Attributes.Owner,
			Checksum: o.Attributes.Checksum.Algorithm, Composite: o.Attributes.Checksum.Composite})
	}
	return list
}

// firstUnlisted returns the row at which a listing goes on. As in a store, a null version that is gone counts as the oldest.
func (f *finding) firstUnlisted(r *ais.ListRequest) int {
	if f.o.name > r.After {
		return 0
	}
	if !r.Versions || r.AfterVersion == nil {
		return len(f.rows)
	}
	if r.AfterVersion.IsNull() {
		null := slices.IndexFunc(f.rows, func(row foundRow) bool { return row.item.Version.IsNull() })
		if null < 0 {
			return len(f.rows)
		}
		return null + 1
	}
	older := slices.IndexFunc(f.rows, func(row foundRow) bool { return row.item.Created.Less(ais.Stamp(*r.AfterVersion)) })
	if older < 0 {
		return len(f.rows)
	}
	return older
}

// ListUploads gives one page of the open uploads of a bucket, as List does of objects.
func (t *Target) ListUploads(ctx context.Context, _ ais.NodeID, q *replica.ListHomed) (*ais.UploadPage, error) {
	if q.Uploads == nil {
		return nil, ais.Errorf(ais.Invalid, "the request to list uploads has no parameters")
	}
	page, err := t.listUploads(ctx, q.Map, q.Uploads)
	if err == nil {
		err = t.opt.Lease()
	}
	return page, err
}

func (t *Target) listUploads(ctx context.Context, version ais.MapVersion, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	h, err := t.homes(version)
	if err != nil {
		return nil, err
	}
	bound := listBound{}
	if lacks := h.lacking(t, t.opt.Copies(r.Bucket.ID)); lacks.Count() > 0 {
		if _, err := t.bringNames(ctx, h, lacks, r.Bucket, &replica.ListRaw{Prefix: r.Prefix, After: behind(r.AfterName, r.Prefix, r.Delimiter), Uploads: true, Limit: r.Limit}, nil, r.AfterName, &bound); err != nil {
			return nil, err
		}
	}
	t.disks.Pin()
	defer t.disks.Unpin()
	leads, err := h.leads(t, t.opt.Copies(r.Bucket.ID))
	if err != nil {
		return nil, err
	}
	page, err := listmerge.UploadsLocal(r, slices.Collect(maps.Keys(leads)), func(st *volume.Store, r *ais.UploadListRequest) (*ais.UploadPage, error) {
		return st.Uploads(r, leads[st].Has)
	})
	if err != nil {
		return nil, err
	}
	if bound.set && (!page.Truncated || page.NextName > bound.name) {
		page.Uploads = slices.DeleteFunc(page.Uploads, func(u ais.Upload) bool { return u.Name > bound.name })
		page.Prefixes = slices.DeleteFunc(page.Prefixes, func(p string) bool { return p > bound.name })
		page.Truncated, page.NextName, page.NextUpload = true, bound.name, ais.WriteID{}
	}
	return page, t.current(h)
}
