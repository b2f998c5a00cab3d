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

	api "github.com/ais/ais/api/client"
)

// storeRoles stores a user with a role, and one with a full quota whose key is rotated.
func (d *releaseData) storeRoles() {
	d.createUser("WATCHER", `"name": "watcher", "policies": ["monitor"]`)
	d.createUser("TENANT", `"name": "tenant", "quota_objects": 1`)
	d.configure("PUT /tenant", "")
	v, _ := d.put("/tenant/first", 1000)
	var rotated api.AccessKey
	importOK(d.t, json.Unmarshal(d.do("POST /v1/keys/TENANT/rotate", fmt.Sprintf(`{"grace": "%dh"}`, 24*compatDays)).body, &rotated))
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

func (d *releaseData) storeSessions() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	importOK(d.t, err)
	keys := &oidctest.Server{Algorithms: []string{oidc.ES256}, PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: oidc.ES256}}}
	issuer := httptest.NewUnstartedServer(keys)
	if d.fixture != nil {
		importOK(d.t, issuer.Listener.Close())
		issuer.Listener = d.fixture.reserved
	}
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
	if d.fixture == nil { // sessions expire
		s.use(n)
		d.add(s)
	}
	d.snapshot("GET /v1/identity", issuer.URL)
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

// storeDisabled stores a disabled user, and a key that is suspended because its parent is disabled.
func (d *releaseData) storeDisabled() {
	d.configure("PUT /disabled", "")
	v, _ := d.put("/disabled/key", 1000)
	get := compatCall("GET "+v.key, "")
	d.createUser("ABSENT", `"name": "absent", "policies": ["readonly"]`)
	d.createUser("PARENT", `"name": "parent", "policies": ["readonly"]`)
	var child api.AccessKey
	importOK(d.t, json.Unmarshal(compatCall("POST /v1/keys", `{"user": "parent"}`).as("PARENT").must(d.t, d.client).body, &child))
	asChild := get.with(credentials.Value{AccessKeyID: child.AccessKey, SecretAccessKey: child.SecretKey})
	d.runChecks(d.fleet.nodes[0], []compatCheck{get.as("ABSENT").wantContent(v), asChild.wantContent(v)})

	d.configure("PATCH /v1/users/absent", `{"disabled": true}`)
	d.configure("PATCH /v1/keys/PARENT", `{"disabled": true}`)
	d.expect(get.as("ABSENT").wantStatus("403"), asChild.wantStatus("403"))
	d.snapshot("GET /v1/users/absent", "disabled = true")
	d.snapshot("GET /v1/keys?user=parent", `parent = "PARENT"`)
}

// storeGrants grants a folder to a group, and allows the rest to a user whose name then passes to another.
func (d *releaseData) storeGrants() {
	d.configure("PUT /granted", "")
	inside, _ := d.put("/granted/team/plan", 1000)
	outside, _ := d.put("/granted/other", 1000)
	d.configure("PUT /v1/groups/team", `{"policies": []}`)
	d.createUser("MEMBER", `"name": "member", "policies": [], "groups": ["team"]`)
	d.createUser("FORMER", `"name": "holder", "policies": []`)
	d.configure("PUT /granted?policy", `{"Version": "2012-10-17", "Statement": [
		{"Effect": "Allow", "Principal": {"AWS": "holder"}, "Action": "s3:GetObject", "Resource": "arn:aws:s3:::granted/*"}]}`)
	d.configure("POST /v1/buckets/granted/grants", `{"group": "team", "prefix": "team/", "read": true}`)
	d.configure("DELETE /v1/users/holder", "")
	d.createUser("SUCCESSOR", `"name": "holder", "policies": []`)
	d.expect(
		compatCall("GET "+inside.key, "").as("MEMBER").wantContent(inside),
		compatCall("GET "+outside.key, "").as("MEMBER").wantStatus("403 AccessDenied"),
		compatCall("GET "+outside.key, "").as("SUCCESSOR").wantStatus("403 AccessDenied"),
	)
	d.snapshot("GET /v1/buckets/granted/grants", `group = "team"`)
	d.snapshot("GET /granted?policy", ":removed/")
}

// storeLabels creates a user with a path and a tag through IAM.
func (d *releaseData) storeLabels() {
	const version = "Version=2010-05-08&"
	form := []string{"Content-Type", "application/x-www-form-urlencoded"}
	d.configure("POST /", version+"Action=CreateUser&UserName=labeled&Path=/apps/&Tags.member.1.Key=team&Tags.member.1.Value=storage", form...)
	const user = "GetUserResponse.GetUserResult[0].User[0]"
	d.expect(compatCall("POST /", version+"Action=GetUser&UserName=labeled", form...).wantFacts(
		user+`.Path[0] = "/apps/"`, user+`.Tags[0].member[0].Value[0] = "storage"`))
}
