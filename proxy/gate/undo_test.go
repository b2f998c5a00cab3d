package gate

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
)

type acceptingBuckets struct{ unimplementedBuckets }

func (acceptingBuckets) UpdateBucket(_ context.Context, b ais.Bucket) (*ais.Bucket, error) {
	return &b, nil
}

// callerAllowed returns a user who has some actions on every resource.
func callerAllowed(t *testing.T, actions string) *Caller {
	t.Helper()
	p, err := policy.Parse([]byte(`{"Statement": {"Effect": "Allow", "Resource": "*", "Action": [` + actions + `]}}`))
	if err != nil {
		t.Fatal(err)
	}
	source := func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
		return taggedObject{}, nil
	}
	c := New(Config{Buckets: acceptingBuckets{}, Source: source, DefaultQuota: noQuota, Users: userTable{}, Judge: access.NewJudge(access.BucketOwnerEnforced)}).NewCaller()
	user := &access.User{ID: "alice", Name: "alice", Policies: []*policy.Policy{p}}
	c.Reset(t.Context(), auth.Identity{Kind: auth.Header, User: user}, Recorded{}, time.Now())
	return c
}

const (
	ordinaryActions = `"s3:*", "ais:*"`
	everyAction     = `"*", "ais-admin:*"`
)

func bucketWithUndo() *ais.Bucket {
	return new((&ais.Bucket{ID: 1, Name: "backups"}).WithUndo(time.Hour, time.Now()))
}

func TestWhoMayChangeUndo(t *testing.T) {
	old := bucketWithUndo()
	for _, c := range []struct {
		actions string
		period  time.Duration
		allowed bool
	}{
		{ordinaryActions, 2 * time.Hour, true},
		{`"ais:*", "s3:PutBucketVersioning"`, 2 * time.Hour, false},
		{`"ais:*", "s3:PutLifecycleConfiguration"`, 2 * time.Hour, false},
		{ordinaryActions, time.Minute, false},
		{ordinaryActions, 0, false},
		{everyAction, time.Minute, true},
		{everyAction, 0, true},
	} {
		caller := callerAllowed(t, c.actions)
		if _, err := caller.UpdateBucket(old, caller.WithUndo(old, c.period)); (err == nil) != c.allowed {
			t.Errorf("%s sets undo to %s: got %v, want allowed: %t", c.actions, c.period, err, c.allowed)
		}
	}
	caller := callerAllowed(t, ordinaryActions)
	backdated := caller.WithUndo(old, 2*time.Hour)
	backdated.Properties[ais.PropertyUndoSince] = "1"
	if _, err := caller.UpdateBucket(old, backdated); !ais.IsKind(err, ais.Denied) {
		t.Errorf("backdating undo: got %v, want a denial", err)
	}
}

func TestOnlyAnAdministratorGivesUpRetainedData(t *testing.T) {
	b := bucketWithUndo()
	b.Snapshots = []ais.Snapshot{{Name: "one"}}
	b.Properties[ais.PropertyArchive] = ais.ArchiveExternal
	b.Properties[ais.PropertyObjectLock] = ais.ObjectLock{}.String()
	for actions, want := range map[string]bool{ordinaryActions: false, everyAction: true} {
		r := &ais.DeleteRequest{Bucket: b, Name: "key", Version: &ais.VersionID{1}, Bypass: true}
		if err := callerAllowed(t, actions).allowDelete(r, false); err != nil || r.Bypass != want {
			t.Errorf("%s: got bypass %t and %v, want %t", actions, r.Bypass, err, want)
		}
	}
	c := callerAllowed(t, ordinaryActions)
	on := Resource{Bucket: b, Key: "key"}
	_, confirm := c.ConfirmCopy(on, "nowhere", [32]byte{})
	_, release := c.ReleaseContent(on, "nowhere")
	for what, err := range map[string]error{"confirm": confirm, "release": release, "remove": c.DeleteBucket(b, IfEmpty), "force": c.PrepareHiding(b)} {
		if ais.NounOf(err) != ais.NounRetained {
			t.Errorf("%s: got %v, want a refusal because of undo", what, err)
		}
	}
}

func TestUndoTakesAutoForThreeCopies(t *testing.T) {
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{{ais.PolicyAuto, "copies=2", false}, {ais.PolicyAuto, "ec=4+2", true}, {"copies=3", ais.PolicyAuto, true}, {"copies=4", ais.PolicyAuto, false}} {
		old := bucketWithUndo()
		old.Policy = c.from
		changed := *old
		changed.Policy = c.to
		if err := callerAllowed(t, ordinaryActions).allowUndo(old, &changed); (err == nil) != c.allowed {
			t.Errorf("from %s to %s: got %v, want it allowed: %v", c.from, c.to, err, c.allowed)
		}
	}
}
