package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

func TestStoredPolicyHidesTheRoleOfItsName(t *testing.T) {
	t.Parallel()
	v := NewView()
	v.policies = []*PolicyDocument{{Name: "admin", Document: "stored"}}
	for name, want := range map[string]string{"admin": "stored", "ais:admin": access.Roles["admin"], "monitor": access.Roles["monitor"], "ais:readonly": ""} {
		if got := v.NamedPolicy(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestKeySwapUndoesNoRevocation(t *testing.T) {
	t.Parallel()
	key := func(name string, disabled bool) Key { return Key{AccessKey: name, User: "alice", Disabled: disabled} }
	on, off, fresh := key("a-on", false), key("b-off", true), key("c-new", false)
	for what, c := range map[string]struct {
		swap KeySwap
		want ais.Kind
	}{
		"by a disabled key":      {KeySwap{By: off.AccessKey, New: []Key{fresh}}, ais.Denied},
		"by a removed key":       {KeySwap{By: "gone", New: []Key{fresh}}, ais.Denied},
		"of a key that changed":  {KeySwap{Old: []Key{key("b-off", false)}, New: []Key{fresh}}, ais.Precondition},
		"of a removed key":       {KeySwap{Old: []Key{fresh}, New: []Key{fresh}}, ais.Precondition},
		"over another key":       {KeySwap{Old: []Key{on}, New: []Key{fresh, key("b-off", false)}}, ais.Exists},
		"beyond the user's keys": {KeySwap{New: []Key{fresh}, Max: 2}, ais.Precondition},
	} {
		v := &View{users: []*User{{Name: "alice"}}, keys: []*Key{&on, &off}}
		if _, err := c.swap.apply(v, 1); !ais.IsKind(err, c.want) || len(v.keys) != 2 {
			t.Errorf("%s: got %v and %d keys, want %v and no change", what, err, len(v.keys), c.want)
		}
	}
	v := &View{users: []*User{{Name: "alice"}}, keys: []*Key{&on, &off}}
	if _, err := (KeySwap{By: on.AccessKey, Old: []Key{on}, New: []Key{fresh}, Max: 1}).apply(v, 1); err != nil || len(v.keys) != 2 || v.keys[1].AccessKey != fresh.AccessKey {
		t.Errorf("a rotation above the limit: got %v and %v", err, v.keys)
	}
}

func TestUserQuotaSurvivesASnapshot(t *testing.T) {
	t.Parallel()
	v := scripted(t, 1)
	v, _, err := v.Apply(v.Index()+1, UserPut{User: User{Name: "alice", ID: "a1", QuotaBytes: 7}})
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := EncodeSnapshot(v)
	if err == nil {
		v, err = DecodeSnapshot(encoded)
	}
	if err != nil {
		t.Fatal(err)
	}
	if u := v.LimitedOwner(&ais.Bucket{Owner: "a1"}); u == nil || u.Quota() != (ais.Quota{Bytes: 7}) {
		t.Errorf("got %+v, want alice with her quota", u)
	}
}

func TestPolicyWaitsUntilTheRoleOfItsNameIsQualified(t *testing.T) {
	t.Parallel()
	v := NewView()
	v.groups = []*Group{{Name: "staff", Policies: []string{"admin"}, Revision: 1}}
	put := PolicyPut{Policy: PolicyDocument{Name: "admin"}}
	if err := CheckState(v, put); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("while a group has the role under this name: got %v, want Precondition", err)
	}
	for _, c := range v.QualifyRole("admin") {
		if _, err := c.apply(v, 2); err != nil {
			t.Fatal(err)
		}
	}
	if err := CheckState(v, put); err != nil || v.groups[0].Policies[0] != "ais:admin" {
		t.Errorf("afterwards: got %v and %+v", err, v.groups[0])
	}
}
