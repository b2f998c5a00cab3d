package gate

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
)

type userTable map[string]*access.User

func (u userTable) User(name string) (*access.User, bool) { return u[name], u[name] != nil }

// taggedObject is an object with tags if its key is "tagged".
type taggedObject struct {
	ais.ObjectReader
	key string
}

func (o taggedObject) Close() error { return nil }

func (o taggedObject) Object() *ais.Object {
	if o.key != "tagged" {
		return &ais.Object{}
	}
	return &ais.Object{Attributes: ais.Attributes{Tags: []ais.Pair{{Name: "k", Value: "v"}}}}
}

func newJobGate() (*Gate, userTable) {
	users := userTable{
		access.RootName: {ID: access.RootName, Root: true, AccessKeys: []string{"ROOT"}},
		"alice":         {ID: "alice", Name: "alice", AccessKeys: []string{"ALICE"}},
	}
	return New(Config{Users: users, Judge: access.NewJudge(access.BucketOwnerEnforced),
		Source: func(_ context.Context, _ *ais.Bucket, key string, _ *ais.VersionID) (ais.ObjectReader, error) {
			return taggedObject{key: key}, nil
		}}), users
}

func TestCopyJobNeedsToReadTags(t *testing.T) {
	g, _ := newJobGate()
	from := &ais.Bucket{ID: 1, Name: "from", Properties: map[string]string{
		access.PolicyProperty: `{"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:GetObjectTagging","Resource":"arn:aws:s3:::from/*"}}`}}
	for key, want := range map[string]bool{"plain": false, "tagged": true} {
		if err := g.Job(t.Context(), nil).AllowCopy(from, &ais.Bucket{ID: 2, Name: "to"}, key); ais.IsKind(err, ais.Denied) != want || !want && err != nil {
			t.Errorf("%s: got %v, want denied=%t", key, err, want)
		}
	}
}

func TestJobActsAsItsStarter(t *testing.T) {
	const document = `{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"},{"Effect":"Deny","Action":"s3:DeleteObject","Resource":"arn:aws:s3:::b/%s"%s}]}`
	parse := func(text string) *policy.Policy {
		p, err := policy.Parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	g, users := newJobGate()
	alice, root, b := users["alice"], users[access.RootName], &ais.Bucket{ID: 1, Name: "b", Owner: "alice"}
	alice.Policies = []*policy.Policy{parse(fmt.Sprintf(document, "user", "")),
		parse(fmt.Sprintf(document, "old", `,"Condition":{"NumericGreaterThan":{"s3:signatureAge":"5"}}`))}
	limit := fmt.Sprintf(document, "session", "")
	session := func(parent string, life time.Duration) *auth.Session {
		return &auth.Session{Parent: parent, ExpiryUnix: time.Now().Add(life).Unix(), Policy: parse(limit), Document: limit}
	}
	for name, test := range map[string]struct {
		starter auth.Identity
		allowed string
	}{
		"root":            {auth.Identity{Root: true, User: root, AccessKey: "ROOT"}, "[free user old session]"},
		"user":            {auth.Identity{User: alice, AccessKey: "ALICE"}, "[free session]"},
		"session of root": {auth.Identity{User: root, Session: session("ROOT", time.Hour)}, "[free user old]"},
		"session of user": {auth.Identity{User: alice, Session: session("ALICE", time.Hour)}, "[free]"},
		"expired session": {auth.Identity{User: alice, Session: session("ALICE", -time.Hour)}, "[]"},
		"revoked key":     {auth.Identity{User: alice, AccessKey: "OLD"}, "[]"},
		"deleted user":    {auth.Identity{User: &access.User{ID: "bob"}, AccessKey: "BOB"}, "[]"},
	} {
		request := g.NewCaller()
		request.Reset(t.Context(), test.starter, Recorded{"s3:signatureage": "9"}, time.Now())
		recorded, err := request.RecordStarter(b)
		if err != nil {
			t.Fatal(err)
		}
		var allowed []string
		for _, key := range []string{"free", "user", "old", "session"} {
			c := g.Job(t.Context(), recorded)
			if c.BecomeStarter(recorded) == nil && c.AllowRemoval(b, []ais.ListEntry{{Name: key}}, nil) == nil {
				allowed = append(allowed, key)
			}
		}
		if got := fmt.Sprint(allowed); got != test.allowed {
			t.Errorf("%s: may delete %s, want %s", name, got, test.allowed)
		}
	}
}

func TestLongRequestsAndJobsEndWithTheirKey(t *testing.T) {
	g, users := newJobGate()
	alice := func(fingerprint string) *access.User {
		return &access.User{ID: "alice", AccessKeys: []string{"ALICE"}, KeyFingerprints: map[string]string{"ALICE": fingerprint}}
	}
	for _, session := range []*auth.Session{nil, {Parent: "ALICE", ExpiryUnix: time.Now().Add(time.Hour).Unix()}} {
		for current, ends := range map[string]bool{"first": false, "second": true} {
			request := g.NewCaller()
			request.Reset(t.Context(), auth.Identity{User: alice("first"), AccessKey: "ALICE", Session: session}, Recorded{}, time.Now())
			recorded, err := request.RecordStarter(&ais.Bucket{ID: 1, Name: "b"})
			if err != nil {
				t.Fatal(err)
			}
			users["alice"] = alice(current)
			if err := request.Renew(time.Now()); (err != nil) != ends {
				t.Errorf("a request under the %s key: got %v", current, err)
			}
			if err := g.Job(t.Context(), recorded).BecomeStarter(recorded); (err != nil) != ends {
				t.Errorf("a job under the %s key: got %v", current, err)
			}
		}
	}
}

func TestOnlyWhoCannotBeDeniedAKeyMayDeleteAll(t *testing.T) {
	const (
		allow = `"Effect": "Allow", "Action": "*", "Resource": "arn:aws:s3:::b/some*"`
		deny  = `"Effect": "Deny", "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::b/kept"`
	)
	for _, c := range []struct {
		user, policy, key, session, bucket string
		want                               bool
	}{
		{user: "root", want: true},
		{user: "root", bucket: allow, want: true},
		{user: "root", bucket: deny},
		{user: "root", session: allow},
		{user: "owner", want: true},
		{user: "owner", policy: allow, want: true},
		{user: "owner", policy: deny},
		{user: "owner", bucket: deny},
		{user: "owner", key: allow},
		{user: "owner", session: allow},
		{user: "lapsed", policy: allow},
		{user: "other", policy: allow},
		{user: "other", policy: "admin", want: true},
	} {
		u := &access.User{ID: c.user, Name: c.user, Root: c.user == "root", Limit: access.KeyLimit{Policy: parsed(t, c.key)}}
		if c.policy != "" {
			u.Policies = []*policy.Policy{parsed(t, c.policy)}
		}
		id := auth.Identity{User: u}
		if c.session != "" {
			id.Session = &auth.Session{Policy: parsed(t, c.session)}
		}
		b := &ais.Bucket{ID: 1, Name: "b", Owner: "owner", Properties: map[string]string{access.AssignedProperty: "owner"}}
		if c.user == "lapsed" {
			b.Owner = c.user
		}
		if c.bucket != "" {
			b.Properties[access.PolicyProperty] = `{"Statement": {"Principal": "*", ` + c.bucket + `}}`
		}
		if got := callerOf(t, id, userTable{}, ais.Quota{}).MayDeleteAll(b); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
