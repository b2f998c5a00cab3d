package target

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/replica"
)

// The replicas of each version id are reconciled independently of the others. So a look resolves only the ranges of ids that its
// operation needs, and leaves the rest of a long history to the backfill.

// Rows of one answer. A page grows while tombstones hide what is needed.
const (
	firstLookRows = 2
	lookRowsMax   = 1024
)

// errWholeName ends a paged look that has met what only a look at the whole name can resolve.
var errWholeName = errors.New("the look needs all records of the key")

// belowAll is lower than the id of any numbered version, and not zero.
var belowAll = ais.Stamp{len(ais.Stamp{}) - 1: 1}

// heldIn is the answer of one store to a look, without a word.
func heldIn(st *volume.Store, q *replica.Look) (*replica.Held, error) {
	if q.Limit == 0 {
		items, err := st.NameItems(q.Bucket, q.Name)
		return &replica.Held{Items: items}, err
	}
	page, err := st.NamePage(volume.NamePageRequest{Bucket: q.Bucket, Name: q.Name, From: q.From, Limit: q.Limit, Uploads: q.Uploads})
	return &replica.Held{Items: page.Items, Rest: page.Rest, Above: page.Above}, err
}

// boundsOf returns Rest and Above for the part of a name that all of some answers cover.
func boundsOf(answers []*replica.Held) (rest, above ais.Stamp) {
	for _, h := range answers {
		if rest.Less(h.Rest) {
			rest = h.Rest
		}
		if !h.Above.IsZero() && (above.IsZero() || h.Above.Less(above)) {
			above = h.Above
		}
	}
	return rest, above
}

// inPage reports whether an item is the null version, or has a version id above rest.
func inPage(it *volume.Item, rest ais.Stamp) bool {
	return it.Upload.IsZero() && (it.Version.IsNull() || rest.Less(ais.Stamp(it.Version)))
}

// before returns the stamp just below s, which is not zero.
func before(s ais.Stamp) ais.Stamp {
	for i := range slices.Backward(s[:]) {
		s[i]--
		if s[i] != 0xff {
			break
		}
	}
	return s
}

// knownTop is what earlier looks have resolved of a name.
type knownTop struct {
	above  ais.Stamp // as in slots.Looked
	newest *foundRow // if it is among that
}

func (o *operation) knownTop() (knownTop, error) {
	above := o.s.Looked(o.key(), o.lead).Above
	if above.IsZero() || o.need.uploads || o.need.anchored && o.need.at.IsNull() {
		return knownTop{}, nil
	}
	it, object, err := o.lead.IndexedVersion(o.bucket.ID, o.name, nil)
	if o.s.Looked(o.key(), o.lead).Above != above { // the row may have arrived since
		return knownTop{}, err
	}
	if object == nil || !above.Less(it.Created) {
		return knownTop{above: above}, err
	}
	return knownTop{above, &foundRow{item: it, object: object}}, nil
}

// pagedLook is a look that asks for pages.
type pagedLook struct {
	base looking                      // without answers
	rows map[ais.VersionID]remoteItem // the versions that it has resolved; from is 0 if the lead store has one
}

// run returns no finding only if the lead store has all of the name, or if the name has no version.
func (p *pagedLook) run(ctx context.Context, top knownTop) (found *finding, here slots.Looked, err error) {
	if top.newest != nil {
		p.rows[top.newest.item.Version] = remoteItem{item: top.newest.item}
	} else {
		first, err := p.ask(ctx, top.above, firstLookRows, p.base.o.need.uploads)
		if err != nil {
			return nil, here, err
		}
		if rest, _ := first.bounds(); rest.IsZero() && top.above.IsZero() {
			return first.takeAll(ctx)
		}
		rest, err := p.descend(ctx, first, ais.Stamp{}, 1)
		if err != nil {
			return nil, here, err
		}
		here.Above = p.localAbove(rest)
	}
	if len(p.rows) == 0 {
		return nil, here, nil
	}
	if err := p.meetNeed(ctx); err != nil {
		return nil, here, err
	}
	found, err = p.base.found(ctx, p.rows)
	return found, here, err
}

// localAbove returns slots.Looked.Above once the ids above rest are resolved.
func (p *pagedLook) localAbove(rest ais.Stamp) ais.Stamp {
	above := slices.MaxFunc([]ais.Stamp{rest, belowAll}, ais.Stamp.Compare)
	for v, r := range p.rows {
		switch {
		case r.from == 0:
		case v.IsNull():
			return ais.Stamp{}
		case above.Less(ais.Stamp(v)):
			above = ais.Stamp(v)
		}
	}
	return above
}

// meetNeed resolves what the operation needs besides the newest version.
func (p *pagedLook) meetNeed(ctx context.Context) error {
	n := p.base.o.need
	at := ais.Stamp(n.at)
	switch {
	case !n.anchored:
		newest := slices.MaxFunc(slices.Collect(maps.Values(p.rows)), func(a, b remoteItem) int { return a.item.Created.Compare(b.item.Created) })
		at = newest.item.Created
	case n.at.IsNull():
		at = p.rows[ais.NullVersion].item.Created
	}
	_, resolved := p.rows[n.at]
	if at.IsZero() || n.below == 0 && !n.neighbors && (resolved || !n.anchored) {
		return nil
	}
	above, err := p.around(ctx, at, n.below)
	anchor, exists := p.rows[n.at]
	if err != nil || !n.neighbors || !exists {
		return err
	}
	if anchor.item.Kind == volume.ItemMarker {
		if _, err := p.around(ctx, at, 1); err != nil {
			return err
		}
	}
	return p.ascend(ctx, above)
}

// around resolves the id at, and count versions below it. It returns the lowest stamp above at that may be of a version.
func (p *pagedLook) around(ctx context.Context, at ais.Stamp, count int) (above ais.Stamp, err error) {
	l, err := p.ask(ctx, at, count+1, false)
	if err != nil {
		return above, err
	}
	_, above = l.bounds()
	_, err = p.descend(ctx, l, at, count)
	return above, err
}

// ascend resolves the oldest version from a stamp up, if that is not zero. It passes over the ids of which no replica has a
// version. One of those may have a tombstone that is not committed; a successor that is too new only keeps a version longer.
func (p *pagedLook) ascend(ctx context.Context, at ais.Stamp) error {
	for !at.IsZero() && p.rows[ais.NullVersion].item.Created != at {
		above, err := p.around(ctx, at, 0)
		if _, exists := p.rows[ais.VersionID(at)]; exists || err != nil {
			return err
		}
		at = above
	}
	return nil
}

// descend resolves the page of l, and further ones, down to the count-th numbered version other than at. It returns the
// highest id that is left, or zero.
func (p *pagedLook) descend(ctx context.Context, l *looking, at ais.Stamp, count int) (rest ais.Stamp, err error) {
	for {
		m := l.merge()
		rest, _ = l.bounds()
		ids := m.numbered(rest, at)
		switch {
		case count == 0:
			rest = before(at)
		case len(ids) >= count:
			rest = before(ids[count-1])
		}
		if err := p.take(ctx, l, m, rest); err != nil {
			return rest, err
		}
		if count -= len(ids); count <= 0 || rest.IsZero() {
			return rest, nil
		}
		if l, err = p.ask(ctx, rest, max(count, 4*l.question.Limit), false); err != nil {
			return rest, err
		}
	}
}

// numbered returns the ids above rest of the versions and delete markers, other than except, in descending order.
func (m merged) numbered(rest, except ais.Stamp) (ids []ais.Stamp) {
	for _, b := range m.best {
		if id := ais.Stamp(b.item.Version); isVersion(&b.item) && rest.Less(id) && id != except {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b ais.Stamp) int { return b.Compare(a) })
	return ids
}

func (p *pagedLook) ask(ctx context.Context, from ais.Stamp, rows int, uploads bool) (*looking, error) {
	l := p.base
	l.question.From, l.question.Limit, l.question.Uploads = from, min(rows, lookRowsMax), uploads
	return &l, l.gather(ctx)
}

func (l *looking) bounds() (rest, above ais.Stamp) {
	answers := []*replica.Held{l.own}
	for _, a := range l.answers {
		answers = append(answers, a.held)
	}
	return boundsOf(answers)
}

// take resolves the part of a page that is above rest, and the uploads that are needed.
func (p *pagedLook) take(ctx context.Context, l *looking, m merged, rest ais.Stamp) error {
	uploads := l.neededUploads(m)
	unneeded := func(it volume.Item) bool { return !inPage(&it, rest) && !uploads[it.Upload] }
	maps.DeleteFunc(m.best, func(_ itemKey, b remoteItem) bool { return unneeded(b.item) })
	m.stale, m.alone = slices.DeleteFunc(m.stale, unneeded), true
	for i := range m.stale {
		// Any number of outdated records may be stale, and each drop stays in memory.
		if l.view.Outdated.Has(l.o.copies) || !neighbor.DropsAlone(ctx, l.t.disks.Writers(l.o.s.ID(), l.o.copies), &m.stale[i]) {
			return errWholeName
		}
	}
	for _, b := range m.best {
		if b.item.Kind == volume.ItemClosed {
			return errWholeName // it counts only with its COMMIT, whose version is not known
		}
	}
	if err := l.resolve(ctx, m); err != nil {
		return err
	}
	for _, b := range m.best {
		if isVersion(&b.item) {
			p.rows[b.item.Version] = remoteItem{item: b.item}
		}
	}
	for _, r := range l.remote {
		p.rows[r.item.Version] = r
	}
	return nil
}

// dropVersions is dropStale for items that neighbor.DropsAlone accepts.
func (l *looking) dropVersions(ctx context.Context, stale []volume.Item) error {
	a, o := l.answers[l.whole], l.o
	for _, it := range stale {
		theirs := neighbor.OfVersion(a.held.Items, it.Version)
		err := l.t.neighbors.Replace(ctx, a.from, o.s.ID(), l.t.disks.Writers(o.s.ID(), o.copies), theirs, func(st *volume.Store, records [][]byte) error {
			if err := o.s.AssertMayDrop(it.Modified, l.st.Map); err != nil {
				return err
			}
			if err := l.t.disks.WithholdDenied(ctx, st, o.s.ID(), o.copies, it); err != nil {
				return err
			}
			if st == o.lead { // whose latch this look has
				return o.tx.DropVersion(it, records)
			}
			return st.DropVersion(ctx, it, records)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// neededUploads returns those of a page that its operation is about.
func (l *looking) neededUploads(m merged) map[ais.WriteID]bool {
	if !l.question.Uploads {
		return nil
	}
	if id := l.o.need.upload; !id.IsZero() {
		return map[ais.WriteID]bool{id: true}
	}
	open := map[ais.WriteID]bool{}
	for _, b := range m.best {
		if b.item.Kind == volume.ItemUpload {
			open[b.item.Upload] = true
		}
	}
	for _, it := range m.stale {
		if it.Kind == volume.ItemUpload {
			open[it.Upload] = true
		}
	}
	return open
}

// lookLike asks another target what it has in the place of an item.
func (t *Target) lookLike(ctx context.Context, id ais.NodeID, slot ais.Slot, copies int, v ais.MapVersion, it *volume.Item) (*replica.Held, error) {
	q := &replica.Look{Map: v, Slot: slot, Copies: uint8(copies), Bucket: it.Bucket, Name: it.Name}
	if it.Upload.IsZero() {
		q.From, q.Limit = ais.Stamp(it.Version), 1
	}
	return neighbor.Ask(ctx, t.opt.Peers.Look, id, q)
}
