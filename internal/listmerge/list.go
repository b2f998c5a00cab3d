package listmerge

import "github.com/ais/ais"

// Ask is what one source is to be asked for.
type Ask struct {
	Source  int
	Request ais.ListRequest
}

// List makes one page of what the sources have. fetch is called with asks of different sources, and answers each in
// order; its errors are List's. The page is complete: all names of all sources from its beginning to its end.
func List(r *ais.ListRequest, sources int, fetch func([]Ask) ([]*ais.ListPage, error)) (*ais.ListPage, error) {
	return ListUntil(r, sources, never, fetch)
}

// ListUntil is List that ends the page early if sources keep returning less than they were asked for, and late reports
// true. The page may then be truncated without having any entries.
func ListUntil(r *ais.ListRequest, sources int, late func() bool, fetch func([]Ask) ([]*ais.ListPage, error)) (*ais.ListPage, error) {
	return list(r, sources, false, late, fetch)
}

func never() bool { return false }

// ListLocal is List for sources that are read one after another, such as the disks of a target. It bounds the rounds, so
// the page ends early if sources keep returning less than they were asked for.
func ListLocal[S any](r *ais.ListRequest, sources []S, read func(S, *ais.ListRequest) (*ais.ListPage, error)) (*ais.ListPage, error) {
	if len(sources) == 1 {
		return read(sources[0], r)
	}
	return list(r, len(sources), true, never, inTurn(func(a *Ask) (*ais.ListPage, error) { return read(sources[a.Source], &a.Request) }))
}

func list(r *ais.ListRequest, sources int, local bool, late func() bool, fetch func([]Ask) ([]*ais.ListPage, error)) (*ais.ListPage, error) {
	m := newListing(r, sources)
	m.local = local
	for round := m.nextRound(); len(round) > 0; round = m.nextRound() {
		asks := make([]Ask, len(round))
		for i, d := range round {
			asks[i] = Ask{Source: d.source, Request: *r}
			q, from := &asks[i].Request, &m.sources[d.source]
			q.Limit = d.rows
			if from.next.set {
				q.After, q.AfterVersion = from.next.name, nil
				if r.Versions {
					q.AfterVersion = &from.next.mark
				}
			}
		}
		pages, err := fetch(asks)
		if err != nil {
			return nil, err
		}
		for i, d := range round {
			if err := m.feed(d.source, pages[i]); err != nil {
				return nil, err
			}
		}
		if m.rounds >= localRounds && late() {
			break
		}
	}
	return m.page(), nil
}

// Pages merges pages that sources have given for the same request. It ends where a source that has more has said no
// more, so it may be shorter than limit.
func Pages(pages []*ais.ListPage, limit int) *ais.ListPage {
	return PagesOf(&ais.ListRequest{Limit: limit}, pages)
}

// PagesOf is Pages for any request, also one for versions.
func PagesOf(r *ais.ListRequest, pages []*ais.ListPage) *ais.ListPage {
	if len(pages) == 1 {
		return pages[0]
	}
	m := newListing(r, len(pages))
	for i, p := range pages {
		_ = m.feed(i, p) // a source that makes no progress ends the page
	}
	return m.page()
}

// listing is a page of objects that is being made.
type listing struct {
	merging[ais.ListEntry, ais.VersionID]
	byPosition bool
}

func newListing(r *ais.ListRequest, sources int) *listing {
	return &listing{newMerging[ais.ListEntry, ais.VersionID](r.Limit, sources), ByPosition(r)}
}

// feed gives a source its next page.
func (m *listing) feed(i int, p *ais.ListPage) error {
	rows := make([]row[ais.ListEntry], len(p.Entries))
	for k := range p.Entries {
		e := &p.Entries[k]
		rows[k] = row[ais.ListEntry]{name: e.Name, prefix: e.IsPrefix, entry: e, mark: e.Version}
		if m.byPosition {
			rows[k].mark = positionAfter(p, k)
		}
	}
	return m.add(i, rows, p.Truncated, place[ais.VersionID]{name: p.Next, mark: p.NextVersion, set: true})
}

func (m *listing) page() *ais.ListPage {
	rows, truncated, end := m.result()
	p := &ais.ListPage{Truncated: truncated, Next: end.name, NextVersion: end.mark}
	if len(rows) > 0 {
		p.Entries = make([]ais.ListEntry, len(rows))
	}
	for i := range rows {
		p.Entries[i] = *rows[i].entry
	}
	if n := len(p.Entries); p.Truncated && n > 0 {
		p.Next, p.NextVersion = rows[n-1].name, rows[n-1].mark
	}
	return p
}
