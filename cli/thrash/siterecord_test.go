package thrash

import "testing"

func TestSiteRecordFindsEachViolation(t *testing.T) {
	one, two := ID{1, 1}, ID{1, 2}
	version := func(id string, value ID, tag string) siteVersion {
		return siteVersion{ID: id, state: siteState{value, tag}}
	}
	type has = []siteVersion
	type did = []siteChange
	a, b, null := version("a", one, ""), version("b", two, ""), version("null", one, "")
	putA, putB, put := siteChange{sitePut, one, "a", true}, siteChange{siteUpload, two, "b", true}, siteChange{sitePut, one, "", true}
	for name, c := range map[string]struct {
		single     bool
		changes    did
		east, west has // without west, the sites are equal
		want       Wrong
	}{
		"equal sites":               {true, did{putA, putB}, has{b, a}, nil, ""},
		"a version at one site":     {false, did{putA, putB}, has{b, a}, has{b}, Disagree},
		"another order":             {false, did{putA, putB}, has{b, a}, has{a, b}, Disagree},
		"another id":                {false, did{putA}, has{a}, has{null}, Disagree},
		"other bytes":               {false, did{putA}, has{a}, has{version("a", two, "")}, Disagree},
		"another tag":               {false, did{putA}, has{a}, has{version("a", one, "x")}, Disagree},
		"a lost version":            {false, did{putA, putB}, has{b}, nil, Lost},
		"a lost marker":             {false, did{putA, {siteDelete, two, "b", true}}, has{a}, nil, Lost},
		"a lost key":                {false, did{put}, nil, nil, Lost},
		"an unanswered deletion":    {false, did{putA, {siteDeleteVersion, two, "a", false}}, nil, nil, ""},
		"a deleted version":         {false, did{putA, {siteDeleteVersion, two, "a", true}}, has{a}, nil, Resurrected},
		"swapped bytes":             {false, did{putA, putB}, has{b, version("a", two, "")}, nil, WrongBytes},
		"bytes of another key":      {false, did{put}, has{b}, nil, WrongBytes},
		"a key that nobody wrote":   {false, nil, has{a}, has{}, Extra},
		"an undone write":           {true, did{put, {sitePut, two, "", true}}, has{null}, nil, Lost},
		"an undone tag":             {true, did{put, {siteTag, two, "", true}}, has{null}, nil, Lost},
		"an undone delete":          {true, did{put, {siteDelete, two, "", true}}, has{null}, nil, Resurrected},
		"an unanswered write fails": {true, did{put, {sitePut, two, "", false}}, has{null}, nil, ""},
		"an unanswered write lands": {true, did{put, {sitePut, two, "", false}}, has{b}, nil, ""},
	} {
		r, k := newSiteRecord(), siteKey{"bucket", "key"}
		for _, change := range c.changes {
			r.add(k, c.single, change)
		}
		if c.west == nil {
			c.west = c.east
		}
		var got Wrong
		for _, v := range r.check([2]siteContent{{k: c.east}, {k: c.west}}) {
			got = v.Kind
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
