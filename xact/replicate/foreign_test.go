package replicate

import (
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/replicamark"
)

// change runs a function while the destination serves nothing.
func (s *site) change(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

// storeForeign is the write of a client of the destination. mu is held.
func (s *site) storeForeign(data string) {
	s.header = http.Header{"Content-Type": {defaultType}}
	s.body = []byte(data)
}

// overwrite replicates the key as the job with a parameter does, and returns what the destination has then.
func (s *site) overwrite(parameter string, kind ais.ChangeKind, at byte) (data string) {
	s.t.Helper()
	s.run.task.Job.Parameters = map[string]string{parameter: "true"}
	s.run.pruning = parameter == ParameterPrune
	if err := s.run.applyOptions(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	if err := s.run.apply(s.t.Context(), []ais.Change{{Name: "key", Kind: kind, Stamp: stamp(at)}}, *s.run.Replay, true); err != nil {
		s.t.Fatal(err)
	}
	s.change(func() { data = string(s.body) })
	return data
}

// laterChanges are an overwrite and a deletion at the source, with what the destination has once it follows them.
func laterChanges() map[string]*reader {
	return map[string]*reader{"changed": version("changed", 30), "": nil}
}

func kindOf(r *reader) ais.ChangeKind {
	if r == nil {
		return ais.ChangeRemoved
	}
	return ais.ChangeWritten
}

func TestWritesAtTheDestinationStayUntilAnOperatorAsks(t *testing.T) {
	for name, write := range map[string]func(*site){
		"a new object":                func(s *site) { s.storeForeign("theirs") },
		"an edit that keeps the mark": func(s *site) { s.body = []byte("theirs") },
		"an encrypted edit":           func(s *site) { s.header.Set(encryptionHeader, "AES256"); s.body = []byte("theirs, and longer") },
		"a write during the change":   func(s *site) { s.afterHead = func() { s.storeForeign("theirs") } },
	} {
		for _, parameter := range []string{ParameterResync, ParameterPrune} {
			for want, later := range laterChanges() {
				s := newSite(t)
				s.object = version("copied", 20)
				s.apply(ais.ChangeWritten, 20)
				s.change(func() { write(s) })
				s.object = later
				s.apply(kindOf(later), 30)
				if got := s.apply(kindOf(later), 30); !strings.HasPrefix(got, "theirs") || len(s.run.Skipped) != 1 || len(s.run.Failed) != 0 {
					t.Errorf("%s, then %q: the destination has %q, want it kept and reported; progress %s", name, want, got, s.run.progress)
				}
				if got := s.overwrite(parameter, kindOf(later), 30); got != want || len(s.run.Skipped) != 0 {
					t.Errorf("%s, after %s: the destination has %q, want %q; progress %s", name, parameter, got, want, s.run.progress)
				}
			}
		}
	}
}

func TestAnEditOfTheSameSizeIsToldByItsETag(t *testing.T) {
	ours, other := strings.Repeat("a", 32), strings.Repeat("b", 32)
	b := &ais.Bucket{ID: 1}
	for _, c := range []struct {
		name, sent, got string
		encrypted, own  bool
	}{
		{name: "the copy", sent: ours, got: ours, own: true},
		{name: "the copy in parts", sent: ours + "-3", got: ours + "-3", own: true},
		{name: "an encrypted copy", sent: ours, got: other, encrypted: true, own: true},
		{name: "a store with its own digest of parts", sent: ours + "-3", got: other + "-3", own: true},
		{name: "a store that counts no parts", sent: ours + "-3", got: other, own: true},
		{name: "a store that always counts one part", sent: ours, got: other + "-1", own: true},
		{name: "a store with opaque ETags", sent: ours, got: "0x8D", own: true},
		{name: "an edit", sent: ours, got: other},
		{name: "an edit in parts", sent: ours, got: other + "-2"},
		{name: "an encrypted edit in parts", sent: ours, got: other + "-2", encrypted: true},
		{name: "an edit in other parts", sent: ours + "-3", got: other + "-5"},
	} {
		there := copied{size: 7, etag: c.got, header: http.Header{}, mark: describe(b, &ais.Object{Name: "key", Size: 7}).mark}
		there.mark.ETag = c.sent
		if c.encrypted {
			there.header.Set(encryptionHeader, "AES256")
		}
		if own := there.isOf(b, "key"); own != c.own {
			t.Errorf("%s: taken for the bucket's own copy: %t, want %t", c.name, own, c.own)
		}
	}
}

func TestAFirstCopyYieldsToASimultaneousWrite(t *testing.T) {
	s := newSite(t)
	s.object = version("copied", 20)
	s.change(func() { s.afterHead = func() { s.storeForeign("theirs") } })
	if got := s.apply(ais.ChangeWritten, 20); got != "theirs" {
		t.Errorf("the destination has %q, want the other write", got)
	}
}

func TestOwnCopiesFollowTheSource(t *testing.T) {
	for name, prepare := range map[string]func(*site){
		"no room for the mark": func(s *site) {
			s.object.object.Attributes.CacheControl = "no-cache"
			s.object.object.Attributes.User = []ais.Pair{{Name: "note", Value: strings.Repeat("n", 2040)}}
		},
		"a store without conditions":    func(s *site) { s.lacksIfStatus = http.StatusNotImplemented },
		"a store whose conditions fail": func(s *site) { s.lacksIfStatus = http.StatusPreconditionFailed },
	} {
		for want, later := range laterChanges() {
			s := newSite(t)
			s.object = version("copied", 20)
			s.change(func() { prepare(s) })
			if got := s.apply(ais.ChangeWritten, 20); got != "copied" {
				t.Fatalf("%s: the object was not copied: %s", name, s.run.progress)
			}
			s.object = later
			if got := s.apply(kindOf(later), 30); got != want || s.run.lists("key") {
				t.Errorf("%s: the destination has %q, want %q; progress %s", name, got, want, s.run.progress)
			}
		}
	}
}

func TestAnEqualObjectBecomesACopyOnlyByAResync(t *testing.T) {
	s := newSite(t)
	s.object = version("equal", 20)
	s.change(func() { s.storeForeign("equal") })
	if s.apply(ais.ChangeWritten, 20); s.run.lists("key") {
		t.Errorf("an equal object is reported: %s", s.run.progress)
	}
	s.change(func() { s.tagging = "<Tag><Key>k</Key><Value>v</Value></Tag>" })
	s.apply(ais.ChangeWritten, 20)
	s.change(func() {
		if s.tagging == "" || markOf(s.header).Source != "" || len(s.run.Skipped) != 1 {
			t.Errorf("got the tags %q and %v, want the object unchanged and reported; progress %s", s.tagging, s.header, s.run.progress)
		}
	})
	s.overwrite(ParameterResync, ais.ChangeWritten, 20)
	s.object = version("changed", 30)
	if got := s.apply(ais.ChangeWritten, 30); got != "changed" {
		t.Errorf("after a resync the destination has %q, want the later change; progress %s", got, s.run.progress)
	}
}

func TestACopyOfACopyHasOneMark(t *testing.T) {
	first, second := &ais.Bucket{ID: 1}, &ais.Bucket{ID: 2}
	full := []ais.Pair{{Name: "note", Value: strings.Repeat("n", 2040)}}
	h := describe(first, &ais.Object{Attributes: ais.Attributes{CacheControl: "no-cache", User: full}}).request(ais.ETag{})
	h = describe(second, &ais.Object{Attributes: ais.Attributes{CacheControl: h.Get("Cache-Control"), User: full}}).request(ais.ETag{})
	if rest, m := replicamark.Cut(h.Get("Cache-Control")); rest != "no-cache" || m.Source != replicamark.SourceOf(second) || !m.Passed(first) {
		t.Errorf("got %q and %+v, want the client's value, and a mark that names both buckets", rest, m)
	}
}
