package aistore

import (
	"testing"

	"github.com/ais/ais"
)

func TestSummaryListsOnlyWhatTheCountersLack(t *testing.T) {
	const pages, size = 5, 7
	exact := ais.Usage{Objects: pages, Versions: pages, Bytes: pages * size}
	for name, c := range map[string]struct {
		prefix string
		at     *ais.Snapshot
		usage  ais.BucketUsage
		err    error
		listed int
	}{
		"the whole bucket":    {usage: ais.BucketUsage{Usage: exact}, listed: 1},
		"a prefix":            {prefix: "p", usage: ais.BucketUsage{Usage: exact}, listed: pages},
		"a snapshot":          {at: &ais.Snapshot{}, usage: ais.BucketUsage{Usage: ais.Usage{Objects: 9, Versions: 9}}, listed: pages},
		"noncurrent versions": {usage: ais.BucketUsage{Usage: ais.Usage{Objects: pages, Versions: pages + 1, Bytes: 100}}, listed: pages},
		"approximate":         {usage: ais.BucketUsage{Approximate: true}, listed: pages},
		"no counters":         {err: ais.Errorf(ais.Unavailable, "not now"), listed: pages},
	} {
		listed := 0
		list := func(*ais.ListRequest) (*ais.ListPage, error) {
			listed++
			return &ais.ListPage{Entries: []ais.ListEntry{{Size: size}}, Truncated: listed < pages, Next: "key"}, nil
		}
		got, err := count(ais.ListRequest{Bucket: &ais.Bucket{At: c.at}, Prefix: c.prefix}, list, func() (ais.BucketUsage, error) { return c.usage, c.err })
		if want := (tally{pages, pages * size}); got != want || err != nil || listed != c.listed {
			t.Errorf("%s: got %+v, %v after %d pages; want %+v after %d", name, got, err, listed, want, c.listed)
		}
	}
}

func TestFirstKeyLiesBehindEmptyPages(t *testing.T) {
	pages := map[string]*ais.ListPage{
		"":  {Truncated: true, Next: "a"},
		"a": {Entries: []ais.ListEntry{{Name: "b"}}},
	}
	first, err := firstListed(ais.ListRequest{}, func(q *ais.ListRequest) (*ais.ListPage, error) { return pages[q.After], nil })
	if first != "b" || err != nil {
		t.Errorf("got %q, error %v", first, err)
	}
}
