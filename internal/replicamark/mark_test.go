package replicamark

import (
	"reflect"
	"testing"

	"github.com/ais/ais"
)

func TestFormat(t *testing.T) {
	const created = "01000000000000000000000000000000"
	earlier := Mark{Source: "a1", Created: ais.Stamp{1}, Content: "c", Size: -1, ETag: "e-2", Key: "k"}
	if got := Parse("a1." + created + ".c.0123456789abcdef.e-2.k"); !reflect.DeepEqual(got, earlier) {
		t.Errorf("a mark of release 0.6.0: got %+v", got)
	}
	m := Mark{Source: "a1", Created: ais.Stamp{1}, Content: "c", Size: 7, Via: []string{"b2", "c3"}, ETag: "e-2", Key: "k"}
	if text := "a1." + created + ".c.~7_b2_c3.e-2.k"; m.String() != text || !reflect.DeepEqual(Parse(text), m) {
		t.Errorf("got %s and %+v, want %s and %+v", m, Parse(text), text, m)
	}
	for _, own := range []string{"", "no-cache", "private, max-age=1"} {
		if rest, got := Cut(m.AppendTo(own)); rest != own || !reflect.DeepEqual(got, m) {
			t.Errorf("after %q: got %q and %+v", own, rest, got)
		}
		if rest, got := Cut(own); rest != own || got.Source != "" {
			t.Errorf("%q alone: got %q and %+v", own, rest, got)
		}
	}
	for _, text := range []string{"", "a.b.c.d.e.f", "a1." + created + ".c.~x.e.k"} {
		if got := Parse(text); got.Source != "" {
			t.Errorf("%q: got %+v, want no mark", text, got)
		}
	}
}

func TestACopyKnowsItsWay(t *testing.T) {
	a, b, c := &ais.Bucket{ID: 1}, &ais.Bucket{ID: 2}, &ais.Bucket{ID: 3}
	var m Mark
	for _, from := range []*ais.Bucket{a, b, c} {
		m = Mark{Source: SourceOf(from), Via: m.Onward(from)}
	}
	if !m.Passed(a) || !m.Passed(b) || m.Passed(c) {
		t.Errorf("got %+v, want the first two buckets as its way", m)
	}
	if via := m.Onward(a); via != nil {
		t.Errorf("an object that has come back after a failover has the way %v, want a new start", via)
	}
}
