package identity_test

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/proxy/identity"
	"github.com/ais/ais/proxy/users"
	"github.com/ais/ais/test/nodetest"
)

type claims = map[string]any

// rig is a cluster with the provider corp, whose issuer the test controls.
type rig struct {
	*identity.Service
	t       *testing.T
	cluster *nodetest.Cluster
	people  *users.Directory
	now     time.Time

	issuer    *httptest.Server
	published atomic.Pointer[oidctest.Server]
	key       *ecdsa.PrivateKey
	keyID     string
}

func newRig(t *testing.T) *rig {
	t.Parallel()
	r := &rig{t: t, cluster: nodetest.New(t, 1), now: time.Now()}
	r.issuer = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) { r.published.Load().ServeHTTP(w, q) }))
	t.Cleanup(r.issuer.Close)
	r.rotate()
	key := make([]byte, 32)
	r.cluster.Apply(control.ClusterSecrets{Secrets: control.Secrets{CACert: key, CAKey: key, GossipKey: key, TicketKey: key}})
	r.Service = identity.New(identity.Config{Network: sockets.OS(), State: r.cluster.Nodes[0], Now: func() time.Time { return r.now }, Log: slog.New(slog.DiscardHandler),
		Key: func(context.Context) (*seal.Key, error) { return seal.New(key) }})
	r.people = users.New(r.cluster.Nodes[0], nil)
	r.define(func(*control.Provider) {}, "")
	return r
}

// rotate replaces the issuer's only key.
func (r *rig) rotate() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		r.t.Fatal(err)
	}
	r.key, r.keyID = key, rand.Text()
	s := &oidctest.Server{Algorithms: []string{oidc.ES256}, PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: r.keyID, Algorithm: oidc.ES256}}}
	s.SetIssuer(r.issuer.URL)
	r.published.Store(s)
}

func (r *rig) provider(change func(*control.Provider)) control.Provider {
	p := control.Provider{Name: "corp", ProviderSettings: control.ProviderSettings{Kind: "oidc", URL: r.issuer.URL, Audiences: []string{"ais"},
		CA:        string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: r.issuer.Certificate().Raw})),
		Variables: map[string]string{"team": "org.team"},
		Rules: []control.ProviderRule{
			{Match: map[string]string{"groups": "staff"}, Policies: []string{"readonly"}},
			{Match: map[string]string{"email": "*@example.com", "ref": "refs/*/main"}, Policies: []string{"writeonly"}},
		}}}
	change(&p)
	if old, err := r.view().Provider(p.Name); err == nil {
		p.Revision = old.Revision
	}
	return p
}

func (r *rig) view() *control.View { return r.cluster.Nodes[0].View() }

func (r *rig) define(change func(*control.Provider), secret string) control.Provider {
	r.t.Helper()
	p, err := r.Define(r.t.Context(), r.provider(change), secret)
	if err != nil {
		r.t.Fatal(err)
	}
	r.cluster.Apply(control.ProviderPut{Provider: p})
	return p
}

func (r *rig) payload(change claims) string {
	all := claims{"iss": r.issuer.URL, "aud": "ais", "sub": "alice", "exp": r.now.Add(time.Minute).Unix(), "groups": []string{"other", "staff"}}
	maps.Copy(all, change)
	text, err := json.Marshal(all)
	if err != nil {
		r.t.Fatal(err)
	}
	return string(text)
}

func (r *rig) token(change claims) string {
	return oidctest.SignIDToken(r.key, r.keyID, oidc.ES256, r.payload(change))
}

func (r *rig) present(token string) (*identity.Session, error) {
	return r.SignIn(r.t.Context(), identity.Proof{Token: token}, identity.Terms{Life: time.Hour})
}

func (r *rig) signIn(change claims) *identity.Session {
	r.t.Helper()
	s, err := r.present(r.token(change))
	if err != nil {
		r.t.Fatal(err)
	}
	return s
}

// wantPolicies checks how many policies a session has now; -1 means that it has ended.
func (r *rig) wantPolicies(s *identity.Session, want int, when string) {
	r.t.Helper()
	got := -1
	if u, ok := r.people.Login(s.Login.Key); ok {
		got = len(u.Policies)
	}
	if got != want {
		r.t.Errorf("%s: got %d policies, want %d", when, got, want)
	}
}

func TestRefusedTokens(t *testing.T) {
	r := newRig(t)
	encode := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }
	symmetric := encode(`{"alg":"HS256","kid":"`+r.keyID+`"}`) + "." + encode(r.payload(nil))
	mac := hmac.New(sha256.New, []byte("ais"))
	mac.Write([]byte(symmetric))
	parts := strings.Split(r.token(claims{"sub": "mallory"}), ".")
	for name, c := range map[string]struct {
		token string
		want  ais.Noun
	}{
		"issuer":           {r.token(claims{"iss": r.issuer.URL + "/other"}), identity.NounToken},
		"two issuers":      {r.token(claims{"iss": []string{"other", r.issuer.URL}}), identity.NounToken},
		"audience":         {r.token(claims{"aud": "other"}), identity.NounToken},
		"empty audience":   {r.token(claims{"aud": ""}), identity.NounToken},
		"expired":          {r.token(claims{"exp": r.now.Unix() - 1}), identity.NounExpired},
		"no expiry":        {r.token(claims{"exp": 0}), identity.NounExpired},
		"not yet valid":    {r.token(claims{"nbf": r.now.Add(time.Hour).Unix()}), identity.NounToken},
		"no subject":       {r.token(claims{"sub": ""}), identity.NounToken},
		"algorithm none":   {encode(`{"alg":"none"}`) + "." + encode(r.payload(nil)) + ".", identity.NounToken},
		"algorithm HS256":  {symmetric + "." + encode(string(mac.Sum(nil))), identity.NounToken},
		"changed payload":  {parts[0] + "." + encode(r.payload(nil)) + "." + parts[2], identity.NounToken},
		"no token":         {"hello", identity.NounToken},
		"unmapped":         {r.token(claims{"groups": "staffer"}), ais.NounUser},
		"half of a rule":   {r.token(claims{"groups": nil, "email": "a@example.com", "ref": "refs/heads/main2"}), ais.NounUser},
		"unverified email": {r.token(claims{"groups": nil, "email": "a@example.com", "ref": "refs/heads/main", "email_verified": false}), ais.NounUser},
		"control in name":  {r.token(claims{"sub": "a\nb"}), ais.NounUser},
	} {
		if _, err := r.present(c.token); !ais.IsKind(err, ais.Denied) || ais.NounOf(err) != c.want {
			t.Errorf("%s: got %v (%s), want a refusal of %q", name, err, ais.NounOf(err), c.want)
		}
	}
	if logins := r.view().Logins(); len(logins) > 0 {
		t.Errorf("a refused token left the login %+v", logins[0])
	}
	r.signIn(nil)
}

func TestKeyRotationAndOutage(t *testing.T) {
	r := newRig(t)
	session, old := r.signIn(nil), r.token(nil)
	r.rotate()
	r.signIn(nil)
	if _, err := r.present(old); ais.NounOf(err) != identity.NounToken {
		t.Errorf("a token of the replaced key: got %v", err)
	}
	old = r.token(claims{"exp": r.now.Add(time.Hour).Unix()})
	r.rotate()
	r.now = r.now.Add(11 * time.Minute)
	if _, err := r.present(old); ais.NounOf(err) != identity.NounToken {
		t.Errorf("a token of a withdrawn key, before the new one was used: got %v", err)
	}

	r.issuer.Close()
	r.signIn(nil) // the key is cached
	r.rotate()
	if _, err := r.present(r.token(nil)); !ais.IsKind(err, ais.Unavailable) || strings.Contains(err.Error(), "127.0.0.1") {
		t.Errorf("an unknown key during an outage: got %v, want Unavailable without the provider's address", err)
	}
	r.wantPolicies(session, 1, "during the outage")
}

func TestLoginsFollowClaimsAndRules(t *testing.T) {
	r := newRig(t)
	reader := r.signIn(claims{"org": claims{"team": "red"}, "preferred_username": "Alice"})
	both := r.signIn(claims{"email": "a@example.com", "ref": "refs/heads/main"})
	r.wantPolicies(reader, 1, "after a stronger token of the same subject")
	r.wantPolicies(both, 2, "two rules match")
	if u, _ := r.people.Login(reader.Login.Key); u.ID != "corp:alice" || u.DisplayName != "Alice" || !reflect.DeepEqual(u.Tags["team"], []string{"red"}) {
		t.Errorf("got the user %+v", u)
	}
	before := r.view().Index()
	if again := r.signIn(claims{"email": "a@example.com", "ref": "refs/heads/main", "jti": "2"}); again.Login.Key != both.Login.Key || r.view().Index() != before {
		t.Error("a repeated sign-in changed the control state")
	}
	text, err := control.EncodeSnapshot(r.view())
	if err != nil {
		t.Fatal(err)
	}
	if back, err := control.DecodeSnapshot(text); err != nil || !reflect.DeepEqual(back.Logins(), r.view().Logins()) || !reflect.DeepEqual(back.Providers(), r.view().Providers()) {
		t.Errorf("a snapshot changed the logins or providers: %v", err)
	}

	r.define(func(p *control.Provider) { p.Rules = p.Rules[1:] }, "")
	r.wantPolicies(reader, -1, "its only rule is gone")
	r.wantPolicies(both, 1, "one of its rules is gone")
	r.cluster.Apply(control.ProviderDelete{Name: "corp"})
	r.define(func(p *control.Provider) { p.SessionMax = "20m" }, "")
	short := r.signIn(nil)
	r.wantPolicies(both, -1, "the provider was removed and added again")
	if life := short.Expiry.Sub(r.now); life > 20*time.Minute {
		t.Errorf("got a life of %s, want at most session_max", life)
	}
	r.now = r.now.Add(2 * time.Hour)
	r.signIn(claims{"sub": "bob"})
	r.wantPolicies(short, -1, "the login has expired")
}

func TestMappedGroupCannotBeRemoved(t *testing.T) {
	r := newRig(t)
	r.cluster.Apply(control.GroupPut{Group: control.Group{Name: "g", Policies: []string{"readonly", "writeonly"}}})
	r.define(func(p *control.Provider) {
		p.Name, p.Audiences = "second", []string{"second"}
		p.Rules = []control.ProviderRule{{Match: map[string]string{"sub": "*"}, Groups: []string{"g"}}}
	}, "")
	s := r.signIn(claims{"aud": "second"})
	if r.wantPolicies(s, 2, "a group"); s.User() != "second:alice" {
		t.Errorf("got %s, want the user of the provider with that audience", s.User())
	}
	if _, _, err := r.cluster.Nodes[0].Propose(t.Context(), control.GroupDelete{Name: "g"}); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("remove the group: got %v", err)
	}
}

func TestDefine(t *testing.T) {
	r := newRig(t)
	ldap := control.ProviderSettings{Kind: "ldap", URL: "ldaps://127.0.0.1:1", UserBase: "dc=a"}
	for want, change := range map[string]func(*control.Provider){
		"certificate":          func(p *control.Provider) { p.CA = "" },
		"did not match":        func(p *control.Provider) { p.URL += "/" },
		"must be an https URL": func(p *control.Provider) { p.URL = "http://sso.invalid" },
		"takes no credentials": func(p *control.Provider) { p.URL = "https://a:b@127.0.0.1:1" },
		"needs a client id":    func(p *control.Provider) { p.Audiences = nil },
		"takes no bind_dn":     func(p *control.Provider) { p.UserBase = "dc=a" },
		"15m to 12h":           func(p *control.Provider) { p.SessionMax = "13h" },
		"use up to 64":         func(p *control.Provider) { p.Name = "a:b" },
		"rule 1 needs":         func(p *control.Provider) { p.Rules[0].Match = nil },
		"its password":         func(p *control.Provider) { p.ProviderSettings = ldap; p.BindDN = "cn=a" },
		"filter":               func(p *control.Provider) { p.ProviderSettings = ldap; p.UserFilter = "(a=b" },
	} {
		if _, err := r.Define(t.Context(), r.provider(change), ""); !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error about %q", err, want)
		}
	}
	client := func(id string) func(*control.Provider) { return func(p *control.Provider) { p.ClientID = id } }
	if p := r.define(client("one"), "hidden"); p.Sealed == nil || bytes.Contains(p.Sealed, []byte("hidden")) {
		t.Errorf("the secret is stored as %q", p.Sealed)
	}
	if r.define(client("one"), "").Sealed == nil || r.define(client("two"), "").Sealed != nil {
		t.Error("want the secret to be kept for the same client, and dropped for another")
	}
}
