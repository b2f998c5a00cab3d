package integration

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ais/ais/api"
)

// storeRoles stores a user with a role, and one with a full quota whose key is rotated.
func (d *releaseData) storeRoles() {
	d.createUser("WATCHER", `"name": "watcher", "policies": ["monitor"]`)
	d.createUser("TENANT", `"name": "tenant", "quota_objects": 1`)
	d.configure("PUT /tenant", "")
	v, _ := d.put("/tenant/first", 1000)
	var rotated api.AccessKey
	importOK(d.t, json.Unmarshal(d.do("POST /v1/keys/TENANT/rotate", `{"grace": "24h"}`).body, &rotated))
	d.configure("PATCH /v1/buckets/tenant", `{"owner": "tenant"}`)
	get := compatCall("GET "+v.key, "")
	d.expect(
		compatCall("GET /v1/config", "").as("WATCHER").wantStatus("200"),
		compatCall("PATCH /v1/config", `{"ec.idle": "3h"}`).as("WATCHER").wantStatus("403"),
		get.as("WATCHER").wantStatus("403 AccessDenied"),
		get.as("TENANT").wantContent(v),
		get.with(credentials.Value{AccessKeyID: rotated.AccessKey, SecretAccessKey: rotated.SecretKey}).wantContent(v),
		compatCall("PUT /tenant/second", "x").as("TENANT").wantStatus("403 QuotaExceeded"),
	)
}

func (d *releaseData) createUser(key, fields string) {
	d.configure("POST /v1/users", fmt.Sprintf(`{%s, "access_key": %q, "secret_key": %q}`, fields, key, compatSecret(key)))
}

// compatSessions is an OpenID provider, and temporary credentials that may only read.
type compatSessions struct {
	*releaseData
	idToken  string
	object   value
	sessions []credentials.Value
}

func (d *releaseData) storeSessions() *compatSessions {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	importOK(d.t, err)
	keys := &oidctest.Server{Algorithms: []string{oidc.ES256}, PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: oidc.ES256}}}
	issuer := httptest.NewUnstartedServer(keys)
	keys.SetIssuer("http://" + issuer.Listener.Addr().String())
	issuer.Start()
	d.t.Cleanup(issuer.Close)
	n := d.fleet.nodes[0]
	wantCLI(d.t, n, "", "identity", "add", "oidc", "pods", issuer.URL, "--audience", "ais", "--map", "sub=job -> policy:readonly")
	claims := fmt.Sprintf(`{"iss": %q, "aud": "ais", "sub": "job", "exp": %d}`, issuer.URL, time.Now().Add(2*time.Hour).Unix())

	d.createUser("READER", `"name": "reader", "policies": ["readonly"]`)
	d.configure("PUT /sessions", "")
	s := &compatSessions{releaseData: d, idToken: oidctest.SignIDToken(key, "k", oidc.ES256, claims)}
	s.object, _ = d.put("/sessions/key", 1000)
	s.use(n)
	d.snapshot("GET /v1/identity", issuer.URL)
	return s
}

// use starts one session from the provider's token, and one from a key.
func (s *compatSessions) use(n *node) {
	token := func() (*credentials.WebIdentityToken, error) {
		return &credentials.WebIdentityToken{Token: s.idToken}, nil
	}
	for _, provider := range []credentials.Provider{
		&credentials.STSWebIdentity{STSEndpoint: n.url(), GetWebIDTokenExpiry: token},
		&credentials.STSAssumeRole{STSEndpoint: n.url(), Options: credentials.STSAssumeRoleOptions{
			AccessKey: "READER", SecretKey: compatSecret("READER"), Location: region, RoleSessionName: "upgrade"}},
	} {
		eventually(s.t, compatWait, "a session starts", func() error {
			session, err := provider.RetrieveWithCredContext(&credentials.CredContext{Client: plain})
			if err == nil {
				s.sessions = append(s.sessions, session)
			}
			return err
		})
	}
}

// verify also shows that a node of the release accepts the sessions that an upgraded node has started.
func (s *compatSessions) verify(n *node) {
	for _, session := range s.sessions {
		s.runChecks(n, []compatCheck{
			compatCall("GET "+s.object.key, "").with(session).wantContent(s.object),
			compatCall("DELETE "+s.object.key, "").with(session).wantStatus("403 AccessDenied"),
		})
	}
}
