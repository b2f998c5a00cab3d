package accounts_test

import (
	"context"
	"crypto/rand"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/proxy/accounts"
	"github.com/ais/ais/proxy/gate"
)

const (
	allowAll    = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}`
	viewUsers   = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"ais-admin:ViewUsers","Resource":"*"}]}`
	denyIAM     = `{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"iam:*","Resource":"*"}]}`
	keyOfAlice  = "key-of-alice"
	otherSecret = "another-secret-of-enough-length"
)

// caller is a user with some rights. Those that are called alice own the user and the key that the operations name.
type caller struct {
	user     string
	policies []string
	keyLimit string
}

var callers = map[string]caller{
	"stranger":      {user: "bob"},
	"operator":      {user: "bob", policies: []string{access.Role("operator")}},
	"viewer":        {user: "bob", policies: []string{viewUsers}},
	"denied viewer": {user: "bob", policies: []string{viewUsers, denyIAM}},
	"administrator": {user: "bob", policies: []string{access.Role("admin")}},
	"owner":         {user: "alice"},
	"limited owner": {user: "alice", keyLimit: allowAll},
}

// plainSecrets seals nothing, and knows no user by the names of root.
type plainSecrets struct{}

func (plainSecrets) SealSecret(_ context.Context, _, secret string) ([]byte, error) {
	return []byte(secret), nil
}

func (plainSecrets) User(string) (*access.User, bool) { return nil, false }

// noObjects is a store that no operation may reach.
type noObjects struct{ gate.Objects }

// rig is a service over a state with the users alice and bob, a key of each, the group team and the policy stored.
type rig struct {
	*accounts.Service
	state *control.Memory
	call  *accounts.Call
}

func newRig(t *testing.T, who caller) rig {
	t.Helper()
	state := control.NewMemory(control.NewView())
	if _, err := control.Begin(t.Context(), state, control.FirstStart{NowUnix: 1, Random: rand.Reader}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []control.Command{
		control.UserPut{User: control.User{Name: "alice", ID: "id-of-alice"}},
		control.UserPut{User: control.User{Name: "bob", ID: "id-of-bob"}},
		control.KeyPut{Key: control.Key{AccessKey: keyOfAlice, User: "alice", Sealed: []byte("sealed"), CreatedUnix: 1}},
		control.KeyPut{Key: control.Key{AccessKey: "key-of-bob", User: "bob", Sealed: []byte("sealed"), CreatedUnix: 1}},
		control.GroupPut{Group: control.Group{Name: "team"}},
		control.PolicyPut{Policy: control.PolicyDocument{Name: "stored", Document: allowAll}},
	} {
		if _, _, err := state.Propose(t.Context(), c); err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	noUsage := func(context.Context, *gate.Caller, *control.User) *api.UserUsage { return nil }
	service := accounts.New(accounts.Config{State: state, Users: plainSecrets{}, Secrets: plainSecrets{}, Usage: noUsage})
	return rig{Service: service, state: state, call: who.call(t)}
}

func (c caller) call(t *testing.T) *accounts.Call {
	parse := func(document string) *policy.Policy {
		p, err := policy.Parse([]byte(document))
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	u := &access.User{Name: c.user, ID: "id-of-" + c.user}
	for _, document := range c.policies {
		u.Policies = append(u.Policies, parse(document))
	}
	if c.keyLimit != "" {
		u.Limit.Policy = parse(c.keyLimit)
	}
	id := auth.Identity{Kind: auth.Header, AccessKey: "key-of-" + c.user, User: u}
	now := time.Now()
	guarded := gate.New(gate.Config{Objects: noObjects{}, Judge: access.NewJudge(access.BucketOwnerEnforced)}).NewCaller()
	guarded.Reset(t.Context(), id, gate.Recorded{}, now)
	return &accounts.Call{Context: t.Context(), Caller: guarded, Identity: id, At: now}
}

func errorOf[T any](_ T, err error) error { return err }

// The front ends call these operations directly, so no route's permission protects them.
func TestEveryOperationChecksItsCaller(t *testing.T) {
	administrators := []string{"administrator"}
	viewers := []string{"administrator", "operator", "viewer"}
	keyChangers := []string{"administrator", "owner"}
	keyViewers := slices.Concat(viewers, []string{"owner"})
	operations := map[string]struct {
		allowed []string
		run     func(rig) error
	}{
		"ListUsers":    {viewers, func(r rig) error { return errorOf(r.ListUsers(r.call, true)) }},
		"GetUser":      {viewers, func(r rig) error { return errorOf(r.GetUser(r.call, "alice")) }},
		"ListGroups":   {viewers, func(r rig) error { return errorOf(r.ListGroups(r.call)) }},
		"ListPolicies": {viewers, func(r rig) error { return errorOf(r.ListPolicies(r.call)) }},
		"GetPolicy":    {viewers, func(r rig) error { return errorOf(r.GetPolicy(r.call, "stored")) }},
		"AllowRead":    {viewers, func(r rig) error { return r.AllowRead(r.call, accounts.User, "alice") }},
		"AllowList":    {viewers, func(r rig) error { return r.AllowList(r.call, accounts.Group, nil) }},

		"CreateUser":     {administrators, func(r rig) error { return errorOf(r.CreateUser(r.call, api.UserCreate{Name: "carol"})) }},
		"CreateBareUser": {administrators, func(r rig) error { return r.CreateBareUser(r.call, "carol", nil) }},
		"ChangeUser":     {administrators, func(r rig) error { return errorOf(r.ChangeUser(r.call, "alice", api.UserChange{Disabled: new(true)})) }},
		"StoreUser":      {administrators, func(r rig) error { return r.StoreUser(r.call, control.User{Name: "carol", ID: "id-of-carol"}) }},
		"DeleteUser":     {administrators, func(r rig) error { return r.DeleteUser(r.call, "alice") }},
		"PutGroup":       {administrators, func(r rig) error { return errorOf(r.PutGroup(r.call, "new", api.GroupChange{})) }},
		"StoreGroup":     {administrators, func(r rig) error { return r.StoreGroup(r.call, control.Group{Name: "new"}) }},
		"DeleteGroup":    {administrators, func(r rig) error { return r.DeleteGroup(r.call, "team") }},
		"PutPolicy":      {administrators, func(r rig) error { return errorOf(r.PutPolicy(r.call, "new", []byte(allowAll))) }},
		"StorePolicy": {administrators, func(r rig) error {
			return r.StorePolicy(r.call, control.PolicyDocument{Name: "new", Document: allowAll})
		}},
		"DeletePolicy": {administrators, func(r rig) error { return r.DeletePolicy(r.call, "stored") }},
		"ReplaceKey": {administrators, func(r rig) error {
			k, _ := r.state.View().Key(keyOfAlice)
			return r.ReplaceKey(r.call, *k, *k, otherSecret)
		}},

		"ListKeys":      {keyViewers, func(r rig) error { return errorOf(r.ListKeys(r.call, "alice", false)) }},
		"AllowListKeys": {keyViewers, func(r rig) error { return r.AllowListKeys(r.call, "alice") }},
		"KeysOf":        {slices.Concat(keyViewers, []string{"denied viewer"}), func(r rig) error { return errorOf(r.KeysOf(r.call, "alice")) }},
		"CreateKey": {keyChangers, func(r rig) error {
			return errorOf(r.CreateKey(r.call, api.AccessKeyCreate{User: "alice"}, control.ServiceAccount{}))
		}},
		"RotateKey": {keyChangers, func(r rig) error { return errorOf(r.RotateKey(r.call, keyOfAlice, api.AccessKeyRotation{}, nil)) }},
		"ChangeKey": {keyChangers, func(r rig) error { return errorOf(r.ChangeKey(r.call, keyOfAlice, new(true), nil)) }},
		"DeleteKey": {keyChangers, func(r rig) error { return r.DeleteKey(r.call, keyOfAlice, nil) }},

		"AllowKeyChanges": {slices.Concat(keyViewers, []string{"denied viewer", "stranger"}), func(r rig) error { return r.AllowKeyChanges(r.call) }},
	}
	for name, op := range operations {
		for role, who := range callers {
			r := newRig(t, who)
			before := r.state.View().Index()
			err := op.run(r)
			switch {
			case slices.Contains(op.allowed, role):
				if err != nil {
					t.Errorf("%s by the %s: got %v, want success", name, role, err)
				}
			case !ais.IsKind(err, ais.Denied):
				t.Errorf("%s by the %s: got %v, want a refusal", name, role, err)
			case r.state.View().Index() != before || r.call.ETag != "" || len(r.call.Warnings) > 0:
				t.Errorf("%s refuses the %s, but has changed the state or set an ETag or a warning: %+v", name, role, r.call)
			}
		}
	}
	for method := range reflect.TypeFor[*accounts.Service]().Methods() {
		if _, tested := operations[method.Name]; !tested && method.Name != "WhoAmI" { // see the next test
			t.Errorf("the operation %s needs a row in this test", method.Name)
		}
	}
}

func TestUserWithoutRightsSeesOnlyItself(t *testing.T) {
	r := newRig(t, callers["stranger"])
	if got := r.WhoAmI(r.call); got.User != "bob" || got.Root || len(got.Actions) > 0 || !got.OwnKeys {
		t.Errorf("WhoAmI: got %+v, want bob, who may only manage his keys", got)
	}
	listed, err := r.ListKeys(r.call, "", true)
	if err != nil || len(listed.Keys) != 1 || listed.Keys[0].User != "bob" {
		t.Errorf("ListKeys: got %+v, %v, want only the key of bob", listed, err)
	}
	keys, err := r.KeysOf(r.call, "")
	if err != nil || len(keys) != 1 || keys[0].User != "bob" {
		t.Errorf("KeysOf: got %+v, %v, want only the key of bob", keys, err)
	}
	if _, err := r.GetUser(r.call, "nobody"); !ais.IsKind(err, ais.Denied) {
		t.Errorf("GetUser of an unknown user: got %v, want the refusal that a known one gets", err)
	}
}
