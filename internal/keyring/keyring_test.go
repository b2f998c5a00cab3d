package keyring

import (
	"crypto/rand"
	"log/slog"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/nodetest"
	"github.com/ais/ais/seal"
)

func TestOnlyAnotherSecretCountsAsChanged(t *testing.T) {
	key, err := seal.Generate(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	wrapped, err := key.Wrap(rand.Reader, "first\n")
	if err != nil {
		t.Fatal(err)
	}
	for current, changed := range map[string]bool{"first": false, "first\n": false, "second": true} {
		s := NewSealing(control.NewMemory(control.NewView()), Secret{Current: current, Former: []string{"first"}}, nil)
		if err := s.open(&control.Seal{Wrapped: wrapped}); err != nil || s.old.Load() != changed {
			t.Errorf("secret %q: taken as changed: %t, error %v", current, s.old.Load(), err)
		}
		if got := s.wrappingSecret(); got != current {
			t.Errorf("beside nodes of the first release: wraps with %q, want %q", got, current)
		}
	}
}

func TestKeyOfAnotherNodeIsOpenForTheFirstRequest(t *testing.T) {
	c := nodetest.New(t, 2)
	sealing := func(i int) *Sealing {
		return NewSealing(c.Nodes[i], Secret{Current: "secret"}, slog.New(slog.DiscardHandler))
	}
	creator, other := sealing(0), sealing(1)
	if _, err := creator.Key(t.Context()); err != nil {
		t.Fatal(err)
	}
	if other.Opened() == nil {
		t.Error("the other node has the sealed key in its state, but has not opened it")
	}
}

func TestRootKeyOpensOnAnotherNode(t *testing.T) {
	c := nodetest.New(t, 2)
	roots := func(i int) *Roots {
		return NewRoots(NewSealing(c.Nodes[i], Secret{Current: "secret"}, slog.New(slog.DiscardHandler)))
	}
	number, key, err := roots(0).Newest(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	sealed, err := key.Seal(rand.Reader, "test", []byte("text"))
	if err != nil {
		t.Fatal(err)
	}
	if key, err = roots(1).Root(number); err != nil {
		t.Fatal(err)
	}
	if text, err := key.Open("test", sealed); err != nil || string(text) != "text" {
		t.Errorf("got %q, %v", text, err)
	}
	if _, err := roots(1).Root(number + 1); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("a key that is not known yet: got %v, want Unavailable", err)
	}
}
