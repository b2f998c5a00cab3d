package access

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

func parsed(t *testing.T, document string) *policy.Policy {
	t.Helper()
	p, err := policy.Parse([]byte(document))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

const controls = `<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>`

// TestJudge: a story of one bucket of alice, under several documents.
func TestJudge(t *testing.T) {
	canned := func(name string) *policy.Policy { return parsed(t, Canned[name]) }
	root := &User{ID: RootID, Name: RootName, Root: true}
	alice := &User{ID: "a1", Name: "alice", Policies: []*policy.Policy{canned(OwnBuckets)}}
	bob := &User{ID: "b2", Name: "bob", Policies: []*policy.Policy{canned(OwnBuckets)}}
	reader := &User{ID: "c3", Name: "carol", Policies: []*policy.Policy{canned("readonly")}}
	banned := &User{ID: "d4", Name: "dave", Policies: []*policy.Policy{canned("readwrite"),
		parsed(t, `{"Statement":{"Effect":"Deny","Action":"s3:DeleteObject","Resource":"*"}}`)}}
	none := &User{ID: "e5", Name: "eve"}
	var nobody *User
	allow := func(who, action, resource string) string {
		return `{"Effect":"Allow","Principal":` + who + `,"Action":"` + action + `","Resource":"arn:aws:s3:::photos` + resource + `"}`
	}
	document := func(statements ...string) string { return `{"Statement":[` + strings.Join(statements, ",") + `]}` }
	public := document(allow(`"*"`, "s3:GetObject", "/*"))
	denies := document(`{"Effect":"Deny","Principal":"*","Action":"s3:*","Resource":["arn:aws:s3:::photos","arn:aws:s3:::photos/*"]}`)
	block := func(what string) string {
		return "<PublicAccessBlockConfiguration><" + what + ">true</" + what + "></PublicAccessBlockConfiguration>"
	}
	theirs := &ais.Object{Attributes: ais.Attributes{Owner: "b2"}}
	shown := &ais.Object{Attributes: ais.Attributes{ACL: []byte(ACL{{Read, AllUsers}, {ReadACP, "b2"}}.String())}}
	for _, c := range []struct {
		name       string
		user       *User
		action     string
		key        string
		properties map[string]string
		object     *ais.Object
		want       bool
	}{
		{"root", root, "s3:DeleteBucket", "", nil, nil, true},
		{"the owner", alice, "s3:DeleteBucket", "", nil, nil, true},
		{"another user", bob, "s3:ListBucket", "", nil, nil, false},
		{"another user", bob, "s3:GetObject", "cat", nil, nil, false},
		{"a user without policies", none, "s3:GetObject", "cat", nil, nil, false},
		{"nobody", nobody, "s3:GetObject", "cat", nil, nil, false},
		{"who may read everything", reader, "s3:GetObject", "cat", nil, nil, true},
		{"who may read everything", reader, "s3:PutObject", "cat", nil, nil, false},
		{"who may do all but one thing", banned, "s3:PutObject", "cat", nil, nil, true},
		{"who may do all but one thing", banned, "s3:DeleteObject", "cat", nil, nil, false},

		{"nobody, by a public policy", nobody, "s3:GetObject", "cat", map[string]string{PolicyProperty: public}, nil, true},
		{"nobody, by a public policy for something else", nobody, "s3:PutObject", "cat", map[string]string{PolicyProperty: public}, nil, false},
		{"nobody, by a restricted policy", nobody, "s3:GetObject", "cat", map[string]string{PolicyProperty: public, BlockProperty: block("RestrictPublicBuckets")}, nil, false},
		{"a user, by a restricted policy", bob, "s3:GetObject", "cat", map[string]string{PolicyProperty: public, BlockProperty: block("RestrictPublicBuckets")}, nil, true},
		{"bob, by name", bob, "s3:GetObject", "cat", map[string]string{PolicyProperty: document(allow(`{"AWS":"arn:aws:iam::000000000000:user/bob"}`, "s3:GetObject", "/*"))}, nil, true},
		{"bob, by another's name", bob, "s3:GetObject", "cat", map[string]string{PolicyProperty: document(allow(`{"AWS":"arn:aws:iam::123456789012:user/bob"}`, "s3:GetObject", "/*"))}, nil, false},
		{"root, denied", root, "s3:GetObject", "cat", map[string]string{PolicyProperty: denies}, nil, false},
		{"the owner, denied", alice, "s3:GetObject", "cat", map[string]string{PolicyProperty: denies}, nil, false},
		{"the owner, locked out", alice, "s3:DeleteBucketPolicy", "", map[string]string{PolicyProperty: denies}, nil, true},
		{"who may do all, denied", banned, "s3:DeleteBucketPolicy", "", map[string]string{PolicyProperty: denies}, nil, false},

		{"nobody, by an ACL that does not count", nobody, "s3:ListBucket", "", map[string]string{ACLProperty: "R*"}, nil, false},
		{"nobody, by an ACL", nobody, "s3:ListBucket", "", map[string]string{ACLProperty: "R*", OwnershipProperty: controls}, nil, true},
		{"nobody, by an ACL for users", nobody, "s3:ListBucket", "", map[string]string{ACLProperty: "R@", OwnershipProperty: controls}, nil, false},
		{"bob, by an ACL for users", bob, "s3:ListBucket", "", map[string]string{ACLProperty: "R@", OwnershipProperty: controls}, nil, true},
		{"bob, by an ACL that is ignored", bob, "s3:ListBucket", "", map[string]string{ACLProperty: "R@", OwnershipProperty: controls, BlockProperty: block("IgnorePublicAcls")}, nil, false},
		{"bob, by full control", bob, "s3:PutBucketAcl", "", map[string]string{ACLProperty: "Fb2", OwnershipProperty: string(NoOwnership)}, nil, true},
		{"nobody, an object that is shown", nobody, "s3:GetObject", "cat", map[string]string{OwnershipProperty: controls}, shown, true},
		{"nobody, an object that is shown, its ACL", nobody, "s3:GetObjectAcl", "cat", map[string]string{OwnershipProperty: controls}, shown, false},
		{"bob, its ACL", bob, "s3:GetObjectAcl", "cat", map[string]string{OwnershipProperty: controls}, shown, true},
		{"bob, the object that he wrote", bob, "s3:GetObject", "cat", map[string]string{OwnershipProperty: controls}, theirs, true},
		{"the bucket's owner, that object", alice, "s3:GetObject", "cat", map[string]string{OwnershipProperty: controls}, theirs, false},
		{"the bucket's owner, to delete it", alice, "s3:DeleteObject", "cat", map[string]string{OwnershipProperty: controls}, theirs, true},
		{"nobody, by a policy that does not reach it", nobody, "s3:GetObject", "cat", map[string]string{OwnershipProperty: controls, PolicyProperty: public}, theirs, false},
	} {
		b := &ais.Bucket{ID: 7, Name: "photos", Owner: "a1", Properties: c.properties}
		r := &Request{User: c.user, Action: c.action, Bucket: b, Key: c.key, Object: func() (*ais.Object, error) {
			if c.object == nil {
				return nil, ais.NounErrorf(ais.NotFound, ais.NounObject, "no such object")
			}
			return c.object, nil
		}}
		err := NewJudge(BucketOwnerEnforced).Allow(r)
		if (err == nil) != c.want || err != nil && !ais.IsKind(err, ais.Denied) {
			t.Errorf("%s, %s: got %v, want allowed %v", c.name, c.action, err, c.want)
		}
	}
	// Buckets that are to be made, and a session that may do less than its user.
	judge := NewJudge(BucketOwnerEnforced)
	made := &ais.Bucket{Name: "new"}
	if err := judge.Allow(&Request{User: alice, Action: "s3:CreateBucket", Bucket: made}); err != nil {
		t.Errorf("alice makes a bucket: %v", err)
	}
	if err := judge.Allow(&Request{User: none, Action: "s3:CreateBucket", Bucket: made}); err == nil {
		t.Error("a user without policies makes a bucket: want it refused")
	}
	session := parsed(t, Canned["readonly"])
	b := &ais.Bucket{ID: 7, Name: "photos", Owner: RootID}
	if err := judge.Allow(&Request{User: root, Session: session, Action: "s3:GetObject", Bucket: b, Key: "cat"}); err != nil {
		t.Errorf("root in a session that may read reads: %v", err)
	}
	if err := judge.Allow(&Request{User: root, Session: session, Action: "s3:PutObject", Bucket: b, Key: "cat"}); err == nil {
		t.Error("root in a session that may read writes: want it refused")
	}
}

func TestRulesFollowTheBucket(t *testing.T) {
	judge := NewJudge(BucketOwnerEnforced)
	b := &ais.Bucket{ID: 7, Name: "photos", Revision: 1, Properties: map[string]string{ACLProperty: "R*"}}
	old, err := judge.Rules(b)
	if err != nil || old.ACL.String() != "R*" {
		t.Fatalf("rules: %+v, %v", old, err)
	}
	if again, _ := judge.Rules(b); again != old {
		t.Error("the rules of one revision are parsed twice")
	}
	b = &ais.Bucket{ID: 7, Name: "photos", Revision: 2, Properties: map[string]string{ACLProperty: "-"}}
	if now, err := judge.Rules(b); err != nil || now.ACL == nil || len(now.ACL) != 0 {
		t.Errorf("rules of the next revision: %+v, %v, want an ACL without grants", now, err)
	}
	b = &ais.Bucket{ID: 7, Name: "photos", Revision: 3, Owner: RootID, Properties: map[string]string{PolicyProperty: "broken"}}
	root := &User{ID: RootID, Root: true}
	if err := judge.Allow(&Request{User: root, Action: "s3:GetObject", Bucket: b}); err == nil {
		t.Error("a bucket with a policy that cannot be read: want nobody let in")
	}
	if err := judge.Allow(&Request{User: root, Action: "s3:PutBucketPolicy", Bucket: b}); err != nil {
		t.Errorf("to mend a policy that cannot be read: %v", err)
	}
}

func TestACLText(t *testing.T) {
	for _, text := range []string{"", "-", "R*", "Fa1\nR@\nw#"} {
		a, err := ParseACL(text)
		if err != nil || a.String() != text {
			t.Errorf("%q: got %q, %v", text, a, err)
		}
	}
	for _, text := range []string{"R", "x*", "R*\n"} {
		if a, err := ParseACL(text); err == nil {
			t.Errorf("%q: got %v, want an error", text, a)
		}
	}
}

type directory map[string]*User

func (d directory) User(name string) (*User, bool) { u, ok := d[name]; return u, ok }

func TestKnown(t *testing.T) {
	alice := &User{ID: "a1", Name: "alice", AccessKeys: []string{"AKIA"}}
	users := directory{"alice": alice, "a1": alice, "AKIA": alice}
	for principal, want := range map[string]bool{
		"alice": true, "a1": true, "AKIA": true, "bob": false,
		"arn:aws:iam::000000000000:user/alice": true, "arn:aws:iam:::user/alice": true, "arn:aws:iam::000000000000:user/a1": false,
		"arn:aws:iam::000000000000:user/bob": false, "arn:aws:iam::123456789012:user/bob": true, "arn:aws:iam::000000000000:root": true,
		"arn:aws:s3:::photos": false, "arn:aws:iam": false,
	} {
		if got := Known(users, principal); got != want {
			t.Errorf("principal %s: known %v, want %v", principal, got, want)
		}
	}
}
