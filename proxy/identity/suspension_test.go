package identity_test

import (
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
)

// giveAliceAKey returns a function that rechecks the directory, and then checks the state of her key.
func giveAliceAKey(r *rig) func(want string) {
	session := r.wantLogon("alice", aliceDN, true)
	r.cluster.Apply(control.KeyPut{Key: control.Key{AccessKey: "ALICE", Secret: "alice-secret", User: session.User(),
		Login: session.Login.Key, ExpiryUnix: r.now.AddDate(0, 1, 0).UnixMilli()}})
	return func(want string) {
		r.t.Helper()
		r.RecheckOverdue(r.t.Context(), r.view().Providers()[0])
		got := "removed"
		if _, ok := r.people.Login(session.Login.Key); ok {
			got = "working"
		} else if _, ok := r.view().Key("ALICE"); ok {
			got = "suspended"
		}
		if got != want {
			r.t.Fatalf("the key is %s, want it %s", got, want)
		}
	}
}

func TestKeysOutlastALockoutAndAnOutage(t *testing.T) {
	for _, attribute := range []string{"msDS-User-Account-Control-Computed", "fails"} {
		t.Run(attribute, func(t *testing.T) {
			r := newRig(t)
			s := joinDomain(r, "groups=Domain Users")
			wantKey := giveAliceAKey(r)
			s.set(aliceDN, attribute, "16")
			wantKey("suspended")
			before := r.view().GrantIndex()
			wantKey("suspended")
			if r.view().GrantIndex() != before {
				t.Error("a suspended user has caused another suspension")
			}
			s.set(aliceDN, attribute, "")
			wantKey("working")

			s.set(aliceDN, attribute, "16")
			wantKey("suspended")
			s.set(aliceDN, "employeeType", "former")
			wantKey("removed")
		})
	}
}

func TestDisablingCoversEveryNameOfAnEntry(t *testing.T) {
	r := newRig(t)
	joinDomain(r, "groups=Domain Users").set(aliceDN, "sAMAccountName", "asmith\nalice")
	wantKey := giveAliceAKey(r)
	r.cluster.Apply(control.SignOnSwitch{Name: "corp:asmith", Disabled: true})
	r.wantLogon("alice", aliceDN, false)
	wantKey("suspended")
	r.cluster.Apply(control.SignOnSwitch{Name: "corp:asmith"})
	wantKey("working")
}

func TestSignInOfAKeyHolderIsRecorded(t *testing.T) {
	r := newRig(t)
	joinDomain(r, "groups=Domain Users")
	giveAliceAKey(r)
	r.now = r.now.Add(48 * time.Hour)
	r.wantLogon("alice", aliceDN, true)
	if known, _ := control.FindSignOnUser(r.view(), "corp:alice"); known.SeenUnix != r.now.UnixMilli() {
		t.Errorf("the last sign-in: got %s, want %s", time.UnixMilli(known.SeenUnix), r.now)
	}
}
