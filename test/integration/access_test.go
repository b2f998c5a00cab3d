package integration

import (
	"bufio"
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/restapi"
)

// ask sends "METHOD /path?query BODY" with the name of a bucket in place of each @.
func (c *raw) ask(t testing.TB, bucket, request string, headers ...string) reply {
	t.Helper()
	k := parseCall(t, bucket, request, headers)
	var got reply
	eventually(t, agreeMax, request, func() (err error) {
		if got, err = c.do(t.Context(), k); err == nil && got.status == http.StatusServiceUnavailable {
			err = errors.New(got.String())
		}
		return err
	})
	return got
}

func parseCall(t testing.TB, bucket, request string, headers []string) call {
	t.Helper()
	parts := append(strings.SplitN(strings.ReplaceAll(request, "@", bucket), " ", 3), "")
	u, err := url.Parse(parts[1])
	if err != nil {
		t.Fatal(err)
	}
	sum := md5.Sum([]byte(parts[2]))
	k := call{method: parts[0], path: u.Path, query: u.Query(), body: []byte(parts[2]), header: http.Header{"Content-Md5": {base64.StdEncoding.EncodeToString(sum[:])}}}
	if strings.HasPrefix(u.Path, "/v1/objects/") {
		k.query.Set("redirect", "false")
	}
	for pair := range slices.Chunk(headers, 2) {
		k.header.Set(pair[0], pair[1])
	}
	return k
}

func (c *raw) want(t testing.TB, status int, bucket, request string, headers ...string) reply {
	t.Helper()
	got := c.ask(t, bucket, request, headers...)
	if got.status != status {
		t.Fatalf("%s in %s: got %v, want %d", request, bucket, got, status)
	}
	return got
}

// withToken returns a client that sends a bearer token in place of a signature.
func (c *raw) withToken(token string) *raw {
	client := *c.client
	client.Transport = bearerTransport{token, c.client.Transport}
	bearer := *c
	bearer.client = &client
	return &bearer
}

type bearerTransport struct {
	token string
	next  http.RoundTripper
}

func (b bearerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+b.token)
	return b.next.RoundTrip(r)
}

// person is an identity with the headers that its requests need.
type person struct {
	*raw
	headers []string
}

// await returns once the node that serves objects knows the person's key.
func (p person) await(t testing.TB, home *node) person {
	there := *p.raw
	there.url = home.url()
	eventually(t, agreeMax, "the key is known", func() error { return there.rest(t.Context(), "GET", "/v1/config", nil, nil) })
	return p
}

func newPerson(t testing.TB, root *raw, home *node, name, policies string) person {
	root.want(t, 201, name, `POST /v1/users {"name":"@","access_key":"@key","secret_key":"@-secret","policies":[`+policies+`]}`)
	c := *root
	c.key, c.secret = name+"key", name+"-secret"
	return person{raw: &c}.await(t, home)
}

func bucketRule(effect, actions, condition string) string {
	return `{"Effect":"` + effect + `","Principal":"*","Action":[` + actions + `],"Resource":["arn:aws:s3:::@","arn:aws:s3:::@/*"],"Condition":{` + condition + `}}`
}

// TestAccess sends everything through a node that holds no data.
func TestAccess(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	home, gateway := f.nodes[0], f.add("--roles", "proxy")
	f.agree(agreeMax)
	root := newRaw(gateway)
	session, issued := *root, string(root.want(t, 200, "",
		"POST / Action=AssumeRole&RoleSessionName=job&PolicyArns.member.1.arn=arn:aws:iam::000000000000:policy/readonly").body)
	session.key, session.secret = between(issued, "<AccessKeyId>", "<"), between(issued, "<SecretAccessKey>", "<")
	people := map[string]person{
		"root":     {raw: root},
		"owner":    newPerson(t, root, home, "owner", `"ownbuckets"`),
		"reader":   newPerson(t, root, home, "reader", `"readonly"`),
		"writer":   newPerson(t, root, home, "writer", `"writeonly"`),
		"stranger": newPerson(t, root, home, "stranger", ""),
		"session":  {&session, []string{"X-Amz-Security-Token", between(issued, "<SessionToken>", "<")}},
	}
	f.run(t, "parity", func(t *testing.T) { testParity(t, people) })
	f.run(t, "administration", func(t *testing.T) { testAdministration(t, people) })
	f.run(t, "rename and removal", func(t *testing.T) { testRenameAndRemoval(t, root, people["owner"].raw, home) })
	f.run(t, "ACL modes", func(t *testing.T) { testACLModes(t, people["owner"].raw, people["stranger"].raw) })
	f.run(t, "jobs", func(t *testing.T) { testJobAccess(t, root, people["stranger"].raw) })
	f.run(t, "events", func(t *testing.T) { testEventAccess(t, people) })
	f.run(t, "signatures", func(t *testing.T) { testSignatureSettings(t, home) })
}

const enableVersions = "PUT /@?versioning <VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"

// testParity checks identities x operations x policies x front ends against the expected decision.
func testParity(t *testing.T, people map[string]person) {
	const owners, readers = "root owner", "root owner reader session"
	operations := []struct{ name, allowed, s3, rest string }{
		{"get", readers, "GET /@/plain", "GET /v1/objects/@/plain"},
		{"tagged", readers, "GET /@/secret", "GET /v1/objects/@/secret"},
		{"head", readers, "HEAD /@/secret", "HEAD /v1/objects/@/secret"},
		{"version", readers, "GET /@/plain?versionId=null", "GET /v1/objects/@/plain?version=null"},
		{"missing", readers, "GET /@/missing", "GET /v1/objects/@/missing"},
		{"list", readers, "GET /@?prefix=", "GET /v1/buckets/@/objects"},
		{"folder", readers, "GET /@?prefix=home/", "GET /v1/buckets/@/objects?prefix=home/"},
		{"versions", readers, "GET /@?versions", "GET /v1/buckets/@/objects?versions=true"},
		{"put", owners + " writer", "PUT /@/new x", "PUT /v1/objects/@/new x"},
		{"delete", owners, "DELETE /@/new", "DELETE /v1/objects/@/new"},
		{"purge", owners, "DELETE /@/new?versionId=null", "DELETE /v1/objects/@/new?version=null"},
		{"versioning", owners, enableVersions, `PATCH /v1/buckets/@ {"versioning":"enabled"}`},
		{"retention", owners, "PUT /@?object-lock <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>" +
			"<Mode>GOVERNANCE</Mode><Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>",
			`PATCH /v1/buckets/@ {"object_lock":"` + ais.ObjectLock{Mode: ais.RetentionGovernance, Days: 30}.String() + `"}`},
		{"remove", owners, "DELETE /@", "DELETE /v1/buckets/@"},
	}
	policies := []struct{ statement, grants, denies string }{
		{},
		{bucketRule("Deny", `"s3:GetObject"`, `"StringEquals":{"s3:ExistingObjectTag/class":"secret"}`), "", "tagged head"},
		{bucketRule("Deny", `"s3:Delete*","s3:PutBucketVersioning","s3:ListBucketVersions"`, ""), "", "delete purge remove versioning versions"},
		{bucketRule("Deny", `"s3:*"`, `"StringEquals":{"s3:VersionId":"null"}`), "", "version purge"},
		{bucketRule("Deny", `"s3:PutBucketObjectLockConfiguration"`, `"NumericGreaterThan":{"s3:object-lock-remaining-retention-days":10}`), "", "retention"},
		{bucketRule("Deny", `"s3:PutObject"`, `"StringEquals":{"s3:authType":"REST-HEADER"},"IpAddress":{"aws:SourceIp":"127.0.0.0/8"}`), "", "put"},
		{bucketRule("Allow", `"s3:GetObject"`, `"StringEquals":{"aws:RequestedRegion":"us-east-1"}`), "get tagged head", ""},
		{bucketRule("Allow", `"s3:ListBucket"`, `"StringEquals":{"s3:prefix":""}`), "list", ""},
	}
	has := func(list, word string) bool { return slices.Contains(strings.Fields(list), word) }
	for i, p := range policies {
		bucket, owner := "parity-"+strconv.Itoa(i), people["owner"]
		owner.want(t, 200, bucket, "PUT /@", "X-Amz-Object-Ownership", "ObjectWriter")
		owner.want(t, 200, bucket, "PUT /v1/objects/@/plain x")
		owner.want(t, 200, bucket, "PUT /@/secret x", "X-Amz-Tagging", "class=secret")
		owner.want(t, 200, bucket, enableVersions)
		if p.statement != "" {
			owner.want(t, 204, bucket, `PUT /@?policy {"Statement":`+p.statement+"}")
		}
		for _, op := range operations {
			for name, who := range people {
				allowed := (has(op.allowed, name) || has(p.grants, op.name)) && !has(p.denies, op.name)
				s3, rest := who.ask(t, bucket, op.s3, who.headers...), who.ask(t, bucket, op.rest, who.headers...)
				if s3.status != rest.status || (s3.status != 403) != allowed || s3.status == 400 || s3.status >= 500 {
					t.Errorf("%s by %s under %s: want allowed=%v, got %v over S3 and %v over REST", op.name, name, p.statement, allowed, s3, rest)
				}
			}
		}
	}
}

func testAdministration(t *testing.T, people map[string]person) {
	session := people["session"]
	const newToken = "POST /v1/tokens"
	token := between(string(session.want(t, 201, "", newToken+" {}", session.headers...).body), `"token":"`, `"`)
	bearer := session.withToken(token) // it has the limits of the session, and gets no further token
	bearer.want(t, 200, "parity-0", "GET /v1/objects/@/plain")
	bearer.want(t, 403, "parity-0", "PUT /v1/objects/@/plain x")
	for _, route := range restapi.Routes() {
		if regexp.MustCompile(`^(GET|HEAD|POST /v1/batch$)|/buckets|/objects|/archive|/replicas|/join|/login($|/)`).MatchString(route) {
			continue
		}
		bearer.want(t, 403, "", route+" {}")
		if route != newToken {
			session.want(t, 403, "", route+" {}", session.headers...)
		}
	}
	const batch = `POST /v1/batch {"entries":[{"bucket":"@","key":"plain"}]}` // a read, although a POST
	session.want(t, 200, "parity-0", batch, session.headers...)
	people["stranger"].want(t, 403, "parity-0", batch)
	people["stranger"].want(t, 403, "parity-0", "PUT /v1/replicas/@/key?redirect=false x")
	people["stranger"].want(t, 403, "parity-0", `PUT /v1/buckets/@/pairing {"site":"1"}`)
	root := people["root"]
	root.want(t, 400, "", "POST / Action=AssumeRole&RoleSessionName=job&PolicyArns.member.1.arn=arn:aws:iam::000000000000:policy/typo")
	root.want(t, 501, "", "POST / Action=GetSessionToken&Policy={}")
	root.want(t, 200, "", `PUT /v1/policies/minio {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["admin:*"]}]}`)
	root.want(t, 400, "", `PUT /v1/policies/twice {"Statement":{"Effect":"Deny","Effect":"Allow","Action":"*","Resource":"*"}}`)
	root.want(t, 400, "parity-0", "PUT /v1/objects/@/clear?X-Amz-Tagging=a x")
	root.want(t, 400, "parity-0", "PUT /v1/objects/@/clear x", "X-Amz-Server-Side-Encryption", "AES256")
}

func testRenameAndRemoval(t *testing.T, root, owner *raw, home *node) {
	const bucket = "guarded"
	for _, request := range []string{"PUT /@", "PUT /@/a x", "PUT /@/b x"} {
		owner.want(t, 200, bucket, request)
	}
	owner.want(t, 204, bucket, `PUT /@?policy {"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:DeleteObject","Resource":"arn:aws:s3:::@/b"}}`)
	owner.want(t, 403, bucket, "DELETE /v1/buckets/@?force=true")
	owner.want(t, 200, bucket, "GET /@/a")
	owner.want(t, 400, bucket, `PATCH /v1/buckets/@ {"name":"unguarded"}`)
	owner.want(t, 204, bucket, "DELETE /@?policy")
	owner.want(t, 409, bucket, `PATCH /v1/buckets/@ {"name":"ais-events"}`)
	owner.want(t, 204, bucket, "DELETE /v1/buckets/@?force=true")

	for _, request := range []string{"PUT /@", enableVersions, "PUT /@/a x", "PUT /@/b x"} {
		owner.want(t, 200, bucket, request)
	}
	removeInSession := func(status int, denied string) {
		limit := `{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"},` +
			`{"Effect":"Deny","Action":"s3:DeleteObjectVersion","Resource":"arn:aws:s3:::guarded/` + denied + `"}]}`
		session, issued := *owner, string(owner.want(t, 200, "", "POST / Action=AssumeRole&RoleSessionName=job&Policy="+url.QueryEscape(limit)).body)
		session.key, session.secret = between(issued, "<AccessKeyId>", "<"), between(issued, "<SecretAccessKey>", "<")
		token := between(issued, "<SessionToken>", "<")
		session.want(t, status, bucket, "DELETE /v1/buckets/@?force=true", "X-Amz-Security-Token", token)
		jobs := string(root.want(t, 200, "", "GET /v1/xactions?kind=remove-bucket").body)
		if !strings.Contains(jobs, "guarded/"+denied) || strings.Contains(jobs, session.secret) || strings.Contains(jobs, token) {
			t.Errorf("got %s, want a job with the session's policy and without its secrets", jobs)
		}
	}
	removeInSession(403, "b")
	owner.want(t, 200, bucket, "GET /@/a")
	removeInSession(204, "c")

	owner.want(t, 200, bucket, "PUT /@", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	if got := owner.want(t, 200, "", "GET /v1/xactions?kind=remove-bucket"); bytes.Contains(got.body, []byte(bucket)) {
		t.Errorf("the owner of a new bucket sees the jobs of an earlier one of its name: %s", got.body)
	}
	owner.want(t, 200, bucket, "PUT /@/held x")
	owner.want(t, 200, bucket, "PUT /@/held?legal-hold <LegalHold><Status>ON</Status></LegalHold>")
	owner.want(t, 403, bucket, "DELETE /v1/buckets/@?force=true")
	owner.want(t, 200, bucket, "GET /@/held")

	root.want(t, 200, "", `PUT /v1/policies/team {"Statement":[{"Effect":"Allow","Action":"s3:CreateBucket","Resource":"arn:aws:s3:::team-*"},
{"Effect":"Deny","Action":"s3:DeleteObject","Resource":"arn:aws:s3:::team-archive/*"}]}`)
	team := newPerson(t, root, home, "team", `"team"`)
	team.want(t, 200, "team-a", "PUT /@")
	team.want(t, 403, "team-a", `PATCH /v1/buckets/@ {"name":"finance"}`)
	team.want(t, 200, "team-a", `PATCH /v1/buckets/@ {"name":"team-archive"}`)
	team.want(t, 403, "team-archive", `PATCH /v1/buckets/@ {"name":"team-a"}`)
}

func testJobAccess(t *testing.T, root, stranger *raw) {
	const bucket = "jobs"
	for _, request := range []string{"PUT /@", "PUT /@-copy", "PUT /@/layoffs/a text", "PUT /@-copy?encryption <ServerSideEncryptionConfiguration><Rule>" +
		"<ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"} {
		root.want(t, 200, bucket, request)
	}
	root.want(t, 200, bucket, "PUT /@/layoffs/b x", "X-Amz-Tagging", "class=secret")
	root.want(t, 204, bucket, `PUT /@?policy {"Statement":[`+
		bucketRule("Deny", `"s3:GetObject","s3:DeleteObject"`, `"StringEquals":{"s3:ExistingObjectTag/class":"secret"}`)+","+
		bucketRule("Deny", `"s3:*"`, `"NotIpAddress":{"aws:SourceIp":"127.0.0.0/8"}`)+"]}")
	for _, job := range []string{`"copy-bucket","parameters":{"to":"@-copy"}`, `"delete-prefix","parameters":{"prefix":"layoffs/"}`} {
		id := between(string(root.want(t, 201, bucket, `POST /v1/xactions {"bucket":"@","kind":`+job+"}").body), `"id":"`, `"`)
		if events := string(root.want(t, 200, id, "GET /v1/xactions/@/events").body); !strings.Contains(events, "explicit deny") {
			t.Errorf("%s: %s", job, events)
		}
		stranger.want(t, 404, id, "GET /v1/xactions/@")
		stranger.want(t, 404, id, "GET /v1/xactions/@/events")
	}
	if got := root.want(t, 200, bucket, "GET /@-copy/layoffs/a"); string(got.body) != "text" || got.header.Get("X-Amz-Server-Side-Encryption") != "AES256" {
		t.Errorf("the copy is %q with %v, want it encrypted", got.body, got.header)
	}
	root.want(t, 404, bucket, "GET /@-copy/layoffs/b")
	root.want(t, 404, bucket, "GET /@/layoffs/a")
	root.want(t, 200, bucket, "GET /@/layoffs/b?tagging")
	if got := stranger.want(t, 200, "", "GET /v1/xactions"); bytes.Contains(got.body, []byte("layoffs")) {
		t.Errorf("a stranger sees %s", got.body)
	}
}

func testEventAccess(t *testing.T, people map[string]person) {
	root, reader := people["root"], people["reader"]
	root.want(t, 200, "", "PUT /ais-events")
	reader.want(t, 403, "", "GET /ais-events")
	people["writer"].want(t, 403, "", "PUT /v1/objects/ais-events/hook/x x")
	root.want(t, 200, "@", `PATCH /v1/config {"notify.webhooks":"hook=http://user:hunter2@`+strings.TrimPrefix(root.url, "http://")+`/?token=hunter2"}`)
	root.want(t, 400, "", "PUT /ais-events?notification <NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::hook:webhook</Queue>"+
		"<Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>")
	for _, who := range []person{root, reader} {
		if got := who.want(t, 200, "", "GET /v1/config"); bytes.Contains(got.body, []byte("hunter2")) {
			t.Error("the configuration shows a webhook's password")
		}
	}
	root.want(t, 200, "", `PATCH /v1/config {"notify.webhooks":null}`)

	root.want(t, 200, "", "PUT /watched")
	people["writer"].want(t, 403, "", "GET /watched?events=s3:ObjectCreated:*")
	stream, err := reader.send(t.Context(), call{method: "GET", path: "/watched", query: url.Values{"events": {"s3:ObjectCreated:*"}, "prefix": {"in/"}}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = stream.Body.Close() }()
	for _, request := range []string{"PUT /@/out/a x", "DELETE /@/in/gone", "PUT /@/in/a x"} {
		root.ask(t, "watched", request)
	}
	lines := bufio.NewScanner(stream.Body)
	next := func() string {
		for lines.Scan() {
			if key := between(lines.Text(), `"key":"`, `"`); key != "" {
				return key
			}
		}
		return ""
	}
	if got := next(); got != "in/a" {
		t.Errorf("the first event is for %q, want in/a", got)
	}
	root.want(t, 204, "", "DELETE /v1/keys/readerkey")
	root.want(t, 200, "", "PUT /watched/in/b x")
	if got := next(); got != "" || lines.Err() != nil {
		t.Errorf("after its key was revoked the stream gave %q, %v", got, lines.Err())
	}
}

func testSignatureSettings(t *testing.T, n *node) {
	root, abroad := newRaw(n), newRaw(n)
	abroad.region = "eu-west-1"
	abroad.want(t, 200, "", "PUT /abroad <CreateBucketConfiguration><LocationConstraint>eu-west-1</LocationConstraint></CreateBucketConfiguration>")
	script := exec.CommandContext(t.Context(), requireProgram(t, "python3"), "testdata/signature_v2.py", n.url(), rootKey, rootSecret)
	script.Env, script.Stderr = environment(), t.Output()
	link, err := script.Output()
	if err != nil {
		t.Fatal(err)
	}
	awaitStatus := func(target string, want int) {
		eventually(t, agreeMax, target, func() error {
			got, err := root.client.Get(strings.TrimSpace(target))
			if err != nil {
				return err
			}
			if r, err := readReply(got); err != nil || r.status != want {
				return errors.Join(err, errors.New(r.String()))
			}
			return nil
		})
	}
	awaitStatus(n.url()+"/minio/health/cluster", 200)
	awaitStatus(string(link), 200)
	root.want(t, 200, "", `PATCH /v1/config {"s3.signature_v2":"false","s3.region":"us-east-1"}`)
	awaitStatus(string(link), 400)
	abroad.want(t, 400, "", "GET /abroad")
	abroad.want(t, 200, "", "GET /v1/buckets")
}
