package restapi_test

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

func TestStatusListsDoubtfulDocuments(t *testing.T) {
	s := start(t)
	_, err := s.buckets.CreateBucket(t.Context(), ais.Bucket{Name: "renamed", Properties: map[string]string{
		"policy":    `{"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::old"}}`,
		"lifecycle": `<LifecycleConfiguration><Rule><Filter/><Status>Enabled</Status><Expiration><Days>99999999999</Days></Expiration></Rule></LifecycleConfiguration>`,
	}})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := s.state.Propose(t.Context(), control.ClusterLevel{Level: control.Level}); err != nil {
		t.Fatal(err)
	}
	twice := control.PolicyDocument{Name: "twice", Document: `{"Statement":{"Effect":"Deny","Effect":"Allow","Action":"*","Resource":"*"}}`}
	if _, _, err := s.state.Propose(t.Context(), control.PolicyPut{Policy: twice}); err != nil {
		t.Fatal(err)
	}
	const idle = `{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"Bool":{"aws:MultiFactorAuthPresent":false}}}}`
	if _, header, _ := s.raw(t, "PUT", "/v1/policies/idle", idle, nil); !strings.Contains(header.Get("Ais-Warning"), "never applies") {
		t.Errorf("a Deny that cannot match: got the headers %v, want a warning", header)
	}
	_, _, status := s.raw(t, "GET", "/v1/cluster", "", nil)
	if !strings.Contains(status, "policy idle has 1 part without effect") {
		t.Errorf("the status does not name the Deny that cannot match: %s", status)
	}
	for _, subject := range []string{"policy of bucket renamed", "lifecycle configuration of bucket renamed", "policy twice"} {
		if !strings.Contains(status, subject+" is doubtful") {
			t.Errorf("the status does not name the %s: %s", subject, status)
		}
	}
}

func TestStatusWarnsOfTagsThatOtherSitesLack(t *testing.T) {
	const byTag = `{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringEquals":{"aws:PrincipalTag/kind":"guest"}}}}`
	s := start(t)
	guest := control.User{Name: "guest", ID: "g1", Inline: map[string]string{"no": byTag}, Labels: &control.Labels{Tags: map[string]string{"kind": "guest"}}}
	for _, c := range []control.Command{
		control.ClusterLevel{Level: control.Level},
		control.UserPut{User: guest},
		control.RemotePut{Remote: control.Remote{Name: "far", URL: "http://127.0.0.1:1", Sealed: []byte{1}}},
		control.SiteLinkPut{Link: control.SiteLink{Remote: "far"}},
	} {
		if _, _, err := s.state.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		_, _, status := s.raw(t, "GET", "/v1/cluster", "", nil)
		if strings.Contains(status, "without effect at other sites") != (c.Kind() == control.KindSiteLink) {
			t.Errorf("after %s: got %s", c.Kind(), status)
		}
	}
}
