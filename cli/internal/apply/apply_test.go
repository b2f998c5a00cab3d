package apply

import (
	"maps"
	"net/http"
	"testing"

	api "github.com/ais/ais/api/client"
)

// conditions is a cluster that records the If-Match of each write.
type conditions struct {
	replies
	sent map[string]string
}

func (c conditions) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodGet {
		c.sent[r.Method+" "+r.URL.Path] = r.Header.Get("If-Match")
	}
	return c.replies.RoundTrip(r)
}

func TestWritesAreConditionalOnWhatThePlanHasRead(t *testing.T) {
	cluster := conditions{sent: map[string]string{}, replies: replies{
		"/v1/whoami": `{"user": "root", "actions": ["ais-admin:ViewUsers", "ais-admin:Administer"]}`,
		"/v1/users":  `{"users": [{"name": "ann", "id": "a1", "etag": "of-ann"}]}`,
		"/v1/groups": `{"groups": [{"name": "staff", "policies": ["readonly"], "etag": "of-staff"}, {"name": "old", "etag": "of-old"}]}`,
	}}
	c, err := api.New(api.Options{Endpoint: "http://127.0.0.1", AccessKey: "a", Secret: "s", Transport: cluster})
	if err != nil {
		t.Fatal(err)
	}
	f, err := parse("groups: [{name: staff}, {name: new}]\nusers: [{name: ann, email: ann@example.org, policies: []}]")
	if err != nil {
		t.Fatal(err)
	}
	plan, err := NewPlan(t.Context(), c, f, Options{Prune: true})
	if err == nil {
		err = plan.Apply(t.Context(), func(Change) {})
	}
	want := map[string]string{"PUT /v1/groups/staff": "of-staff", "PUT /v1/groups/new": api.ETagNone, "DELETE /v1/groups/old": "of-old", "PATCH /v1/users/ann": "of-ann"}
	if err != nil || !maps.Equal(cluster.sent, want) {
		t.Errorf("got %v, %v, want %v", cluster.sent, err, want)
	}
}
