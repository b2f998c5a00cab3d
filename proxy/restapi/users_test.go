package restapi_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// visitUsers is the life of a user, by the client.
func visitUsers(t *testing.T, s *service, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	if s.state.View().Level() < control.Level {
		if _, _, err := s.state.Propose(ctx, control.ClusterLevel{Level: control.Level}); err != nil {
			t.Fatalf("raise the level: %v", err)
		}
	}
	if _, err := s.client(t, otherKey, otherSecret).Users(ctx); !ais.IsKind(err, ais.Denied) {
		t.Errorf("users shown to who has no root key: %v", err)
	}
	made, err := c.CreateUser(ctx, client.UserCreate{Name: "alice", Email: "alice@example.org", AccessKey: "ALICE", SecretKey: "alice-secret"})
	if err != nil || len(made.ID) != 64 || made.DisplayName != "alice" || !slices.Equal(made.Policies, []string{access.OwnBuckets}) ||
		made.AccessKey != "ALICE" || made.SecretKey != "alice-secret" || !slices.Equal(made.Keys, []string{"ALICE"}) {
		t.Fatalf("alice made: %+v, %v", made, err)
	}
	if drawn, err := c.CreateUser(ctx, client.UserCreate{Name: "bob", ID: "b2", Policies: &[]string{}}); err != nil || drawn.ID != "b2" || len(drawn.SecretKey) != 40 || len(drawn.Policies) != 0 {
		t.Errorf("bob made: %+v, %v", drawn, err)
	}
	for what, create := range map[string]client.UserCreate{
		"alice again":         {Name: "alice"},
		"root":                {Name: "root"},
		"an id that is taken": {Name: "carol", ID: "b2"},
		"a key that is taken": {Name: "carol", AccessKey: "ALICE", SecretKey: "alice-secret"},
	} {
		if _, err := c.CreateUser(ctx, create); !ais.IsKind(err, ais.Exists) {
			t.Errorf("%s: got %v, want kind Exists", what, err)
		}
	}
	if _, err := c.CreateUser(ctx, client.UserCreate{Name: "carol", Policies: &[]string{"nothing"}}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("a policy that there is not: %v", err)
	}

	look := json.RawMessage(`{"Statement":{"Effect":"Allow","Action":"s3:ListBucket","Resource":"*"}}`)
	if p, err := c.PutPolicy(ctx, "look", look); err != nil || p.Canned {
		t.Errorf("policy: %+v, %v", p, err)
	}
	if _, err := c.PutPolicy(ctx, "readonly", look); !ais.IsKind(err, ais.Exists) {
		t.Errorf("a canned policy replaced: %v", err)
	}
	if _, err := c.PutPolicy(ctx, "bad", json.RawMessage(`{"Statement":[]}`)); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("a bad policy: %v", err)
	}
	if _, err := c.PutGroup(ctx, "staff", []string{"look"}); err != nil {
		t.Errorf("group: %v", err)
	}
	groups, inline := []string{"staff"}, map[string]json.RawMessage{"own": look}
	if u, err := c.ChangeUser(ctx, "alice", client.UserChange{Groups: &groups, Inline: inline}); err != nil || !slices.Equal(u.Groups, groups) || len(u.Inline) != 1 {
		t.Errorf("alice changed: %+v, %v", u, err)
	}
	if got, err := c.Groups(ctx); err != nil || len(got) != 1 || !slices.Equal(got[0].Members, []string{"alice"}) {
		t.Errorf("groups: %+v, %v", got, err)
	}
	if err := c.DeleteGroup(ctx, "staff"); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("a group with members removed: %v", err)
	}
	id := strings.Repeat("0", 64)
	if _, err := c.ChangeUser(ctx, "alice", client.UserChange{ID: &id}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("another id for alice: %v", err)
	}
	if u, err := c.ChangeUser(ctx, "root", client.UserChange{ID: &id}); err != nil || u.ID != id {
		t.Errorf("another id for root: %+v, %v", u, err)
	}

	key, err := c.CreateAccessKey(ctx, client.AccessKeyCreate{User: "alice"})
	if err != nil || key.User != "alice" || key.SecretKey == "" {
		t.Fatalf("a second key: %+v, %v", key, err)
	}
	second := s.client(t, key.AccessKey, key.SecretKey)
	if _, err := second.Cluster(ctx); err != nil {
		t.Errorf("by the second key: %v", err)
	}
	if k, err := c.SwitchAccessKey(ctx, key.AccessKey, true); err != nil || !k.Disabled {
		t.Errorf("switched off: %+v, %v", k, err)
	}
	if _, err := second.Cluster(ctx); !ais.IsKind(err, ais.Denied) {
		t.Errorf("by a key that is switched off: %v", err)
	}
	end := time.Now().Add(time.Hour).Truncate(time.Second)
	limited, err := c.CreateAccessKey(ctx, client.AccessKeyCreate{User: "alice", Expires: &end, Policy: &look})
	if err != nil {
		t.Fatalf("a key with limits: %v", err)
	}
	if k, err := c.RotateAccessKey(ctx, limited.AccessKey, client.AccessKeyRotation{}); err != nil || k.AccessKey == limited.AccessKey ||
		k.Policy == nil || k.Expires == nil || !k.Expires.Equal(end) {
		t.Errorf("rotated: %+v, %v, want another key with the same limits", k, err)
	}
	if u, err := c.ChangeUser(ctx, "alice", client.UserChange{QuotaBytes: new(int64(7))}); err != nil || u.QuotaBytes != 7 || u.Usage == nil {
		t.Errorf("a quota: %+v, %v", u, err)
	}
	if folders, err := c.Folders(ctx); err != nil || len(folders) != 0 {
		t.Errorf("root's folders: got %v, %v; want none", folders, err)
	}
	if who, err := c.WhoAmI(ctx); err != nil || !who.Root || !slices.Contains(who.Actions, "ais-admin:Administer") {
		t.Errorf("root asks who it is: %+v, %v", who, err)
	}
	if err := c.DeleteAccessKey(ctx, key.AccessKey); err != nil {
		t.Errorf("key removed: %v", err)
	}
	if err := c.DeleteUser(ctx, "alice"); err != nil {
		t.Errorf("alice removed: %v", err)
	}
	if keys, err := c.AccessKeys(ctx, "alice"); err != nil || len(keys) != 0 {
		t.Errorf("keys of who is gone: %+v, %v", keys, err)
	}
	if users, err := c.Users(ctx); err != nil || len(users) != 2 {
		t.Errorf("users at the end: %+v, %v, want bob and root", users, err)
	}
	if err := c.DeleteGroup(ctx, "staff"); err != nil {
		t.Errorf("group removed: %v", err)
	}
	if p, err := c.Policy(ctx, "look"); err != nil || p.Name != "look" {
		t.Errorf("policy: %+v, %v", p, err)
	}
	if err := c.DeletePolicy(ctx, "look"); err != nil {
		t.Errorf("policy removed: %v", err)
	}
	if u, err := c.User(ctx, "root"); err != nil || u.ID != id {
		t.Errorf("root: %+v, %v", u, err)
	}
	if policies, err := c.Policies(ctx); err != nil || len(policies) != len(access.Canned)+len(access.Roles)+len(access.AWSPolicies) {
		t.Errorf("policies: %d, %v", len(policies), err)
	}
}

// TestRules: what users may do holds for REST as it does for S3.
func TestRules(t *testing.T) {
	s := start(t)
	root, other, ctx := s.client(t, rootKey, rootSecret), s.client(t, otherKey, otherSecret), t.Context()
	for c, name := range map[*client.Client]string{root: "root-bucket", other: "other-bucket"} {
		if _, err := c.CreateBucket(ctx, client.BucketCreate{Name: name}); err != nil {
			t.Fatal(err)
		}
	}
	if all, err := other.Buckets(ctx); err != nil || len(all) != 1 || all[0].Name != "other-bucket" {
		t.Errorf("buckets that a user sees: %+v, %v, want his own", all, err)
	}
	if all, err := root.Buckets(ctx); err != nil || len(all) != 2 {
		t.Errorf("buckets that root sees: %d, %v, want all", len(all), err)
	}
	for what, err := range map[string]error{
		"list":   func() error { _, err := other.List(ctx, "root-bucket", client.ListQuery{}); return err }(),
		"show":   func() error { _, err := other.Bucket(ctx, "root-bucket"); return err }(),
		"change": func() error { _, err := other.ChangeBucket(ctx, "root-bucket", client.BucketChange{}); return err }(),
		"delete": other.DeleteBucket(ctx, "root-bucket", false),
		"empty":  other.DeleteBucket(ctx, "root-bucket", true),
	} {
		if !ais.IsKind(err, ais.Denied) {
			t.Errorf("%s another's bucket: got %v, want kind Denied", what, err)
		}
	}
	if err := other.DeleteBucket(ctx, "other-bucket", true); err != nil {
		t.Errorf("one's own bucket: %v", err)
	}
}
