package target

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
)

// lookPatience is how long one copy is waited for in a look, before another is asked.
const lookPatience = 2 * time.Second

// bringPatience bounds how long a look brings what it has found: the takeover of the slot waits for it. A look that
// has gained something by then starts again, so that the parts of a large upload can take longer.
const bringPatience = 30 * time.Second

// adoptMost is the size up to which a look brings an object here. Of a larger one the bytes come from where they
// are, until the fill has brought it.
const adoptMost = 1 << 20

// finding is what a look has found of a name beside what the lead store holds: large objects elsewhere.
type finding struct {
	t *Target
	o *operation
	// rows are the entries and markers of the name, newest first; records of those that lie elsewhere. Of a name with
	// many versions they are the newest, and those that the operation needs; the lead store may be wrong about the others.
	rows []foundRow
}

// foundRow is one version. A bare operation may use only its item, because its remote rows have nothing else.
type foundRow struct {
	item   volume.Item
	from   ais.NodeID     // of the record
	record replica.Record // nil: the lead store has it
	object *ais.Object    // without a record, only what the index has
}

// look asks, for the home whose copy is not whole, all whose word is needed what they hold of a name, and
// brings it here. No finding, and no error: the lead store knows all there is.
//
// Where a whole copy answers, that alone is the truth, with what this home has stamped or brought here since it
// serves: what else is left on copies that were away was never acknowledged. Where none is whole, whatever may
// not be on every copy is written anew by this home before anybody hears of it.
func (t *Target) look(ctx context.Context, o *operation) (*finding, error) {
	if err := complete(o.lead, o.bucket.ID); err != nil {
		return nil, err
	}
	tn, st, since, err := o.s.BeginLook(o.key(), o.lead, o.copies)
	if tn == nil {
		return nil, err
	}
	if o.newest = o.newest && !t.newest(o.bucket).Paired(); o.newest { // else Created says nothing about maps and homes
		if own, err := t.newestHere(o, since); own || err != nil {
			return nil, err
		}
	}
	top, err := o.knownTop()
	if err != nil {
		return nil, err
	}
	if top.newest != nil && o.need == (need{}) {
		return &finding{t: t, o: o, rows: []foundRow{*top.newest}}, nil
	}
	if o.tx == nil {
		// One look of a name at a time, and none beside a write of it: what a look has brought here counts for others
		// only once it is on every copy.
		tx, err := o.lead.Begin(ctx, o.bucket.ID, o.name)
		if err != nil {
			return nil, err
		}
		defer tx.End()
		defer func() { o.tx = nil }()
		o.tx = tx
		return t.look(ctx, o)
	}
	if o.tx.BesideParts() { // waiting here could hold up the takeover that they wait for
		return nil, ais.Errorf(ais.StaleMap, "parts of %q are still being replicated", o.name)
	}

	mounts := t.disks.Replicas(o.s.ID(), o.copies)
	l := looking{t: t, o: o, tn: tn, st: st, view: t.disks.View(o.s.ID(), o.copies), mounts: mounts, since: since}
	l.question = replica.Look{Map: st.Map.Version(), Slot: o.s.ID(), Copies: uint8(o.copies), Bucket: o.bucket.ID, Name: o.name}
	found, here, err := l.run(ctx, top)
	switch {
	case errors.Is(err, errLookAgain):
		return t.look(ctx, o)
	case errors.Is(err, errCurrentHere):
		return nil, nil
	case err != nil:
		return nil, err
	}
	if err := o.s.EndLook(tn, o.key(), o.lead, here); err != nil {
		return nil, err
	}
	return found, nil
}

// Ends of a look that are no failures.
var (
	errLookAgain   = errors.New("the look has changed the key, and must be repeated")
	errCurrentHere = errors.New("no witness has answered, but the current version is here")
)

// run looks page by page if it can, and otherwise at the whole name.
func (l looking) run(ctx context.Context, top knownTop) (*finding, slots.Looked, error) {
	if !l.o.need.all {
		found, here, err := (&pagedLook{base: l, rows: map[ais.VersionID]remoteItem{}}).run(ctx, top)
		if !errors.Is(err, errWholeName) {
			return found, here, err
		}
	}
	if err := l.gather(ctx); err != nil {
		return nil, slots.Looked{}, err
	}
	return l.takeAll(ctx)
}

// gather puts the question to the lead store and to the witnesses.
func (l *looking) gather(ctx context.Context) (err error) {
	if l.own, err = heldIn(l.o.lead, &l.question); err != nil {
		return err
	}
	err = l.ask(ctx)
	l.t.lookups.note(err)
	if errors.Is(err, errCurrentHere) {
		return err
	}
	if err != nil && l.o.newest && l.question.From.IsZero() && l.view != nil && l.currentHere(ctx) {
		return errCurrentHere
	}
	return err
}

// takeAll ends a look whose answers have all of the name.
func (l *looking) takeAll(ctx context.Context) (found *finding, here slots.Looked, err error) {
	if err := l.resolve(ctx, l.merge()); err != nil {
		return nil, here, err
	}
	if len(l.remote) == 0 {
		return nil, slots.Looked{All: !l.partial}, nil
	}
	own, err := heldIn(l.o.lead, &replica.Look{Bucket: l.o.bucket.ID, Name: l.o.name})
	if err != nil {
		return nil, here, err
	}
	rows := map[ais.VersionID]remoteItem{}
	for _, it := range own.Items {
		if isVersion(&it) {
			rows[it.Version] = remoteItem{item: it}
		}
	}
	for _, r := range l.remote {
		rows[r.item.Version] = r
	}
	found, err = l.found(ctx, rows)
	return found, here, err
}

// isVersion reports whether an item is an entry or a delete marker.
func isVersion(it *volume.Item) bool {
	return it.Kind == volume.ItemEntry || it.Kind == volume.ItemMarker
}

// resolve is bring, counted as a repair of the slot and limited in time.
func (l *looking) resolve(ctx context.Context, m merged) error {
	t, o := l.t, l.o
	if err := o.s.BeginRepair(); err != nil {
		return err
	}
	brings, cancel := context.WithTimeout(ctx, bringPatience)
	again := false
	err := l.whileSourcesAreUp(brings, func(ctx context.Context) (err error) {
		again, err = l.bring(ctx, m)
		return err
	})
	if err != nil && brings.Err() != nil && ctx.Err() == nil {
		if now, e := heldIn(o.lead, &l.question); e == nil && len(now.Items) > len(l.own.Items) {
			again, err = true, nil
		}
	}
	cancel()
	o.s.EndRepair()
	t.slots.Watermarks.Moved(o.s.ID(), o.copies)
	if ais.IsKind(err, ais.NotFound) { // of an extent or a set, so the object exists
		return ais.Errorf(ais.Unavailable, "cannot fetch %q from another replica: %w", o.name, err)
	}
	if err == nil && again {
		return errLookAgain
	}
	return err
}

// newestHere reports whether this home has stamped the current version of a name, or its delete, since it serves: whatever
// others know of it is older.
func (t *Target) newestHere(o *operation, since ais.Stamp) (bool, error) {
	current, _, err := o.lead.IndexedVersion(o.bucket.ID, o.name, nil)
	if err != nil {
		return false, err
	}
	newest := current.Created
	// Without the latch, a tombstone may be one that writeAnew has not yet replicated.
	if o.tx != nil && o.bucket.Versioning == ais.VersioningOff {
		null, err := o.lead.ItemsLike(volume.Item{Bucket: o.bucket.ID, Name: o.name})
		if err != nil {
			return false, err
		}
		if len(null) > 0 && null[0].Kind == volume.ItemTombstone && newest.Less(null[0].Modified) {
			newest = null[0].Modified
		}
	}
	return newest.Epoch() == t.clock.Epoch() && since.Less(newest), nil
}

// ownItem is the newest record that the copies here hold under the key of an item, or nil.
func ownItem(mounts []*mount, it *volume.Item) (*volume.Item, error) {
	var lists [][]volume.Item
	for _, m := range mounts {
		st, err := m.Serving()
		if err != nil {
			return nil, err
		}
		items, err := st.ItemsLike(*it)
		if err != nil {
			return nil, err
		}
		lists = append(lists, items)
	}
	return newestOf(lists...)[neighbor.KeyOf(it)], nil
}

// looking is one question of a look, with its answers.
type looking struct {
	t      *Target
	o      *operation
	tn     *tenure
	st     *replica.Standing
	view   *diskset.View
	mounts []*mount
	since  ais.Stamp // what this target has stamped later, it has stamped as the home

	question replica.Look
	own      *replica.Held // the answer of the lead store, without a word
	answers  []lookAnswer
	whole    int // index of the answer of a whole copy; -1: none
	remote   []remoteItem
	partial  bool // parts of uploads were left where they are
}

type lookAnswer struct {
	from ais.NodeID
	held *replica.Held
}

type remoteItem struct {
	item volume.Item
	from ais.NodeID
}

// ask asks copies until every group of the chain has had a witness. The other disks of this target come first.
func (l *looking) ask(ctx context.Context) error {
	self, question := l.t.opt.Self, &l.question
	l.whole = -1
	if slices.ContainsFunc(l.view.Readers(l.o.copies), func(st *volume.Store) bool { return st != l.o.lead }) {
		held, err := l.t.heldHere(question)
		if err == nil && !slices.Equal(held.Word.Groups, neighbor.OwnWords(l.view, l.st, self)) {
			err = ais.Errorf(ais.Unavailable, "slot %d is changing", l.o.s.ID())
		}
		if err != nil {
			l.view = nil
			return err
		}
		l.answers = append(l.answers, lookAnswer{self, held})
	}
	q, asked := neighbor.NewInquiry(l.view, l.st, self), map[ais.NodeID]bool{}
	var last error
	waived := false
	for {
		next := q.Next(asked)
		switch {
		case next != 0:
		case l.t.serves(q.Inquiry, l.o.copies) && (l.whole >= 0 || !l.view.Outdated.Has(l.o.copies)): // only a whole copy can tell which outdated records are dead
			if waived && !q.Witnessed() {
				return l.checkDoubts()
			}
			return nil
		case l.view.Doubted.Has(l.o.copies) && !waived:
			waived = true
			q.Answer(self, neighbor.UndoubtedWords(l.view, l.st, self))
			continue
		case last == nil:
			return neighbor.NoWitness(l.t.disks, l.t.opt.Self, l.o.s.ID())
		default:
			return ais.Errorf(ais.Unavailable, "slot %d: some required replicas are unreachable: %w", l.o.s.ID(), last)
		}
		asked[next] = true
		call, cancel := context.WithTimeout(ctx, lookPatience)
		held, err := l.t.opt.Peers.Look(call, next, question)
		cancel()
		if err == nil && (held.Word.Map != l.st.Map.Version() || held.Word.Cut != l.st.Map.Cut()) {
			return ais.Errorf(ais.Unavailable, "node %s uses map version %d", next, held.Word.Map)
		}
		if err != nil {
			last = err
			continue
		}
		q.Answer(next, held.Word.Groups)
		l.answers = append(l.answers, lookAnswer{next, held})
		if held.Word.Whole && l.whole < 0 {
			l.whole = len(l.answers) - 1
		}
	}
}

// ownTenure reports whether this target has stamped an item, or brought it here, since it is the home.
func (l *looking) ownTenure(it *volume.Item) bool {
	return it.Modified.Epoch() == l.t.clock.Epoch() && l.since.Less(it.Modified)
}

// committedHere reports whether the lead store knows that one of its items is on the whole replica set.
func (l *looking) committedHere(it *volume.Item) bool {
	current := int(it.Copies) == l.o.copies && !l.view.Outdated.Has(l.o.copies)
	return current && !l.o.lead.Stable(l.o.s.ID(), it.Copies).Less(it.Modified)
}

// merged is what the answers to a question say together.
type merged struct {
	best   map[itemKey]remoteItem // from is 0 if the lead store has the item
	stable map[itemKey]bool       // the copy where the item was found knows it to be on the whole group
	stale  []volume.Item          // of the lead store, and never acknowledged
	alone  bool                   // the answers have only a part of the name, so each stale item is dropped by itself
}

func (l *looking) merge() merged {
	best := map[itemKey]remoteItem{}
	stable := map[itemKey]bool{}
	consider := func(from ais.NodeID, it *volume.Item, sure bool) {
		k := neighbor.KeyOf(it)
		old, ok := best[k]
		switch {
		case !ok || old.item.Modified.Less(it.Modified):
			best[k], stable[k] = remoteItem{*it, from}, sure
		case old.item.Modified == it.Modified:
			stable[k] = stable[k] || sure
			if from == 0 {
				best[k] = remoteItem{*it, from}
			}
		}
	}
	var stale []volume.Item
	truth := map[itemKey]ais.Stamp{}
	if l.whole >= 0 {
		for _, it := range l.answers[l.whole].held.Items {
			truth[neighbor.KeyOf(&it)] = it.Modified
		}
	}
	for _, it := range newestOf(l.own.Items) {
		if l.whole >= 0 && !l.ownTenure(it) && truth[neighbor.KeyOf(it)].Less(it.Modified) {
			stale = append(stale, *it)
			continue
		}
		consider(0, it, l.ownTenure(it) || l.committedHere(it))
	}
	for i, a := range l.answers {
		if l.whole >= 0 && i != l.whole {
			continue
		}
		for j := range a.held.Items {
			it := &a.held.Items[j]
			consider(a.from, it, int(it.Copies) == l.o.copies && !a.held.Word.Stable.Less(it.Modified))
		}
	}
	return merged{best: best, stable: stable, stale: stale}
}

// bring brings here what is newest, and puts on the whole group what may not be. If it had to take away what was
// here it says so: then all is looked at again.
func (l *looking) bring(ctx context.Context, m merged) (again bool, err error) {
	if len(m.stale) > 0 && m.alone {
		return true, l.dropVersions(ctx, m.stale)
	}
	if len(m.stale) > 0 {
		return true, l.dropStale(ctx, m.stale)
	}
	if err := l.bringTombstones(ctx, m); err != nil {
		return false, err
	}
	best, stable := m.best, m.stable
	leave := l.o.brief || l.o.newest && len(best) == 1 && l.t.backfill.Copying() && l.t.reads.note(l.o.name)
	for _, k := range slices.SortedFunc(maps.Keys(best), func(a, b itemKey) int { return uncommitted.Compare(best[a].item, best[b].item) }) {
		b, sure := best[k], stable[k]
		if sure && b.item.Kind == volume.ItemTombstone {
			continue
		}
		if !sure {
			l.o.s.ForgetLook(l.o.key())
		}
		if b.from != 0 && l.o.brief && b.item.Kind == volume.ItemPart {
			l.partial = true
			continue
		}
		if b.from != 0 && (!sure || b.item.Size <= adoptMost && !leave || b.item.Kind != volume.ItemEntry) {
			need := space.Reclaim
			if sure && b.item.Kind == volume.ItemEntry {
				need = space.Client
			}
			switch _, err := l.t.neighbors.Pull(space.Raise(ctx, need), b.from, l.o.s.ID(), []volume.Item{b.item}, l.mounts, false); {
			case ais.IsKind(err, ais.Exhausted) && need == space.Client:
				l.remote = append(l.remote, b) // it is read where it lies
			case ais.IsKind(err, ais.Exhausted):
				return false, errNoSpaceToFetch(l.o.name, err)
			case err != nil:
				return false, err
			}
		} else if b.from != 0 {
			l.remote = append(l.remote, b)
		}
		if sure {
			continue
		}
		it := b.item
		if l.whole >= 0 {
			if err := l.t.spread(ctx, l.o.s.ID(), l.tn, l.mounts, &it); err != nil {
				return false, err
			}
			continue
		}
		if err := l.t.writeAnew(ctx, l.o.s, l.tn, l.mounts, &it, true); err != nil {
			return false, err
		}
	}
	return false, nil
}

// bringTombstones brings the committed tombstones together: a purge leaves long runs of them.
func (l *looking) bringTombstones(ctx context.Context, m merged) error {
	lists := map[ais.NodeID][]volume.Item{}
	for k, b := range m.best {
		if b.from != 0 && m.stable[k] && b.item.Kind == volume.ItemTombstone {
			lists[b.from] = append(lists[b.from], b.item)
		}
	}
	for _, from := range slices.Sorted(maps.Keys(lists)) {
		slices.SortFunc(lists[from], uncommitted.Compare)
		_, err := l.t.neighbors.Pull(space.Raise(ctx, space.Reclaim), from, l.o.s.ID(), lists[from], l.mounts, false)
		if ais.IsKind(err, ais.Exhausted) {
			return errNoSpaceToFetch(l.o.name, err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func errNoSpaceToFetch(name string, cause error) error {
	return ais.Errorf(ais.Unavailable, "no space to fetch %q from another replica: %w", name, cause)
}

// dropStale takes out of the copies here what was never acknowledged: a whole copy does not have it.
func (l *looking) dropStale(ctx context.Context, stale []volume.Item) error {
	a := l.answers[l.whole]
	var upTo ais.Stamp
	for i := range stale {
		if upTo.Less(stale[i].Modified) {
			upTo = stale[i].Modified
		}
	}
	return l.t.neighbors.Replace(ctx, a.from, l.o.s.ID(), l.t.disks.Writers(l.o.s.ID(), l.o.copies), a.held.Items, func(st *volume.Store, records [][]byte) error {
		if err := l.o.s.AssertMayDrop(upTo, l.st.Map); err != nil {
			return err
		}
		if err := l.t.disks.WithholdDenied(ctx, st, l.o.s.ID(), l.o.copies, stale...); err != nil {
			return err
		}
		if st == l.o.lead { // whose latch this look has
			return l.o.tx.DropName(upTo, records)
		}
		return st.DropName(ctx, l.o.bucket.ID, l.o.name, upTo, records)
	})
}

// writeAnew stamps an item anew, as the home, and brings it to the whole group: it may lie on some copies only, and
// its old stamp lies behind what others know to be everywhere. It is ordered among the writes of the name by the
// name's latch, which the caller may have: else the new stamp could outdo a write that was acknowledged meanwhile.
func (t *Target) writeAnew(ctx context.Context, s *slots.Slot, tn *tenure, mounts []*mount, it *volume.Item, latched bool) error {
	return t.writeAnewFrom(ctx, s, tn, mounts, it, latched, func() (*volume.Store, []replica.Record, error) {
		return readRecords(ctx, mounts, it, false)
	})
}

// writeAnewFrom is writeAnew for the records that read returns, with the store that has their payload.
func (t *Target) writeAnewFrom(ctx context.Context, s *slots.Slot, tn *tenure, mounts []*mount, it *volume.Item, latched bool,
	read func() (*volume.Store, []replica.Record, error)) error {
	if !latched {
		lead, err := t.disks.Lead(s.ID(), tn.Copies())
		if err != nil {
			return err
		}
		tx, err := lead.Begin(ctx, it.Bucket, it.Name)
		if err != nil {
			return err
		}
		defer tx.End()
	}
	if err := s.CheckNoWrite(slots.Key{Bucket: it.Bucket, Name: it.Name}); err != nil {
		return err
	}
	// A record of another era may lie on a mountpath that its successor was not written to.
	if newest, err := ownItem(mounts, it); err != nil || newest != nil && it.Modified.Less(newest.Modified) {
		return err
	}
	if err := s.BeginRepair(); err != nil {
		return err
	}
	defer t.slots.Watermarks.Moved(s.ID(), tn.Copies())
	defer s.EndRepair()
	defer t.slots.Flights.End(t.slots.Flights.Begin(it.Bucket, t.clock))
	var records []replica.Record
	err := t.withRepair(ctx, s.ID(), mounts, func() (err error) {
		records, err = t.storeRestamped(ctx, read)
		return err
	})
	if err != nil || len(records) == 0 {
		return err
	}
	fresh := *it
	if h, _, err := format.DecodeHead(records[0], 0, 0); err == nil {
		fresh.Modified = h.Modified
	}
	if err := t.spread(ctx, s.ID(), tn, mounts, &fresh); err != nil {
		s.Interrupt() // it looks as if this home had finished it
		t.news.tell()
		return err
	}
	return nil
}

// storeRestamped stores the records that read returns again, with new version stamps, and returns them.
func (t *Target) storeRestamped(ctx context.Context, read func() (*volume.Store, []replica.Record, error)) ([]replica.Record, error) {
	from, records, err := read()
	if err != nil || len(records) == 0 {
		return nil, err
	}
	for i := range records {
		if records[i], err = volume.Restamp(records[i], t.clock.Restamp()); err != nil {
			return nil, err
		}
	}
	return records, copyAcross(ctx, from, from, records)
}

// found makes the finding of some versions. Those from node 0 are in the lead store.
func (l *looking) found(ctx context.Context, versions map[ais.VersionID]remoteItem) (*finding, error) {
	f := &finding{t: l.t, o: l.o}
	newestFirst := func(a, b remoteItem) int { return b.item.Created.Compare(a.item.Created) }
	for _, r := range slices.SortedFunc(maps.Values(versions), newestFirst) {
		read := l.remoteRow
		if r.from == 0 {
			read = l.localRow
		}
		row, err := read(ctx, r)
		if err != nil {
			return nil, err
		}
		f.rows = append(f.rows, row)
	}
	return f, nil
}

func (l *looking) localRow(_ context.Context, r remoteItem) (foundRow, error) {
	object, err := l.o.tx.Version(r.item.Version)
	if err == nil && object == nil {
		err = ais.Errorf(ais.Unavailable, "slot %d is changing", l.o.s.ID())
	}
	return foundRow{item: r.item, object: object}, err
}

// remoteRow costs one call, unless the operation is bare.
func (l *looking) remoteRow(ctx context.Context, r remoteItem) (foundRow, error) {
	if l.o.bare {
		return foundRow{item: r.item}, nil
	}
	q := &replica.Fetch{Slot: l.o.s.ID(), Items: []volume.Item{r.item}, Bytes: neighbor.FetchBytes}
	if l.o.brief {
		q.Bytes = 0
	}
	reply, err := l.fetch(ctx, r.from, q)
	if err != nil {
		return foundRow{}, err
	}
	if len(reply.Records) != 1 || len(reply.Records[0]) == 0 {
		return foundRow{}, ais.Errorf(ais.Unavailable, "the object has moved on node %s", r.from)
	}
	object, err := volume.RecordObject(reply.Records[0][0])
	if err != nil {
		return foundRow{}, err
	}
	return foundRow{item: r.item, from: r.from, record: reply.Records[0][0], object: object}, nil
}

// current is the current version; nil where there is none. It may have only the attributes of the index.
func (f *finding) current() *ais.Object {
	if f.rows[0].item.Kind != volume.ItemEntry {
		return nil
	}
	object := *f.rows[0].object
	object.Latest = true
	return &object
}

// isRemote reports whether a version was left on another node. f may be nil.
func (f *finding) isRemote(v ais.VersionID) bool {
	return f != nil && slices.ContainsFunc(f.rows, func(row foundRow) bool { return row.item.Version == v && row.record != nil })
}

// overtaken turns the error for a row of the finding into one that is retried, if that was the current version and has
// been deleted since the look.
func overtaken(v *ais.VersionID, err error) error {
	if v == nil && ais.NounOf(err) == ais.NounVersion {
		return ais.Errorf(ais.StaleMap, "the current version was deleted during the request")
	}
	return err
}

// row finds a version; nil the current one.
func (f *finding) row(v *ais.VersionID) (int, error) {
	if cut := ais.CutOf(v); !cut.IsZero() {
		return f.rowAt(cut)
	}
	for i := range f.rows {
		if v == nil || f.rows[i].item.Version == *v {
			return i, nil
		}
	}
	if v == nil {
		return 0, ais.NounErrorf(ais.NotFound, ais.NounObject, "object %q does not exist", f.o.name)
	}
	return 0, ais.NounErrorf(ais.NotFound, ais.NounVersion, "object %q has no version %s", f.o.name, v)
}

func (f *finding) stat(ctx context.Context, v *ais.VersionID) (*ais.Object, error) {
	i, err := f.row(v)
	if err != nil {
		return nil, err
	}
	row := &f.rows[i]
	object := new(*row.object)
	if row.record == nil {
		if object, err = f.t.statStored(ctx, f.o, &row.item.Version); err != nil {
			return nil, overtaken(v, err)
		}
	}
	object.Latest = i == 0
	return object, nil
}

func (f *finding) open(ctx context.Context, t *Target, v *ais.VersionID) (ais.ObjectReader, error) {
	i, err := f.row(v)
	if err != nil {
		return nil, err
	}
	row := &f.rows[i]
	if row.record == nil {
		r, err := t.openStored(ctx, f.o, &row.item.Version)
		if err != nil {
			return nil, overtaken(v, err)
		}
		r.Object().Latest = i == 0
		return r, nil
	}
	object := *row.object
	object.Latest = i == 0
	return newRemoteReader(t, row.from, f.o.s.ID(), &object, row.record)
}
