package identity_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/identity"
)

// vendor says how an imitation of an OpenID Connect provider differs from the others.
type vendor struct {
	path          string // of the issuer
	oneCredential bool   // it refuses client_id in a form beside an Authorization header
	idInForm      bool   // its device endpoint reads client_id only from the form
	devicePKCE    bool
	throttled     claims // if set, the device endpoint sends it with status 429
	token, info   claims
	graph         []string // the groups that Microsoft Graph tells a client with the scope User.Read
}

// imitation approves every sign-in of a client that follows its vendor's rules.
type imitation struct {
	vendor
	*rig
	url, secret string

	mu       sync.Mutex
	began    url.Values // the parameters of the sign-in in progress
	requests map[string]int
}

func imitate(r *rig, v vendor, secret string) *imitation {
	m := &imitation{vendor: v, rig: r, secret: secret, requests: map[string]int{}}
	server := httptest.NewUnstartedServer(m)
	m.url = "http://" + server.Listener.Addr().String()
	server.Start()
	r.t.Cleanup(server.Close)
	return m
}

func (m *imitation) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests[q.URL.Path]++
	status, reply := m.answer(q)
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(reply) // the client reports a broken reply
}

func (m *imitation) answer(q *http.Request) (int, claims) {
	switch q.URL.Path {
	case strings.TrimSuffix(m.path, "/") + "/.well-known/openid-configuration":
		return http.StatusOK, claims{"issuer": m.url + m.path, "jwks_uri": m.issuer.URL + "/keys", "id_token_signing_alg_values_supported": []string{oidc.ES256},
			"authorization_endpoint": m.url + "/authorize", "token_endpoint": m.url + "/token", "device_authorization_endpoint": m.url + "/device",
			"userinfo_endpoint": m.url + "/oidc/userinfo", "token_endpoint_auth_methods_supported": []string{"client_secret_post", "client_secret_basic"}}
	case "/oidc/userinfo":
		info := claims{"sub": "alice"}
		maps.Copy(info, m.info)
		return http.StatusOK, info
	case "/v1.0/me/getMemberObjects":
		if q.Header.Get("Authorization") != "Bearer access" || !strings.Contains(m.began.Get("scope"), "User.Read") {
			return http.StatusForbidden, nil
		}
		return http.StatusOK, claims{"value": m.graph}
	}
	if why := m.objection(q); why != "" {
		return http.StatusBadRequest, claims{"error": "invalid_request", "error_description": why}
	}
	if q.URL.Path == "/device" && m.throttled != nil {
		return http.StatusTooManyRequests, m.throttled
	}
	if q.URL.Path == "/device" {
		m.began = q.PostForm
		return http.StatusOK, claims{"device_code": "code", "user_code": "WDJB", "verification_uri": m.url + "/activate", "expires_in": 600}
	}
	token := claims{"iss": m.url + m.path, "nonce": m.began.Get("nonce"), "groups": nil}
	maps.Copy(token, m.vendor.token)
	return http.StatusOK, claims{"access_token": "access", "id_token": m.rig.token(token)}
}

func (m *imitation) objection(q *http.Request) string {
	id, secret, basic := q.BasicAuth()
	inForm := q.PostFormValue("client_id")
	device := q.URL.Path == "/device"
	if !basic || device && m.idInForm {
		id = inForm
	}
	switch {
	case m.oneCredential && basic && inForm != "":
		return "Cannot supply multiple client credentials."
	case id != "ais" || secret != m.secret:
		return "unknown client"
	case device && m.devicePKCE && q.PostFormValue("code_challenge_method") != "S256":
		return "Missing parameter: code_challenge_method"
	case device:
	case q.PostFormValue("code")+q.PostFormValue("device_code") != "code":
		return "unknown code"
	case m.began.Has("code_challenge") && m.began.Get("code_challenge") != oauth2.S256ChallengeFromVerifier(q.PostFormValue("code_verifier")):
		return "wrong verifier"
	}
	return ""
}

// walk goes through the code flow, or without a redirect URI the device flow.
func (m *imitation) walk(redirectURI string) error {
	start, err := m.Begin(m.t.Context(), "corp", redirectURI)
	if err != nil {
		return err
	}
	proof := identity.Proof{DeviceCode: start.DeviceCode}
	if redirectURI != "" {
		page, err := url.Parse(start.URL)
		if err != nil {
			return err
		}
		m.mu.Lock()
		m.began = page.Query()
		m.mu.Unlock()
		proof = identity.Proof{Code: "code", Verifier: start.Verifier, RedirectURI: redirectURI}
	}
	_, err = m.SignIn(m.t.Context(), proof, identity.Terms{})
	return err
}

func TestVendors(t *testing.T) {
	const groupID = "0b6c1f52-7d0e-4c57-9f3a-2f1d8e6a4b90"
	okta := vendor{oneCredential: true, info: claims{"groups": []string{"Everyone", "staff"}}}
	keycloak := vendor{path: "/realms/corp", devicePKCE: true, token: claims{"groups": []string{"/staff"}, "realm_access": claims{"roles": []string{"ops"}}}}
	entra := vendor{path: "/tenant/v2.0", idInForm: true, token: claims{"oid": "object", "groups": []string{groupID}}}
	overflow := vendor{path: "/tenant/v2.0", idInForm: true, graph: []string{"other", groupID}, token: claims{"roles": []string{"ops"},
		"_claim_names": claims{"groups": "src1"}, "_claim_sources": claims{"src1": claims{"endpoint": "/getMemberObjects"}}}}
	authentik := vendor{path: "/application/o/ais/", idInForm: true, token: claims{"groups": []string{"staff"}, "email": "alice@corp.test", "email_verified": false}}
	for name, c := range map[string]struct {
		vendor                                   vendor
		secret, match, scope, nameClaim, refusal string
	}{
		"Okta":                          {vendor: okta, secret: "s", match: "groups=staff"},
		"Okta, public":                  {vendor: okta, match: "groups=staff"},
		"Keycloak":                      {vendor: keycloak, secret: "s", match: "groups=/staff"},
		"Keycloak, public":              {vendor: keycloak, match: "realm_access.roles=ops"},
		"Entra":                         {vendor: entra, match: "groups=" + groupID, nameClaim: "oid"},
		"Entra, overflow":               {vendor: overflow, match: "groups=" + groupID, scope: "User.Read"},
		"Entra, overflow of a stranger": {vendor: overflow, match: "groups=third", scope: "User.Read", refusal: "no rule"},
		"Entra, overflow without scope": {vendor: overflow, match: "groups=" + groupID, refusal: "too many groups"},
		"Entra, overflow with roles":    {vendor: overflow, match: "roles=ops"},
		"Authentik":                     {vendor: authentik, secret: "s", match: "groups=staff"},
		"Authentik, rule on email":      {vendor: authentik, match: "email=*@corp.test", refusal: "email_verified: false"},
		"Authentik, named by email":     {vendor: authentik, match: "groups=staff", nameClaim: "email", refusal: "email_verified: false"},
	} {
		t.Run(name, func(t *testing.T) {
			m := imitate(newRig(t), c.vendor, c.secret)
			claim, pattern, _ := strings.Cut(c.match, "=")
			m.define(func(p *control.Provider) {
				p.ProviderSettings = control.ProviderSettings{Kind: "oidc", URL: m.url + m.path, CA: p.CA, ClientID: "ais", Scopes: strings.Fields(c.scope),
					NameClaim: c.nameClaim, Rules: []control.ProviderRule{{Match: map[string]string{claim: pattern}, Policies: []string{"readonly"}}}}
			}, c.secret)
			for flow, redirectURI := range map[string]string{"code": m.url + "/_console/", "device": ""} {
				err := m.walk(redirectURI)
				if c.refusal == "" && err != nil || c.refusal != "" && (!ais.IsKind(err, ais.Denied) || !strings.Contains(err.Error(), c.refusal)) {
					t.Errorf("%s flow: got %v, want the refusal %q", flow, err, c.refusal)
				}
			}
		})
	}
}

func TestALimitOnDeviceSignInsIsNamed(t *testing.T) {
	for name, reply := range map[string]claims{"with a code": {"error": "slow_down"}, "without one": {}} {
		t.Run(name, func(t *testing.T) {
			m := imitate(newRig(t), vendor{throttled: reply}, "")
			m.define(func(p *control.Provider) {
				p.URL = m.url
				p.ClientID = "ais"
			}, "")
			if err := m.walk(""); err == nil || !strings.Contains(err.Error(), "limits how many device sign-ins") {
				t.Errorf("got %v, want the limit named", err)
			}
		})
	}
}

func TestMissingGroupsEscapeNoDeny(t *testing.T) {
	r := newRig(t)
	overflow := claims{"groups": nil, "hasgroups": true, "email": "a@example.com", "ref": "refs/heads/main"}
	r.signIn(overflow) // the rule on groups only allows
	r.cluster.Apply(control.PolicyPut{Policy: control.PolicyDocument{Name: "barred", Document: `{"Statement":[{"Effect":"Deny","Action":"*","Resource":"*"}]}`}})
	r.define(func(p *control.Provider) { p.Rules[0].Policies = []string{"barred"} }, "")
	if _, err := r.present(r.token(overflow)); !ais.IsKind(err, ais.Denied) || !strings.Contains(err.Error(), "too many groups") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestSimultaneousFirstExchanges(t *testing.T) {
	r := newRig(t)
	m := imitate(r, vendor{}, "")
	r.define(func(p *control.Provider) { p.URL = m.url }, "")
	token := r.token(claims{"iss": m.url})
	var started, ended sync.WaitGroup
	m.mu.Lock() // the provider answers when all have started
	clear(m.requests)
	for range 100 {
		started.Add(1)
		ended.Go(func() {
			started.Done()
			if _, err := r.present(token); err != nil {
				t.Error(err)
			}
		})
	}
	started.Wait()
	m.mu.Unlock()
	ended.Wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	if got := m.requests["/.well-known/openid-configuration"]; got != 1 {
		t.Errorf("got %d downloads of the metadata, want 1", got)
	}
}
