package gate

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
)

type teamBucket struct {
	unimplementedBuckets
	statement string // of its policy
}

func (b teamBucket) Buckets() []*ais.Bucket {
	team := &ais.Bucket{ID: 1, Name: "team"}
	if b.statement != "" {
		team.Properties = map[string]string{access.PolicyProperty: `{"Statement":{` + b.statement + `}}`}
	}
	return []*ais.Bucket{team}
}

func TestFoldersAreNamedForTheCallerAndCanBeListed(t *testing.T) {
	const list = `"Effect":"Allow","Action":"s3:ListBucket","Resource":"arn:aws:s3:::team"`
	listOnly := func(patterns string) string {
		return list + `,"Condition":{"StringLike":{"s3:prefix":[` + patterns + `]}}`
	}
	use := func(path string) string {
		return `"Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::` + path + `"`
	}
	for name, c := range map[string]struct {
		own                   []string
		bucket, session, want string
	}{
		"a variable":              {own: []string{listOnly(`"","home/","home/${aws:username}/*"`)}, want: "team/home/alice/"},
		"a claim":                 {own: []string{list, use("team/${aws:PrincipalTag/unit}/*")}, want: "team/sales/"},
		"a missing claim":         {own: []string{list, use("team/${aws:PrincipalTag/none}/*")}},
		"two folders":             {own: []string{listOnly(`"b/*","a/*"`), use("team/a/*")}, want: "team/a/ team/b/"},
		"the whole bucket":        {own: []string{list, use("team/*")}, want: "team/"},
		"one object":              {own: []string{list, use("team/a/b")}},
		"no listing":              {own: []string{use("team/a/*")}},
		"a wildcard for the name": {own: []string{use("t*"), use("*/a/*")}},
		"a Deny":                  {own: []string{listOnly(`"a/*"`), `"Effect":"Deny","Action":"s3:ListBucket","Resource":"*"`}},
		"a grant":                 {bucket: `"Principal":{"AWS":"alice"},` + listOnly(`"a/*"`), want: "team/a/"},
		"another's grant":         {own: []string{list}, bucket: `"Principal":{"AWS":"bob"},` + listOnly(`"a/*"`)},
		"a public folder":         {bucket: `"Principal":"*",` + listOnly(`"a/*"`)},
		"a home for everybody":    {bucket: `"Principal":"*",` + listOnly(`"${aws:username}/*"`), want: "team/alice/"},
		"a session policy":        {own: []string{list, use("team/a/b/*")}, session: listOnly(`"a/*"`), want: "team/a/"},
	} {
		source := func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
			return taggedObject{}, nil
		}
		g := New(Config{Buckets: teamBucket{statement: c.bucket}, Source: source, Users: userTable{}, Judge: access.NewJudge(access.BucketOwnerEnforced)})
		id := auth.Identity{Kind: auth.Header, User: &access.User{ID: "alice", Name: "alice", Tags: map[string][]string{"unit": {"sales"}}}}
		for _, statement := range c.own {
			id.User.Policies = append(id.User.Policies, parsed(t, statement))
		}
		if c.session != "" {
			id.Session = &auth.Session{Policy: parsed(t, c.session)}
		}
		caller := g.NewCaller()
		caller.Reset(t.Context(), id, Recorded{}, time.Now())
		folders, err := caller.Folders()
		var paths []string
		for _, f := range folders {
			paths = append(paths, f.Bucket+"/"+f.Prefix)
		}
		if got := strings.Join(paths, " "); got != c.want || err != nil {
			t.Errorf("%s: got %q (%v), want %q", name, got, err, c.want)
		}
	}
}

func TestPossibleChangesLeaveOutOnlyWhatMustFail(t *testing.T) {
	allow := func(action, path string) string {
		return `"Effect":"Allow","Action":"` + action + `","Resource":"arn:aws:s3:::` + path + `"`
	}
	const all = "s3:PutObject s3:PutObjectTagging s3:DeleteObject s3:DeleteObjectVersion"
	for name, c := range map[string]struct {
		own           []string
		session, want string
	}{
		"a reader":          {own: []string{allow("s3:Get*", "team/*")}},
		"another folder":    {own: []string{allow("s3:*", "team/b/*")}},
		"this folder":       {own: []string{allow("s3:*", "team/a/*")}, want: all},
		"a subfolder":       {own: []string{allow("s3:DeleteObject", "team/a/tmp/*")}, want: "s3:DeleteObject"},
		"some names":        {own: []string{allow("s3:PutObject", "team/*.csv")}, want: "s3:PutObject"},
		"a condition":       {own: []string{allow("s3:PutObject", "team/*") + `,"Condition":{"StringEquals":{"s3:x-amz-acl":"private"}}`}, want: "s3:PutObject"},
		"everything":        {own: []string{allow("*", "team*")}, want: all + " ais:RollbackBucket"},
		"a narrow session":  {own: []string{allow("*", "team*")}, session: allow("s3:PutObject", "team/a/in/*"), want: "s3:PutObject"},
		"a reading session": {own: []string{allow("*", "team*")}, session: allow("s3:Get*", "team/*")},
	} {
		g := New(Config{Buckets: teamBucket{}, Users: userTable{}, Judge: access.NewJudge(access.BucketOwnerEnforced)})
		id := auth.Identity{Kind: auth.Header, User: &access.User{ID: "alice", Name: "alice"}}
		for _, statement := range c.own {
			id.User.Policies = append(id.User.Policies, parsed(t, statement))
		}
		if c.session != "" {
			id.Session = &auth.Session{Policy: parsed(t, c.session)}
		}
		caller := g.NewCaller()
		caller.Reset(t.Context(), id, Recorded{}, time.Now())
		if got := strings.Join(caller.PossibleChanges(teamBucket{}.Buckets()[0], "a/"), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
