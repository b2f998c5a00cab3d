package iam

import (
	"context"
	"crypto/rand"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/accounts"
	"github.com/ais/ais/proxy/gate"
)

// overtaken is a control state in which another node attaches a policy just before each of the first writes of a group.
type overtaken struct {
	*control.Memory
	rivals []string
}

func (o *overtaken) Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error) {
	if put, ok := c.(control.GroupPut); ok && len(o.rivals) > 0 {
		stored, _ := o.View().Group(put.Group.Name)
		rival := *stored
		rival.Policies = slices.Concat(stored.Policies, o.rivals[:1])
		o.rivals = o.rivals[1:]
		if index, result, err := o.Memory.Propose(ctx, control.GroupPut{Group: rival}); err != nil {
			return index, result, err
		}
	}
	return o.Memory.Propose(ctx, c)
}

func TestOvertakenEditLosesNothing(t *testing.T) {
	state := control.NewMemory(control.NewView())
	if _, err := control.Begin(t.Context(), state, control.FirstStart{NowUnix: 1, Random: rand.Reader}); err != nil {
		t.Fatal(err)
	}
	o := &overtaken{Memory: state, rivals: []string{"writeonly", "ownbuckets"}}
	if _, _, err := state.Propose(t.Context(), control.GroupPut{Group: control.Group{Name: "team"}}); err != nil {
		t.Fatal(err)
	}
	root := gate.New(gate.Config{Objects: struct{ gate.Objects }{}}).NewCaller()
	root.Reset(t.Context(), auth.Identity{Root: true}, gate.Recorded{}, time.Now())
	service := New(o.View, accounts.New(accounts.Config{State: o}), nil)
	r := &request{ctx: t.Context(), service: service, kind: group, accounts: service.accounts, call: &accounts.Call{Context: t.Context(), Caller: root}}
	r.Form = url.Values{"GroupName": {"team"}, "PolicyArn": {policy.arn("readonly")}}
	if err := r.edit(attach); err != nil {
		t.Fatal(err)
	}
	got, _ := o.View().Group("team")
	if want := []string{"writeonly", "ownbuckets", "readonly"}; !slices.Equal(got.Policies, want) {
		t.Errorf("got the policies %q, want %q", got.Policies, want)
	}
}

func TestEveryActionIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/iam.md")
	if err != nil {
		t.Fatal(err)
	}
	for name := range actions {
		if !strings.Contains(string(page), "`"+name+"`") {
			t.Errorf("docs/reference/iam.md lacks %s", name)
		}
	}
}
