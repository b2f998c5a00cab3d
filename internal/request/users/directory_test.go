package users

import (
	"testing"

	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/cluster/keyring"
	"github.com/ais/ais/internal/testing/nodetest"
)

func TestDirectoryFollowsTheControlState(t *testing.T) {
	c := nodetest.New(t, 1)
	sealing := keyring.New(keyring.Config{Self: 1, State: c.Nodes[0], Secret: keyring.Secret{Current: "secret"}})
	d := New(c.Nodes[0], sealing)
	if root, ok := d.Secret("ROOT"); !ok || !root.Root {
		t.Errorf("the root key: got %+v, %t", root, ok)
	}
	sealed, err := sealing.SealSecret(t.Context(), "ALICE", "the-secret-of-alice")
	if err != nil {
		t.Fatal(err)
	}
	c.Apply(control.UserPut{User: control.User{Name: "alice", ID: "id-of-alice", Email: "alice@example.org"}})
	c.Apply(control.KeyPut{Key: control.Key{AccessKey: "ALICE", User: "alice", Sealed: sealed}})
	if key, ok := d.Secret("ALICE"); !ok || key.Secret != "the-secret-of-alice" || key.Root {
		t.Errorf("a sealed key: got %+v, %t", key, ok)
	}
	for _, name := range []string{"alice", "id-of-alice", "alice@example.org", "ALICE"} {
		if u, ok := d.User(name); !ok || u.Name != "alice" {
			t.Errorf("%q: got %+v, want alice", name, u)
		}
	}
	c.Apply(control.KeyDelete{AccessKey: "ALICE"})
	if _, ok := d.Secret("ALICE"); ok {
		t.Error("a deleted key still works")
	}
}
