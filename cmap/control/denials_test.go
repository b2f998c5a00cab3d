package control

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

func TestADenyOutlastsTheKeyOrAddressThatItNames(t *testing.T) {
	t.Parallel()
	for _, level := range []uint32{levelLastingDenials - 1, levelLastingDenials} {
		for _, alias := range []string{"APP", "alice@example.org"} {
			p := populate(t)
			p.v.level = level
			withEmail := func(email string) Command {
				u := *p.v.users[0]
				u.Email = email
				return UserPut{u}
			}
			p.do(withEmail("alice@example.org"))
			want := naming("Deny", "Principal", "alice")
			if level < levelLastingDenials {
				want = naming("Deny", "Principal", alias)
			}
			if got := p.policyAfter(naming("Deny", "Principal", alias), KeyDelete{"APP"}, withEmail("")); got != want {
				t.Errorf("level %d: got %s, want %s", level, got, want)
			}
		}
	}
}

func TestADenyOutlastsAKeyInAFullPolicy(t *testing.T) {
	t.Parallel()
	p := populate(t)
	p.v.level = levelLastingDenials
	full := naming("Deny", "Principal", strings.Repeat(`APP","`, policy.DocumentMax/7)+"APP")
	got := p.policyAfter(full, KeyDelete{"APP"})
	want := `{"Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::data"}]}`
	if _, err := policy.LoadBucket([]byte(got), "data"); err != nil || got != want {
		t.Errorf("got %.200s, %v, want a Deny for all, because the user's name does not fit", got, err)
	}
}

func TestARemovalCanNameItsRevision(t *testing.T) {
	t.Parallel()
	p := populate(t)
	seen := UserDelete{Name: "alice", Removal: Removal{Revision: p.v.users[0].Revision}}
	p.do(UserPut{*p.v.users[0]})
	if _, _, err := p.v.Apply(p.v.index+1, seen); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("after a change: got %v, want a refusal", err)
	}
	seen.Revision = p.v.users[0].Revision
	if p.do(seen); len(p.v.users) > 0 {
		t.Error("the user has stayed")
	}
}
