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

func parsed(t *testing.T, document string) *policy.Policy {
	t.Helper()
	if document == "" {
		return nil
	}
	if role := access.Role(document); role != "" {
		document = role
	} else {
		document = `{"Statement": {` + document + `}}`
	}
	p, err := policy.Parse([]byte(document))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func callerOf(t *testing.T, id auth.Identity, users access.Users, fresh ais.Quota) *Caller {
	g := New(Config{Source: func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
		return taggedObject{}, nil
	},
		Users: users, Judge: access.NewJudge(access.BucketOwnerEnforced), DefaultQuota: func() ais.Quota { return fresh }})
	c := g.NewCaller()
	c.Reset(t.Context(), id, Recorded{"aws:sourceip": "10.0.0.1"}, time.Now())
	return c
}

func TestAdministrationIsGrantedOnlyByName(t *testing.T) {
	t.Parallel()
	const (
		monitor    = "ViewCluster ViewLogs ViewUsers"
		operator   = monitor + " ManageNodes ManageDisks ManageJobs ChangeConfig"
		admin      = operator + " Administer"
		everything = `"Effect": "Allow", "Action": "*", "Resource": "*"`
		onlyAdmin  = `"Effect": "Allow", "Action": "ais-admin:*", "Resource": "*"`
	)
	for _, c := range []struct {
		policies     []string
		root         bool
		session, key string
		want         string
	}{
		{policies: []string{"monitor"}, want: monitor},
		{policies: []string{"operator"}, want: operator},
		{policies: []string{"admin"}, want: admin},
		{policies: []string{everything}},
		{policies: []string{`"Effect": "Allow", "Action": ["s3:*", "ais:*", "admin:*", "ais*:*", "*:*", "*:View*"], "Resource": "*"`}},
		{policies: []string{`"Effect": "Allow", "NotAction": "s3:DeleteBucket", "Resource": "*"`}},
		{policies: []string{`"Effect": "Allow", "NotAction": "ais-admin:ViewLogs", "Resource": "*"`}},
		{policies: []string{onlyAdmin}, want: operator},
		{policies: []string{onlyAdmin, everything}, want: admin},
		{policies: []string{onlyAdmin, `"Effect": "Allow", "Action": "*", "Resource": "arn:aws:s3:::team*"`}, want: operator},
		{policies: []string{onlyAdmin, everything + `, "Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"}}`}, want: operator},
		{policies: []string{onlyAdmin + `, "Condition": {"IpAddress": {"aws:SourceIp": "192.168.0.0/16"}}`}},
		{policies: []string{"admin", `"Effect": "Deny", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::pay/*"`}, want: operator},
		{policies: []string{"admin", `"Effect": "Deny", "Action": "*", "Resource": "*"`}},
		{policies: []string{"admin"}, session: everything},
		{policies: []string{"admin"}, key: "monitor", want: monitor},
		{policies: []string{"admin"}, key: onlyAdmin, want: operator},
		{policies: []string{"admin"}, key: "operator", session: "admin", want: operator},
		{policies: []string{"monitor"}, key: "admin", session: "admin", want: monitor},
		{root: true, session: everything},
		{root: true, session: "admin", want: admin},
	} {
		u := &access.User{ID: "alice", Name: "alice", Root: c.root, Limit: access.KeyLimit{Policy: parsed(t, c.key)}}
		for _, document := range c.policies {
			u.Policies = append(u.Policies, parsed(t, document))
		}
		caller := callerOf(t, auth.Identity{User: u, Session: &auth.Session{Policy: parsed(t, c.session)}}, userTable{}, ais.Quota{})
		if got := strings.ReplaceAll(strings.Join(caller.Actions(), " "), policy.AdminPrefix, ""); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
		if caller.Root() == nil {
			t.Errorf("%+v passes for root", c)
		}
		if narrowed := c.key != "" || c.session != ""; narrowed && caller.AllowOwnKeys() == nil {
			t.Errorf("%+v may make a key without its policy", c)
		}
	}
}

func TestAdminStartsNoJobOnABucketThatShutsItOut(t *testing.T) {
	t.Parallel()
	c := callerOf(t, auth.Identity{User: &access.User{ID: "alice", Name: "alice", Policies: []*policy.Policy{parsed(t, "admin")}}}, userTable{}, ais.Quota{})
	closed := map[string]string{access.PolicyProperty: `{"Statement": {"Effect": "Deny", "Principal": {"AWS": "alice"}, "Action": "s3:*",
		"Resource": ["arn:aws:s3:::pay", "arn:aws:s3:::pay/*"]}}`}
	if err := c.AllowAsRoot(&ais.Bucket{ID: 1, Name: "open"}); err != nil {
		t.Errorf("without a bucket policy: %v", err)
	}
	if err := c.AllowAsRoot(&ais.Bucket{ID: 2, Name: "pay", Properties: closed}); !ais.IsKind(err, ais.Denied) {
		t.Errorf("with a Deny: got %v, want Denied", err)
	}
}

type onlyUser struct{ user *access.User }

func (u onlyUser) User(string) (*access.User, bool) { return u.user, true }

func TestLongRequestKeepsTheLimitsOfItsKey(t *testing.T) {
	t.Parallel()
	end := time.Now().Add(time.Hour)
	u := &access.User{ID: "alice", Policies: []*policy.Policy{parsed(t, "admin")}, AccessKeys: []string{"KEY"},
		KeyLimits: map[string]access.KeyLimit{"KEY": {Policy: parsed(t, "monitor"), Expiry: end}}}
	c := callerOf(t, auth.Identity{AccessKey: "KEY", User: u.Using("KEY")}, onlyUser{u}, ais.Quota{})
	if err := c.Renew(end.Add(-time.Second)); err != nil || c.Admin() == nil {
		t.Errorf("before the expiry: got %v and the actions %v, want those of monitor", err, c.Actions())
	}
	if err := c.Renew(end); !ais.IsKind(err, ais.Denied) {
		t.Errorf("at the expiry: got %v, want Denied", err)
	}
}

type bucketTable = Buckets

type keptQuotas struct {
	bucketTable
	kept map[string]ais.Quota
}

func (k keptQuotas) DeleteBucket(context.Context, string) error { return nil }

func (k keptQuotas) KeepQuota(_ context.Context, name string, q ais.Quota) error {
	k.kept[name] = q
	return nil
}

func TestOwnerCannotShedAQuota(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		role       string
		has, fresh ais.Quota
		kept       bool
	}{
		{"operator", ais.Quota{}, ais.Quota{Bytes: 5}, false},
		{"operator", ais.Quota{Bytes: 5}, ais.Quota{}, true},
		{"operator", ais.Quota{Bytes: 5}, ais.Quota{Bytes: 5}, false},
		{"operator", ais.Quota{Bytes: 5}, ais.Quota{Bytes: 6}, true},
		{"operator", ais.Quota{Bytes: 9, Objects: 1}, ais.Quota{Bytes: 5}, true},
		{"admin", ais.Quota{Bytes: 5}, ais.Quota{}, false},
	} {
		caller := callerOf(t, auth.Identity{User: &access.User{ID: "alice", Policies: []*policy.Policy{parsed(t, c.role)}}}, userTable{}, c.fresh)
		table := keptQuotas{kept: map[string]ais.Quota{"own": {Objects: 77}}}
		caller.gate.config.Buckets = table
		err := caller.DeleteBucket(&ais.Bucket{ID: 1, Name: "own", Owner: "alice", Properties: withQuota(map[string]string{access.AssignedProperty: "alice"}, c.has)}, IfEmpty)
		if want := map[bool]ais.Quota{true: c.has}[c.kept]; err != nil || table.kept["own"] != want {
			t.Errorf("%+v: got %v, and the name keeps %+v", c, err, table.kept["own"])
		}
	}
}
