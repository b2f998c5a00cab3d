package users

import (
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/test/nodetest"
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

func TestFingerprintTellsAKeyFromItsSuccessors(t *testing.T) {
	c := nodetest.New(t, 1)
	d := New(c.Nodes[0], keyring.New(keyring.Config{Self: 1, State: c.Nodes[0], Secret: keyring.Secret{Current: "secret"}}))
	c.Apply(control.ClusterSecrets{Secrets: control.Secrets{CACert: []byte{1}, CAKey: []byte{1}, GossipKey: make([]byte, 32), TicketKey: make([]byte, 32)}})
	c.Apply(control.UserPut{User: control.User{Name: "alice", ID: "a1"}})
	c.Apply(control.UserPut{User: control.User{Name: "bob", ID: "b2"}})
	fingerprint := func(user, secret string, created int64) string {
		c.Apply(control.KeyPut{Key: control.Key{AccessKey: "APP", User: user, Secret: secret, CreatedUnix: created}})
		key, _ := d.Secret("APP")
		return key.User.KeyFingerprint("APP")
	}
	first := fingerprint("alice", "first-secret", 1)
	for what, got := range map[string]string{
		"another secret": fingerprint("alice", "second-secret", 1),
		"another user":   fingerprint("bob", "first-secret", 1),
		"created again":  fingerprint("alice", "first-secret", 2),
	} {
		if got == first {
			t.Errorf("%s: the fingerprint is still %q", what, got)
		}
	}
	if got := fingerprint("alice", "first-secret", 1); got != first {
		t.Errorf("the same key: got %q, want %q", got, first)
	}
}

func TestOnlyChangedPoliciesAreParsedAgain(t *testing.T) {
	c := nodetest.New(t, 1)
	d := New(c.Nodes[0], keyring.New(keyring.Config{Self: 1, State: c.Nodes[0], Secret: keyring.Secret{Current: "secret"}}))
	allow := func(name, action string) {
		document := `{"Statement": {"Effect": "Allow", "Action": "` + action + `", "Resource": "*"}}`
		user := control.User{Name: name, ID: "id-of-" + name, Inline: map[string]string{"only": document}}
		if old, ok := c.Nodes[0].View().User(name); ok {
			user.Revision = old.Revision
		}
		c.Apply(control.UserPut{User: user})
	}
	policyOfAlice := func() *policy.Statement {
		u, ok := d.User("alice")
		if !ok || len(u.Policies) != 1 {
			t.Fatalf("got %+v, want a user with one policy", u)
		}
		_, parsed := u.Policies[0].Decide(&policy.Request{Action: "s3:GetObject"})
		return parsed
	}
	allow("alice", "s3:GetObject")
	first := policyOfAlice()
	allow("bob", "s3:PutObject")
	if policyOfAlice() != first {
		t.Error("a change of another user has parsed the policy again")
	}
	allow("alice", "s3:DeleteObject")
	if policyOfAlice() == first {
		t.Error("the policy has not followed its document")
	}
	if got := len(d.roster().parsed); got != 2 {
		t.Errorf("%d policies are kept, want the 2 in use", got)
	}
}
