package iam

import (
	"crypto/rand"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
)

// overtaken is a Backend on which another node attaches a policy just before each of the first writes.
type overtaken struct {
	Backend
	view   *control.View
	rivals []string
}

func (o *overtaken) apply(c control.Command) (err error) {
	o.view, _, err = o.view.Apply(o.view.Index()+1, c)
	return err
}

func (o *overtaken) PutGroup(g control.Group) error {
	if len(o.rivals) > 0 {
		stored, _ := o.view.Group(g.Name)
		rival := *stored
		rival.Policies = slices.Concat(stored.Policies, o.rivals[:1])
		o.rivals = o.rivals[1:]
		if err := o.apply(control.GroupPut{Group: rival}); err != nil {
			return err
		}
	}
	return o.apply(control.GroupPut{Group: g})
}

func TestOvertakenEditLosesNothing(t *testing.T) {
	state := control.NewMemory(control.NewView())
	if _, err := control.Begin(t.Context(), state, control.FirstStart{NowUnix: 1, Random: rand.Reader}); err != nil {
		t.Fatal(err)
	}
	o := &overtaken{view: state.View(), rivals: []string{"writeonly", "ownbuckets"}}
	if err := o.apply(control.GroupPut{Group: control.Group{Name: "team"}}); err != nil {
		t.Fatal(err)
	}
	r := &request{ctx: t.Context(), service: New(func() *control.View { return o.view }, nil, nil), kind: group, backend: o}
	r.Form = url.Values{"GroupName": {"team"}, "PolicyArn": {policy.arn("readonly")}}
	if err := r.edit(attach); err != nil {
		t.Fatal(err)
	}
	got, _ := o.view.Group("team")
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
