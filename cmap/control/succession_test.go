package control

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// populated is a state with a user and two providers. It passes through a snapshot after each command.
type populated struct {
	t *testing.T
	v *View
}

func putAlice(id string) Command { return UserPut{User{Name: "alice", ID: id}} }

func putAppKey(user string) Command {
	return KeyPut{Key{AccessKey: "APP", Secret: "app-secret", User: user}}
}

func putProvider(name, kind, url string) Command {
	return ProviderPut{Provider{Name: name, ProviderSettings: ProviderSettings{Kind: kind, URL: url}}}
}

func populate(t *testing.T) *populated {
	p := &populated{t, NewView()}
	p.v.level = levelUserLifecycle
	p.do(ClusterInit{Cluster: 1}, putAlice("a1"), putAppKey("alice"), putProvider("corp", ProviderOIDC, "first"), putProvider("staff", ProviderLDAP, "first"))
	return p
}

func (p *populated) do(commands ...Command) {
	p.t.Helper()
	for _, c := range commands {
		next, _, err := p.v.Apply(p.v.index+1, c)
		if err == nil {
			p.v, err = DecodeSnapshot(stateBytes(p.t, next))
		}
		if err != nil {
			p.t.Fatalf("%+v: %v", c, err)
		}
	}
}

func (p *populated) signIn(provider, name, displayName string) {
	at, _ := p.v.Provider(provider)
	p.do(LoginPut{Revision: at.Revision, NowUnix: 1, Login: Login{"login/" + name, provider, name, displayName, Claims{"sub": {name}}, 2}})
}

func (p *populated) policyAfter(document string, commands ...Command) string {
	p.do(BucketCreate{Bucket: ais.Bucket{Name: "data", Properties: map[string]string{access.PolicyProperty: document}}})
	p.do(commands...)
	b, _ := p.v.Bucket("data")
	return b.Properties[access.PolicyProperty]
}

func naming(effect, element, principal string) string {
	return fmt.Sprintf(`{"Statement": [{"Effect": %q, %q: {"AWS": [ "root", "%s" ]}, "Action": "s3:*", "Resource": "arn:aws:s3:::data"}]}`, effect, element, principal)
}

func TestNoGrantPassesToALaterHolder(t *testing.T) {
	t.Parallel()
	newAlice := []Command{UserDelete{Name: "alice"}, putAlice("a2"), putAppKey("alice")}
	for _, c := range []struct {
		principal string
		commands  []Command
		kept      bool
	}{
		{"alice", newAlice, false},
		{`\u0061lice`, newAlice, false},
		{"arn:aws:iam::000000000000:user/alice", newAlice, false},
		{"APP", newAlice, false},
		{"APP", []Command{KeyDelete{"APP"}, putAppKey("alice")}, true},
		{"APP", []Command{UserPut{User{Name: "APP", ID: "other"}}}, false},
		{"left", []Command{UserPut{User{Name: "left", ID: "other"}}}, false},
		{"corp:bob", []Command{ProviderDelete{"corp"}, putProvider("corp", ProviderOIDC, "first")}, true},
		{"corp:bob", []Command{ProviderDelete{"corp"}, putProvider("corp", ProviderOIDC, "second")}, false},
		{"corp:bob", []Command{SignOnDelete{"corp:Bob"}}, true},
		{"staff:bob", []Command{SignOnDelete{"staff:Bob"}}, false},
	} {
		for document, kept := range map[string]bool{
			naming("Allow", "Principal", c.principal):   c.kept,
			naming("Deny", "NotPrincipal", c.principal): c.kept,
			naming("Deny", "Principal", c.principal):    true,
		} {
			got := populate(t).policyAfter(document, c.commands...)
			if _, err := policy.LoadBucket([]byte(got), "data"); err != nil || (got == document) != kept || !strings.Contains(got, `"root"`) {
				t.Errorf("%s after %+v: got %s, %v, want it unchanged: %t", document, c.commands, got, err, kept)
			}
			newest := populate(t)
			newest.v.level = feature.Newest
			if got := newest.policyAfter(document, c.commands...); !kept && strings.Contains(got, `"`+c.principal+`"`) {
				t.Errorf("%s after %+v at the newest level: got %s, want it without that principal", document, c.commands, got)
			}
		}
	}
}

// The parser skips all blanks of Unicode around a document, and JSON has only four of them.
func TestBlanksAroundAPolicyHideNoName(t *testing.T) {
	t.Parallel()
	for _, blank := range []string{"\f", "\v", "\u00a0", "\u2028"} {
		after := func(level uint32, document string, c Command) string {
			p := populate(t)
			p.v.level = level
			return p.policyAfter(blank+document+blank, c)
		}
		grant := naming("Allow", "Principal", "alice")
		if got := after(levelSelectiveRewrites, grant, UserDelete{Name: "alice"}); strings.Contains(got, `"alice"`) {
			t.Errorf("got %q, want no grant for the next alice", got)
		}
		got := after(levelSelectiveRewrites, naming("Deny", "Principal", "APP"), KeyDelete{"APP"})
		if want := naming("Deny", "Principal", "alice"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := after(levelSelectiveRewrites-1, grant, UserDelete{Name: "alice"}); got != blank+grant+blank {
			t.Errorf("got %q, want the effect that an old log had", got)
		}
	}
}

func TestRewrittenPolicyStaysWithinItsLimit(t *testing.T) {
	t.Parallel()
	got := populate(t).policyAfter(naming("Allow", "Principal", strings.Repeat(`alice","`, 1000)+"alice"), UserDelete{Name: "alice"})
	if _, err := policy.LoadBucket([]byte(got), "data"); err != nil || strings.Contains(got, "alice") {
		t.Errorf("got %.200s, %v", got, err)
	}
}

func TestEscapesHideNoName(t *testing.T) {
	t.Parallel()
	if got, want := unescaped(`"group\/\u0061 \\u0061 \""`), `"group/a \u0061 ""`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Any user can write policies and change keys, and must not stall the control state by that.
func TestUnaffectedPoliciesAreNotParsed(t *testing.T) {
	const principals = 1000
	p := populate(t)
	p.policyAfter(naming("Allow", "Principal", strings.Repeat(`\u0061lice","`, principals)+"APP"))
	alice, _ := p.v.User("alice")
	for _, c := range []Command{putAppKey("alice"), UserPut{*alice}, KeyPut{Key{AccessKey: "NEW", Secret: "new-secret", User: "alice"}}} {
		allocations := testing.AllocsPerRun(10, func() {
			if _, _, err := p.v.Apply(p.v.index+1, c); err != nil {
				t.Fatal(err)
			}
		})
		if allocations > principals {
			t.Errorf("%+v: got %.0f allocations, want fewer than one for each principal", c, allocations)
		}
	}
}

func TestAnOldLogRemembersNoUsers(t *testing.T) {
	t.Parallel()
	p := populate(t)
	p.v.level = levelUserLifecycle - 1
	p.signIn("corp", "1", "bob")
	if _, err := FindUser(p.v, "corp:bob"); err != nil {
		t.Error(err)
	}
	document := naming("Allow", "Principal", "alice")
	if p.policyAfter(document, UserDelete{Name: "alice"}, ProviderDelete{"staff"}) != document || len(p.v.signOns)+len(p.v.generations) > 0 {
		t.Error("the state differs from that of an older node")
	}
}

func TestResolvingUserNames(t *testing.T) {
	t.Parallel()
	p := populate(t)
	for name, displayName := range map[string]string{"1": "bob", "2": "twin", "3": "Twin", "4": "1", "5": "ghost"} {
		p.signIn("corp", name, displayName)
	}
	p.signIn("staff", "JSmith", "J")
	p.do(LoginUpdate{Provider: "corp"}, BucketCreate{Bucket: ais.Bucket{Name: "data", Owner: "corp:ghost"}})
	nameOf := func(u *User, err error) string {
		if err != nil {
			return ""
		}
		return u.Name
	}
	for name, want := range map[string][2]string{ // found, and granted to
		"a1":                       {"alice", "alice"},
		"arn:aws:iam:::user/alice": {"alice", "alice"},
		"staff:jsmith":             {"staff:JSmith", "staff:JSmith"},
		"corp:1":                   {"corp:1", "corp:1"},
		"corp:bob":                 {"corp:1", ""},
		"corp:twin":                {"", ""},
		"corp:ghost":               {"", "corp:ghost"},
		"corp:new":                 {"", "corp:new"},
		"other:bob":                {"", ""},
	} {
		grantee, warning, err := FindGrantee(p.v, name)
		got := [2]string{nameOf(FindUser(p.v, name)), nameOf(grantee, err)}
		if got != want || (warning != "") != (name == "corp:new") {
			t.Errorf("%s: got %q and the warning %q, want %q", name, got, warning, want)
		}
	}
}
