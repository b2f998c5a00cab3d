package sitesettings

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
)

func upgradedPair(t *testing.T) (first, second *site) {
	first, second = newPair(t)
	for _, s := range []*site{first, second} {
		s.restore(strings.Replace(s.backup(), `"level":8`, `"level":10`, 1))
	}
	first.turn(true, Request{})
	return first, second
}

func TestLimitsAndRolesAreCarried(t *testing.T) {
	t.Parallel()
	first, second := upgradedPair(t)
	const narrow = `{"Statement":{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}}`
	first.do(control.UserPut{User: control.User{Name: "carol", ID: "c1", Policies: []string{"monitor"}, QuotaBytes: 7}},
		control.KeyPut{Key: control.Key{AccessKey: "narrow", User: "carol", Secret: "narrow-secret", Policy: narrow, ExpiryUnix: 9}})
	second.policy("monitor", "*")
	first.send(second)
	if k, _ := second.View().Key("narrow"); k == nil || k.Policy != narrow || k.ExpiryUnix != 9 {
		t.Errorf("got %+v, want the key with its limits", k)
	}
	if u, _ := second.View().User("carol"); u == nil || u.QuotaBytes != 7 || !slices.Equal(u.Policies, []string{"ais:monitor"}) {
		t.Errorf("got %+v, want the quota, and the role instead of the stored policy", u)
	}
}

func TestStoredPolicyDoesNotBecomeARole(t *testing.T) {
	t.Parallel()
	first, second := upgradedPair(t)
	first.policy("admin", "Get*")
	first.do(control.UserPut{User: control.User{Name: "carol", ID: "c1", Policies: []string{"admin"}}})
	second.do(control.UserPut{User: control.User{Name: "dave", ID: "d1", Policies: []string{"admin"}}})
	first.pass(second.receiver())
	second.has(true, "user/alice")
	second.has(false, "policy/admin", "user/carol")
}

func TestStoredPolicyDoesNotReplaceTheRoleOfAProvider(t *testing.T) {
	t.Parallel()
	first, second := upgradedPair(t)
	first.policy("monitor", "*")
	second.do(control.ProviderPut{Provider: control.Provider{Name: "corp", ProviderSettings: control.ProviderSettings{Kind: control.ProviderOIDC,
		Rules: []control.ProviderRule{{Match: map[string]string{"sub": "*"}, Policies: []string{"monitor"}}}}}})
	first.pass(second.receiver())
	second.has(true, "user/alice")
	second.has(false, "policy/monitor")
}
