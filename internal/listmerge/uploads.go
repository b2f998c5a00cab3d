package listmerge

import "github.com/ais/ais"

// UploadAsk is what one source is to be asked for.
type UploadAsk struct {
	Source  int
	Request ais.UploadListRequest
}

// Uploads makes one page of open uploads, as List does of objects: uploads and common prefixes in one order.
func Uploads(r *ais.UploadListRequest, sources int, fetch func([]UploadAsk) ([]*ais.UploadPage, error)) (*ais.UploadPage, error) {
	return listUploads(r, sources, false, fetch)
}

// UploadsLocal is ListLocal for open uploads.
func UploadsLocal[S any](r *ais.UploadListRequest, sources []S, read func(S, *ais.UploadListRequest) (*ais.UploadPage, error)) (*ais.UploadPage, error) {
	if len(sources) == 1 {
		return read(sources[0], r)
	}
	return listUploads(r, len(sources), true, inTurn(func(a *UploadAsk) (*ais.UploadPage, error) { return read(sources[a.Source], &a.Request) }))
}

func listUploads(r *ais.UploadListRequest, sources int, local bool, fetch func([]UploadAsk) ([]*ais.UploadPage, error)) (*ais.UploadPage, error) {
	m := newUploads(r.Limit, sources)
	m.local = local
	for round := m.nextRound(); len(round) > 0; round = m.nextRound() {
		asks := make([]UploadAsk, len(round))
		for i, d := range round {
			asks[i] = UploadAsk{Source: d.source, Request: *r}
			q, from := &asks[i].Request, &m.sources[d.source]
			q.Limit = d.rows
			if from.next.set {
				q.AfterName, q.AfterUpload = from.next.name, from.next.mark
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
	}
	return m.page(), nil
}

// UploadPages merges pages as Pages does.
func UploadPages(pages []*ais.UploadPage, limit int) *ais.UploadPage {
	if len(pages) == 1 {
		return pages[0]
	}
	m := newUploads(limit, len(pages))
	for i, p := range pages {
		_ = m.feed(i, p) // as in Pages
	}
	return m.page()
}

// uploads is a page of open uploads that is being made. The entry of a common prefix is nil.
type uploads struct {
	merging[ais.Upload, ais.WriteID]
}

func newUploads(limit, sources int) *uploads {
	return &uploads{newMerging[ais.Upload, ais.WriteID](limit, sources)}
}

// feed gives a source its next page: its uploads and prefixes, each in order, become one row.
func (m *uploads) feed(i int, p *ais.UploadPage) error {
	rows := make([]row[ais.Upload], 0, len(p.Uploads)+len(p.Prefixes))
	prefixes := p.Prefixes
	for k := range p.Uploads {
		u := &p.Uploads[k]
		for len(prefixes) > 0 && prefixes[0] < u.Name {
			rows = append(rows, row[ais.Upload]{name: prefixes[0], prefix: true})
			prefixes = prefixes[1:]
		}
		rows = append(rows, row[ais.Upload]{name: u.Name, entry: u})
	}
	for _, x := range prefixes {
		rows = append(rows, row[ais.Upload]{name: x, prefix: true})
	}
	return m.add(i, rows, p.Truncated, place[ais.WriteID]{name: p.NextName, mark: p.NextUpload, set: true})
}

func (m *uploads) page() *ais.UploadPage {
	rows, truncated, end := m.result()
	p := &ais.UploadPage{Truncated: truncated, NextName: end.name, NextUpload: end.mark}
	for _, r := range rows {
		if r.prefix {
			p.Prefixes = append(p.Prefixes, r.name)
		} else {
			p.Uploads = append(p.Uploads, *r.entry)
		}
		if p.Truncated {
			p.NextName, p.NextUpload = r.name, ais.WriteID{}
			if r.entry != nil {
				p.NextUpload = r.entry.ID
			}
		}
	}
	return p
}
