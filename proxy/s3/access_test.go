package s3

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
)

// town is a world with several people. It implements auth.Keys and access.Users.
type town struct {
	*world
	people map[string]*access.User
}

func (w *town) Secret(accessKey string) (auth.Credential, bool) {
	u, ok := w.people[accessKey]
	return auth.Credential{AccessKey: accessKey, Secret: accessKey + "-secret", User: u, Root: ok && u.Root}, ok && u.Name == accessKey
}

func (w *town) User(name string) (*access.User, bool) { u, ok := w.people[name]; return u, ok }

// newTown has root, alice and bob; change may alter the handler's configuration.
func newTown(t *testing.T, change ...func(*setup)) *town {
	t.Helper()
	own, err := policy.Parse([]byte(access.Canned[access.OwnBuckets]))
	if err != nil {
		t.Fatal(err)
	}
	w := &town{people: map[string]*access.User{}}
	for _, u := range []*access.User{
		{ID: "00", Name: "root", DisplayName: "The Root", Root: true},
		{ID: "a1", Name: "alice", DisplayName: "Alice", Email: "alice@example.org", Policies: []*policy.Policy{own}},
		{ID: "b2", Name: "bob", DisplayName: "Bob", Email: "bob@example.org", Policies: []*policy.Policy{own}},
	} {
		w.people[u.Name], w.people[u.ID] = u, u
		if u.Email != "" {
			w.people[u.Email] = u
		}
	}
	config := auth.Default()
	config.ClusterKey = []byte("0123456789abcdef0123456789abcdef")
	verifier, err := auth.NewVerifier(config, w)
	if err != nil {
		t.Fatal(err)
	}
	w.world = newWorld(t, append([]func(*setup){func(c *setup) { c.Verifier, c.Users = verifier, w }}, change...)...)
	return w
}

// as sends a request of somebody; "" is nobody.
func (w *town) as(who, method, target, body string, headers ...string) *reply {
	w.Helper()
	r := w.request(method, target, body, headers...)
	if who != "" {
		signer := auth.NewSigner(auth.Credential{AccessKey: who, Secret: who + "-secret"}, "us-east-1")
		if err := signer.SignHTTP(r, "", time.Now()); err != nil {
			w.Fatal(err)
		}
	}
	return w.send(r)
}

// tell sends the lines of a story and holds each answer to its status and code:
//
//	who METHOD target [Header:value…] [<<body] = status [code]
func (w *town) tell(story string) {
	w.Helper()
	for line := range strings.Lines(story) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		question, want, _ := strings.Cut(line, " = ")
		question, body, _ := strings.Cut(question, " <<")
		words := strings.Fields(question)
		if words[0] == "nobody" {
			words[0] = ""
		}
		var headers []string
		for _, h := range words[3:] {
			name, value, _ := strings.Cut(h, ":")
			headers = append(headers, name, value)
		}
		got := w.as(words[0], words[1], words[2], body, headers...)
		if text := strings.TrimSpace(fmt.Sprint(got.status, " ", got.code())); text != want && !(words[1] == "HEAD" && strings.HasPrefix(want, fmt.Sprint(got.status))) {
			w.Errorf("%s: got %s\n%s", line, text, got.body)
		}
	}
}

func TestOwnership(t *testing.T) {
	w := newTown(t)
	w.tell(`
		alice PUT /alices = 200
		alice PUT /alices = 200
		bob PUT /alices = 409 BucketAlreadyExists
		nobody PUT /nobodys = 403 AccessDenied
		alice PUT /alices/cat <<meow = 200
		alice GET /alices/cat = 200
		alice GET /alices/dog = 404 NoSuchKey
		bob GET /alices/cat = 403 AccessDenied
		bob GET /alices/dog = 403 AccessDenied
		bob HEAD /alices = 403
		bob GET /alices = 403 AccessDenied
		bob PUT /alices/cat <<woof = 403 AccessDenied
		bob DELETE /alices/cat = 403 AccessDenied
		bob DELETE /alices = 403 AccessDenied
		bob GET /alices?acl = 403 AccessDenied
		nobody GET /alices/cat = 403 AccessDenied
		nobody GET /nowhere = 404 NoSuchBucket
		bob PUT /bobs = 200
		bob PUT /bobs/cat X-Amz-Copy-Source:alices/cat = 403 AccessDenied
		root GET /alices/cat = 200
		alice PUT /alices/cat X-Amz-Acl:private <<meow = 200
		alice PUT /alices/cat X-Amz-Acl:bucket-owner-full-control <<meow = 200
		alice PUT /alices/cat X-Amz-Acl:public-read <<meow = 400 AccessControlListNotSupported
		alice PUT /alices/cat X-Amz-Acl:public-ready <<meow = 400 InvalidArgument
		alice PUT /alices?acl X-Amz-Acl:public-read = 400 AccessControlListNotSupported
		alice PUT /alices?acl X-Amz-Acl:private = 200
		alice PUT /alices/cat?acl X-Amz-Acl:public-read = 400 AccessControlListNotSupported
	`)
	if got := w.as("alice", "GET", "/", ""); !strings.Contains(got.body, "<Name>alices</Name>") || strings.Contains(got.body, "bobs") ||
		!strings.Contains(got.body, "<Owner><ID>a1</ID><DisplayName>Alice</DisplayName></Owner>") {
		t.Errorf("buckets of alice: %s", got.body)
	}
	if got := w.as("root", "GET", "/", ""); !strings.Contains(got.body, "alices") || !strings.Contains(got.body, "bobs") {
		t.Errorf("buckets of root: %s", got.body)
	}
	if got := w.as("root", "GET", "/alices/cat?acl", ""); !strings.Contains(got.body, "<Owner><ID>a1</ID>") {
		t.Errorf("who owns what is in alice's bucket: %s", got.body)
	}
}

// TestACLsBeginWhenSet: where the cluster leaves it open, objects can have ACLs, and a bucket from the first one that its owner sets.
func TestACLsBeginWhenSet(t *testing.T) {
	w := newTown(t, func(c *setup) { c.Judge = access.NewJudge(access.UntilACL) })
	w.tell(`
		alice PUT /plain = 200
		alice PUT /plain/cat X-Amz-Acl:private <<meow = 200
		alice PUT /plain/cat X-Amz-Acl:bucket-owner-full-control <<meow = 200
		alice PUT /plain?acl X-Amz-Acl:private = 200
		nobody GET /plain/cat = 403 AccessDenied
		bob PUT /plain?acl X-Amz-Acl:public-read = 403 AccessDenied
		alice PUT /plain/dog X-Amz-Acl:public-read <<woof = 200
		alice GET /plain?ownershipControls = 200
		nobody GET /plain/dog = 200
		nobody GET /plain/cat = 403 AccessDenied
		alice PUT /plain?acl X-Amz-Acl:authenticated-read = 200
		nobody GET /plain/dog = 200
		alice PUT /strict X-Amz-Object-Ownership:BucketOwnerEnforced = 200
		alice PUT /strict?acl X-Amz-Acl:public-read = 400 AccessControlListNotSupported
		alice PUT /strict/cat X-Amz-Acl:public-read <<meow = 400 AccessControlListNotSupported
		alice PUT /open X-Amz-Acl:public-read = 200
		nobody GET /open = 200
		nobody PUT /open/cat <<meow = 403 AccessDenied
	`)
	if got := w.as("alice", "GET", "/plain?ownershipControls", ""); !strings.Contains(got.body, "ObjectWriter") {
		t.Errorf("after an ACL: %s", got.body)
	}
}

// TestNeedsSomebody: some operations are not for nobody, whatever a policy says.
func TestNeedsSomebody(t *testing.T) {
	w := newTown(t)
	w.tell(`
		alice PUT /open = 200
		alice PUT /open/cat <<meow = 200
		alice PUT /open?policy <<{"Version":"2012-10-17","Statement":{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":["arn:aws:s3:::open","arn:aws:s3:::open/*"]}} = 204
		nobody GET /open/cat = 200
		nobody PUT /open/dog <<woof = 200
		nobody GET /open?policy = 405 MethodNotAllowed
		nobody GET / = 403 AccessDenied
		nobody PUT /mine = 403 AccessDenied
	`)
}

func TestBucketPolicy(t *testing.T) {
	w := newTown(t)
	allow := func(who, action, resource string) string {
		return `{"Effect":"Allow","Principal":{"AWS":"` + who + `"},"Action":"` + action + `","Resource":"arn:aws:s3:::photos` + resource + `"}`
	}
	set := func(statements ...string) string {
		return `alice PUT /photos?policy <<{"Version":"2012-10-17","Statement":[` + strings.Join(statements, ",") + `]} = `
	}
	w.tell(`
		alice PUT /photos = 200
		alice PUT /photos/cat <<meow = 200
		alice PUT /photos/dog X-Amz-Tagging:kind=secret <<woof = 200
		alice GET /photos?policy = 404 NoSuchBucketPolicy
		alice GET /photos?policyStatus = 404 NoSuchBucketPolicy
		alice PUT /photos?policy <<{} = 400 MalformedPolicy
		bob PUT /photos?policy <<{} = 403 AccessDenied
		` + set(allow("nobody-here", "s3:GetObject", "/*")) + `400 MalformedPolicy
		` + strings.Replace(set(allow("*", "s3:GetObject", "/*")), "<<", "<<\ufeff", 1) + `204
		nobody GET /photos/cat = 200
		nobody GET /photos/cow = 403 AccessDenied
		nobody GET /photos = 403 AccessDenied
		nobody PUT /photos/cat <<hiss = 403 AccessDenied
		bob GET /photos/cat = 200
		` + set(allow("*", "s3:GetObject", "/*"), allow("*", "s3:ListBucket", "")) + `204
		nobody GET /photos = 200
		nobody GET /photos/cow = 404 NoSuchKey
		` + set(allow("arn:aws:iam::000000000000:user/bob", "s3:*", "/*"),
		`{"Effect":"Deny","Principal":"*","Action":"s3:DeleteObject","Resource":"arn:aws:s3:::photos/cat"}`) + `204
		bob PUT /photos/cow <<moo = 200
		bob DELETE /photos/cow = 204
		bob DELETE /photos/cat = 403 AccessDenied
		alice DELETE /photos/cat = 403 AccessDenied
		root DELETE /photos/cat = 403 AccessDenied
		nobody GET /photos/cat = 403 AccessDenied
		` + set(`{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::photos/*","Condition":{"StringEquals":{"s3:ExistingObjectTag/kind":"secret"}}}`) + `204
		bob GET /photos/dog = 200
		bob GET /photos/cat = 403 AccessDenied
		` + set(`{"Effect":"Allow","Principal":"*","Action":["s3:PutObject","s3:PutObjectTagging"],"Resource":"arn:aws:s3:::photos/*","Condition":{"StringEquals":{"s3:RequestObjectTag/kind":"gift"}}}`) + `204
		bob PUT /photos/hen X-Amz-Tagging:kind=gift <<cluck = 200
		bob PUT /photos/hen X-Amz-Tagging:kind=gift X-Amz-Object-Lock-Legal-Hold:OFF <<cluck = 403 AccessDenied
		bob PUT /photos/hen <<cluck = 403 AccessDenied
		` + set(`{"Effect":"Allow","Principal":"*","Action":"s3:ListBucket","Resource":"arn:aws:s3:::photos","Condition":{"StringEquals":{"s3:prefix":"c"}}}`) + `204
		bob GET /photos?prefix=c = 200
		bob GET /photos = 403 AccessDenied
		` + set(`{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::photos/*","Condition":{"IpAddress":{"aws:SourceIp":"127.0.0.0/8"},"Bool":{"aws:SecureTransport":"false"}}}`) + `204
		nobody GET /photos/cat = 200
		` + set(`{"Effect":"Deny","Principal":"*","Action":"s3:*","Resource":["arn:aws:s3:::photos","arn:aws:s3:::photos/*"]}`) + `204
		alice GET /photos/cat = 403 AccessDenied
		alice DELETE /photos?policy = 204
		alice GET /photos/cat = 200
		alice GET /photos?policy = 404 NoSuchBucketPolicy
	`)
	w.tell(set(allow("*", "s3:GetObject", "/*")) + "204")
	if got := w.as("alice", "GET", "/photos?policyStatus", ""); !strings.Contains(got.body, "<IsPublic>true</IsPublic>") {
		t.Errorf("status of a public policy: %s", got.body)
	}
	if got := w.as("alice", "GET", "/photos?policy", ""); got.header.Get("Content-Type") != "application/json" || !strings.HasPrefix(got.body, `{"Version"`) {
		t.Errorf("the policy: %v %s", got.header, got.body)
	}
}

func TestPublicAccessBlock(t *testing.T) {
	w := newTown(t)
	block := func(what string) string {
		return "alice PUT /photos?publicAccessBlock <<<PublicAccessBlockConfiguration><" + what + ">true</" + what + "></PublicAccessBlockConfiguration> = 200"
	}
	const public = `alice PUT /photos?policy <<{"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::photos/*"}} = `
	w.tell(`
		alice PUT /photos X-Amz-Object-Ownership:ObjectWriter = 200
		alice PUT /photos/cat <<meow = 200
		alice PUT /photos/dog X-Amz-Acl:public-read <<woof = 200
		alice GET /photos?publicAccessBlock = 404 NoSuchPublicAccessBlockConfiguration
		` + public + `204
		nobody GET /photos/cat = 200
		` + block("RestrictPublicBuckets") + `
		nobody GET /photos/cat = 403 AccessDenied
		nobody GET /photos/dog = 200
		bob GET /photos/cat = 200
		` + block("IgnorePublicAcls") + `
		alice DELETE /photos?policy = 204
		nobody GET /photos/dog = 403 AccessDenied
		` + block("BlockPublicPolicy") + `
		` + public + `403 AccessDenied
		` + block("BlockPublicAcls") + `
		` + public + `204
		alice PUT /photos/hen X-Amz-Acl:public-read <<cluck = 403 AccessDenied
		alice PUT /photos?acl X-Amz-Acl:public-read-write = 403 AccessDenied
		alice PUT /photos/hen X-Amz-Acl:private <<cluck = 200
		alice DELETE /photos?publicAccessBlock = 204
		alice PUT /photos?acl X-Amz-Acl:public-read-write = 200
	`)
}

func TestACLs(t *testing.T) {
	w := newTown(t)
	w.tell(`
		# An ACL for a new bucket asks for ACLs.
		alice PUT /shared X-Amz-Acl:public-read-write = 200
		nobody GET /shared = 200
		nobody PUT /shared/note <<hello = 200
		bob PUT /shared/bobs <<mine = 200
		bob GET /shared/bobs = 200
		alice GET /shared/bobs = 403 AccessDenied
		alice DELETE /shared/bobs = 204
		bob PUT /shared/given X-Amz-Acl:bucket-owner-full-control <<yours = 200
		alice GET /shared/given = 200
		bob PUT /shared?acl X-Amz-Acl:private = 403 AccessDenied
		alice PUT /shared?acl = 400 MissingSecurityHeader
		alice PUT /shared?acl X-Amz-Acl:private X-Amz-Grant-Read:id=b2 = 400 InvalidRequest
		alice PUT /shared?acl X-Amz-Grant-Read:id=zz = 400 InvalidArgument
		alice PUT /shared?acl X-Amz-Grant-Read:emailAddress="nobody@example.org" = 400 UnresolvableGrantByEmailAddress
		alice PUT /shared?acl X-Amz-Grant-Read:emailAddress="bob@example.org" = 200
		bob GET /shared = 200
		bob PUT /shared/more <<x = 403 AccessDenied
		nobody GET /shared = 403 AccessDenied
		alice PUT /shared?ownershipControls <<<OwnershipControls><Rule><ObjectOwnership>BucketOwnerEnforced</ObjectOwnership></Rule></OwnershipControls> = 400 InvalidBucketAclWithObjectOwnership
		alice PUT /shared?acl X-Amz-Acl:private = 200
		alice PUT /shared?ownershipControls <<<OwnershipControls><Rule><ObjectOwnership>BucketOwnerEnforced</ObjectOwnership></Rule></OwnershipControls> = 200
		alice PUT /shared/x X-Amz-Acl:private <<x = 400 AccessControlListNotSupported
		alice DELETE /shared?ownershipControls = 204
		alice GET /shared?ownershipControls = 404 OwnershipControlsNotFoundError
		alice DELETE /shared?ownershipControls = 204
		alice PUT /shared/x X-Amz-Acl:authenticated-read <<x = 200
		bob GET /shared/x = 200
		nobody GET /shared/x = 403 AccessDenied
		alice PUT /shared/x?acl X-Amz-Acl:public-read = 200
		nobody GET /shared/x = 200
		nobody GET /shared/x?acl = 403 AccessDenied
	`)
	document := func(owner, grantee, permission string) string {
		return `<AccessControlPolicy><Owner><ID>` + owner + `</ID></Owner><AccessControlList><Grant><Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" ` +
			grantee + `</Grantee><Permission>` + permission + `</Permission></Grant></AccessControlList></AccessControlPolicy>`
	}
	for body, want := range map[string]string{
		document("a1", `xsi:type="CanonicalUser"><ID>b2</ID>`, "WRITE_ACP"):                                            "",
		document("a1", `xsi:type="CanonicalUser"><ID>_foo</ID>`, "READ"):                                               "InvalidArgument",
		document("a1", `xsi:type="CanonicalUser">`, "READ"):                                                            "MalformedACLError",
		document("a1", `xsi:type="CanonicalUser"><ID>b2</ID>`, "LOOK"):                                                 "MalformedACLError",
		document("", `xsi:type="CanonicalUser"><ID>b2</ID>`, "READ"):                                                   "MalformedACLError",
		document("zz", `xsi:type="CanonicalUser"><ID>b2</ID>`, "READ"):                                                 "InvalidArgument",
		document("b2", `xsi:type="CanonicalUser"><ID>b2</ID>`, "READ"):                                                 "AccessDenied",
		document("a1", `xsi:type="AmazonCustomerByEmail"><EmailAddress>no@example.org</EmailAddress>`, "READ"):         "UnresolvableGrantByEmailAddress",
		document("a1", `xsi:type="Group"><URI>http://acs.amazonaws.com/groups/global/Martians</URI>`, "READ"):          "InvalidArgument",
		`<AccessControlPolicy><Owner><ID>a1</ID></Owner><AccessControlList></AccessControlList></AccessControlPolicy>`: "",
	} {
		if got := w.as("alice", "PUT", "/shared?acl", body); got.code() != want {
			t.Errorf("%s: got %d %s, want %s", body, got.status, got.code(), want)
		}
	}
	w.tell(`alice PUT /shared?acl X-Amz-Acl:private = 200`)
	if got := w.as("alice", "PUT", "/shared?acl", document("a1", `xsi:type="CanonicalUser"><ID>b2</ID>`, "WRITE_ACP")); got.status != 200 {
		t.Fatalf("grant: %s", got.body)
	}
	w.tell(`
		bob GET /shared?acl = 403 AccessDenied
		bob PUT /shared?acl X-Amz-Acl:public-read = 200
		nobody GET /shared = 200
	`)
	got := w.as("alice", "GET", "/shared?acl", "")
	for _, want := range []string{`<Owner><ID>a1</ID><DisplayName>Alice</DisplayName></Owner>`, `xsi:type="CanonicalUser"><ID>a1</ID><DisplayName>Alice</DisplayName></Grantee><Permission>FULL_CONTROL</Permission>`,
		`xsi:type="Group"><URI>http://acs.amazonaws.com/groups/global/AllUsers</URI></Grantee><Permission>READ</Permission>`} {
		if !strings.Contains(got.body, want) {
			t.Errorf("the ACL has no %s: %s", want, got.body)
		}
	}
	if strings.Index(got.body, `"Group"`) > strings.Index(got.body, `"CanonicalUser"`) {
		t.Errorf("groups do not come first: %s", got.body)
	}
}

// TestEveryRouteWithEveryIdentity: what is not allowed is refused, whatever is asked, by whomever.
func TestEveryRouteWithEveryIdentity(t *testing.T) {
	w := newTown(t)
	w.tell(`
		alice PUT /gate-bucket = 200
		alice PUT /gate-bucket/key <<value = 200
	`)
	wrong := auth.NewSigner(auth.Credential{AccessKey: "alice", Secret: "bob-secret"}, "us-east-1")
	for i := range operations {
		op := &operations[i]
		if op.on == onService || op.name == "CreateBucket" || op.form { // who posts a form says so in its fields: see TestPostObject
			continue
		}
		target, headers := op.target()
		for _, who := range []string{"", "bob"} {
			if got := w.as(who, op.method.String(), target, "", headers...); got.status != http.StatusForbidden && op.name != "DeleteObjects" {
				t.Errorf("%s by %q: got %d %s, want 403", op.name, who, got.status, got.code())
			}
		}
		r := w.request(op.method.String(), target, "", headers...)
		if err := wrong.SignHTTP(r, "", time.Now()); err != nil {
			t.Fatal(err)
		}
		if got := w.send(r); got.status != http.StatusForbidden {
			t.Errorf("%s with a wrong signature: got %d %s, want 403", op.name, got.status, got.code())
		}
	}
	w.tell(`alice GET /gate-bucket/key = 200`)
}

// TestPresignedFacts: what a signer has moved into the query, in whatever case, is what policies are asked about, and what is done.
func TestPresignedFacts(t *testing.T) {
	w := newTown(t)
	w.tell(`
		alice PUT /photos = 200
		alice PUT /photos?policy <<{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":["s3:PutObject","s3:PutObjectTagging"],"Resource":"arn:aws:s3:::photos/*"},` +
		`{"Effect":"Deny","Principal":"*","Action":"s3:PutObjectTagging","Resource":"arn:aws:s3:::photos/no-tags/*"},` +
		`{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::photos/*","Condition":{"StringEquals":{"s3:RequestObjectTag/kind":"secret"}}},` +
		`{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::photos/*","Condition":{"StringEquals":{"s3:x-amz-storage-class":"GLACIER_IR"}}}]} = 204
	`)
	signer := auth.NewSigner(auth.Credential{AccessKey: "bob", Secret: "bob-secret"}, "us-east-1")
	for _, c := range []struct {
		target string
		want   int
	}{
		{"/photos/cat?x-amz-tagging=kind%3Dgift", http.StatusOK},
		{"/photos/cat?x-amz-tagging=kind%3Dsecret", http.StatusForbidden},
		{"/photos/cat?X-Amz-Tagging=kind%3Dsecret", http.StatusForbidden},
		{"/photos/no-tags/cat?X-Amz-Tagging=kind%3Dgift", http.StatusForbidden},
		{"/photos/cat?X-Amz-Storage-Class=GLACIER_IR", http.StatusForbidden},
		{"/photos/dog?x-amz-tagging=kind%3Dgift&X-Amz-Tagging=kind%3Dsecret", http.StatusBadRequest},
		{"/photos/dog?x-amz-tagging=kind%3Dgift&X-Amz-Tagging=kind%3Dgift", http.StatusOK},
	} {
		r := w.request("PUT", c.target, "x")
		path, query, _ := strings.Cut(c.target, "?")
		signed, err := signer.Presign(&auth.Outgoing{Method: "PUT", RawPath: path, RawQuery: query, Host: r.Host, Now: time.Now()}, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		r.URL.RawQuery = signed
		if got := w.send(r); got.status != c.want {
			t.Errorf("%s: got %d, want %d\n%s", c.target, got.status, c.want, got.body)
		}
	}
	if got := w.as("alice", "GET", "/photos/dog?tagging", ""); !strings.Contains(got.body, "<Value>gift</Value>") {
		t.Errorf("tags that were named twice: %s, want those that the policy was asked about", got.body)
	}
}

// grant replaces the policies of a user by one with these statements.
func (w *town) grant(who string, statements ...string) {
	w.Helper()
	p, err := policy.Parse([]byte(`{"Statement":[{` + strings.Join(statements, "},{") + `}]}`))
	if err != nil {
		w.Fatal(err)
	}
	w.people[who].Policies = []*policy.Policy{p}
}

func TestMissingKeysShowOnlyWhereTheCallerMayList(t *testing.T) {
	w := newTown(t)
	w.grant("bob", `"Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::shared/*"`,
		`"Effect":"Allow","Action":"s3:ListBucket","Resource":"*","Condition":{"StringLike":{"s3:prefix":"team/*"}}`,
		`"Effect":"Deny","Action":"s3:ListBucket","Resource":"*","Condition":{"StringLike":{"s3:prefix":"team/pay/*"}}`)
	w.tell(`alice PUT /shared = 200`)
	const hidden = "403 AccessDenied"
	for key, want := range map[string]string{"team/absent": "404 NoSuchKey", "team": hidden, "teams/absent": hidden, "team/pay/absent": hidden} {
		w.tell(strings.NewReplacer("KEY", key, "WANT", want).Replace(`
			bob GET /shared/KEY = WANT
			bob GET /shared/KEY?prefix=team/ = WANT
			bob HEAD /shared/KEY = WANT
			bob GET /shared/KEY?tagging = WANT
			bob DELETE /shared/KEY?tagging = WANT
			bob GET /shared/KEY?attributes X-Amz-Object-Attributes:ETag = WANT
			bob PUT /shared/KEY If-Match:"0123456789abcdef0123456789abcdef" <<x = WANT
			bob PUT /shared/team/copy X-Amz-Copy-Source:shared/KEY = WANT
		`))
	}
}
