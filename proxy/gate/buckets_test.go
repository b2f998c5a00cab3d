package gate

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
)

type unimplementedBuckets = Buckets

type fixedBuckets struct{ unimplementedBuckets }

func (fixedBuckets) Buckets() []*ais.Bucket {
	return []*ais.Bucket{{ID: 1, Name: "team"}, {ID: 2, Name: "owned", Owner: "alice", Properties: map[string]string{access.AssignedProperty: "alice"}},
		{ID: 3, Name: "secret"}, {ID: 4, Name: "lapsed", Owner: "alice"}}
}

func TestOwnBucketsRevealsNoNameThatTheCallerLacks(t *testing.T) {
	g := New(Config{Buckets: fixedBuckets{}, Source: func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
		return taggedObject{}, nil
	}, Users: userTable{}, Judge: access.NewJudge(access.BucketOwnerEnforced)})
	list := func(statement string, limited bool) string {
		p, err := policy.Parse([]byte(`{"Statement": {` + statement + `}}`))
		if err != nil {
			t.Fatal(err)
		}
		id := auth.Identity{Kind: auth.Header, User: &access.User{ID: "alice", Name: "alice", Policies: []*policy.Policy{p}}}
		if limited {
			id.Session = &auth.Session{Policy: p}
		}
		c := g.NewCaller()
		c.Reset(t.Context(), id, Recorded{}, time.Now())
		buckets, err := c.OwnBuckets()
		if ais.IsKind(err, ais.Denied) {
			return "denied"
		}
		var names []string
		for _, b := range buckets {
			names = append(names, b.Name)
		}
		return strings.Join(names, " ")
	}
	const exact = `"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::team"`
	for _, c := range [][2]string{
		{exact, "owned team"},
		{exact + `, "Condition": {"StringLike": {"s3:prefix": "alice/*"}}`, "owned team"},
		{`"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::*"`, "owned"},
		{`"Effect": "Allow", "Action": "s3:ListBucket", "NotResource": "arn:aws:s3:::team"`, "owned"},
		{`"Effect": "Allow", "Action": "s3:GetBucketLocation", "Resource": "arn:aws:s3:::team"`, "owned"},
		{`"Effect": "Deny", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::team"`, "owned"},
		{`"Effect": "Deny", "Action": "s3:ListAllMyBuckets", "Resource": "*"`, "denied"},
	} {
		if got := list(c[0], false); got != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
	if got := list(exact, true); got != "denied" {
		t.Errorf("under a session policy: got %q, want denied", got)
	}
}
