package sitesettings

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

func pairAtUsersLevel(t *testing.T) (first, second *site) {
	first, second = newPair(t)
	for _, s := range []*site{first, second} {
		s.restore(strings.Replace(s.backup(), `"level":8`, `"level":13`, 1))
	}
	first.turn(true, Request{})
	first.do(control.KeyPut{Key: control.Key{AccessKey: "child", User: "bob", Secret: "child-secret", Parent: "bob-key"}})
	return first, second
}

func TestDisablingIsCarried(t *testing.T) {
	first, second := pairAtUsersLevel(t)
	const pod = "ci:repo:team/app"
	for _, disabled := range []bool{true, false} {
		alice := *must(control.FindUser(first.View(), "alice"))
		alice.Disabled = disabled
		first.do(control.UserPut{User: alice}, control.SignOnSwitch{Name: pod, Disabled: disabled})
		first.key("bob-key", "bob", disabled)
		first.send(second)
		second.has(disabled, "user/"+pod)
		u, _ := second.View().User("alice")
		k, _ := second.View().Key("child")
		if u.Disabled != disabled || k.Disabled != disabled {
			t.Errorf("got %+v and %+v, want them disabled: %t", u, k, disabled)
		}
	}
}

func TestMemberOfADisabledGroupIsDisabledAtTheOtherSite(t *testing.T) {
	first, second := pairAtUsersLevel(t)
	alice := *must(control.FindUser(first.View(), "alice"))
	alice.Groups = []string{"away"}
	first.do(control.GroupPut{Group: control.Group{Name: "away", Disabled: true}}, control.UserPut{User: alice})
	first.send(second)
	if u, _ := second.View().User("alice"); !u.Disabled {
		t.Errorf("got %+v, want her disabled", u)
	}
}

func TestRemovedGranteeIsNoConflict(t *testing.T) {
	first, second := pairAtUsersLevel(t)
	grant := func(user string) {
		first.bucket("orders", func(b *ais.Bucket) {
			b.Properties[access.PolicyProperty] = `{"Statement":{"Effect":"Allow","Principal":"` + user + `","Action":"s3:*","Resource":"arn:aws:s3:::orders"}}`
		})
		first.send(second)
		second.equals(first)
	}
	grant("bob")
	first.do(control.UserDelete{Name: "bob"})
	grant("alice")
}

func TestFailbackKeepsTheChildOfARotatedKey(t *testing.T) {
	first, second := pairAtUsersLevel(t)
	first.send(second)
	first.turn(false, Request{})
	second.do(control.KeyDelete{AccessKey: "bob-key"})
	second.turn(true, Request{})
	second.send(first)
	first.has(true, "key/child")
	first.has(false, "key/bob-key")
}
