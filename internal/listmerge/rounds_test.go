package listmerge

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
)

const pageLimit = 1000

// layout is the sorted entries of each source.
type layout struct {
	name    string
	all     []ais.ListEntry
	sources [][]ais.ListEntry
}

// layouts returns buckets of a little more than a page. A common prefix is on every source that has one of its keys.
func layouts(sources int) (all []*layout) {
	rng := rand.New(rand.NewPCG(1, 2))
	add := func(name string, prefixes bool, keys func(entry int) int) {
		l := &layout{name: name, sources: make([][]ais.ListEntry, sources)}
		for i := range pageLimit + 200 {
			e := ais.ListEntry{Name: fmt.Sprintf("%06d/", i), IsPrefix: prefixes}
			l.all = append(l.all, e)
			for _, s := range rng.Perm(sources)[:min(keys(i), sources)] {
				l.sources[s] = append(l.sources[s], e)
			}
		}
		all = append(all, l)
	}
	add("keys", false, func(int) int { return 1 })
	add("prefixes on 10 targets", true, func(int) int { return 10 })
	add("prefixes on all targets", true, func(int) int { return sources })
	add("prefixes that grow", true, func(i int) int { return 1 + i*i*sources/(pageLimit*pageLimit) })
	return all
}

type cost struct{ rounds, calls, rows, largestRound int }

func (l *layout) firstPage(t testing.TB) (*ais.ListPage, cost) {
	var c cost
	page, err := List(&ais.ListRequest{Limit: pageLimit}, len(l.sources), func(asks []Ask) (pages []*ais.ListPage, _ error) {
		asked := 0
		for _, a := range asks {
			rest := l.sources[a.Source]
			for len(rest) > 0 && rest[0].Name <= a.Request.After {
				rest = rest[1:]
			}
			p := &ais.ListPage{Entries: rest[:min(len(rest), a.Request.Limit)], Truncated: len(rest) > a.Request.Limit}
			if p.Truncated {
				p.Next = p.Entries[len(p.Entries)-1].Name
			}
			pages, asked = append(pages, p), asked+a.Request.Limit
			c.rows += len(p.Entries)
		}
		c.rounds, c.calls, c.largestRound = c.rounds+1, c.calls+len(asks), max(c.largestRound, asked)
		return pages, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return page, c
}

func TestRoundsAndRowsOfAPage(t *testing.T) {
	for sources, roundsMax := range map[int]int{100: 3, 1000: 10} {
		for _, l := range layouts(sources) {
			page, c := l.firstPage(t)
			if !slices.Equal(page.Entries, l.all[:pageLimit]) || !page.Truncated {
				t.Errorf("%d sources, %s: the page is not the first %d entries", sources, l.name, pageLimit)
			}
			if c.rounds > roundsMax || c.largestRound > roundRowsMax {
				t.Errorf("%d sources, %s: %+v, want at most %d rounds of %d rows", sources, l.name, c, roundsMax, roundRowsMax)
			}
		}
	}
}

// A disk may stop after many keys of other slots without a single entry.
func TestAnEmptyPageResumesWhereASourceStopped(t *testing.T) {
	page := Pages([]*ais.ListPage{{Entries: []ais.ListEntry{{Name: "c"}}}, {Truncated: true, Next: "b"}}, 5)
	if len(page.Entries) != 0 || !page.Truncated || page.Next != "b" {
		t.Errorf("got %+v, want an empty page that resumes after b", page)
	}
	uploads := UploadPages([]*ais.UploadPage{{Prefixes: []string{"c/"}}, {Truncated: true, NextName: "b"}}, 5)
	if len(uploads.Prefixes) != 0 || !uploads.Truncated || uploads.NextName != "b" {
		t.Errorf("got %+v, want an empty page of uploads that resumes after b", uploads)
	}
}

func BenchmarkPage(b *testing.B) {
	for _, sources := range []int{100, 1000} {
		for _, l := range layouts(sources) {
			b.Run(fmt.Sprintf("targets=%d/%s", sources, l.name), func(b *testing.B) {
				var c cost
				for b.Loop() {
					_, c = l.firstPage(b)
				}
				b.ReportMetric(float64(c.rounds), "rounds")
				b.ReportMetric(float64(c.calls), "calls")
				b.ReportMetric(float64(c.rows), "rows")
			})
		}
	}
}
