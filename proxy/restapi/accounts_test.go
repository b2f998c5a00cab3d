package restapi_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
)

func TestKeyRoutesCheckRightsBeforeTheRequest(t *testing.T) {
	s := start(t)
	signer := auth.NewSigner(auth.Credential{AccessKey: otherKey, Secret: otherSecret}, "us-east-1")
	asOther := func(r *http.Request) {
		if err := signer.SignHTTP(r, auth.UnsignedPayload, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ method, target, body string }{
		{http.MethodPost, "/v1/keys", "{broken"},
		{http.MethodPost, "/v1/keys/" + rootKey + "/rotate", "{broken"},
		{http.MethodPatch, "/v1/keys/" + rootKey, "{broken"},
		{http.MethodDelete, "/v1/keys/" + rootKey + "?cascade=perhaps", ""},
	} {
		if status, _, body := s.raw(t, c.method, c.target, c.body, nil); status != http.StatusBadRequest {
			t.Errorf("%s %s by root: got %d %s, want 400", c.method, c.target, status, body)
		}
		if status, _, body := s.raw(t, c.method, c.target, c.body, asOther); status != http.StatusForbidden {
			t.Errorf("%s %s without rights: got %d %s, want 403", c.method, c.target, status, body)
		}
	}
}

// mc admin calls these operations of the gate directly.
func TestQuotaOperationsCheckTheirCaller(t *testing.T) {
	s := start(t)
	callerOf := func(key string) auth.Identity {
		u, _ := keys{s.state}.User(key)
		return auth.Identity{AccessKey: key, Root: u.Root, User: u}
	}
	root := s.caller(t, callerOf(rootKey))
	owner := s.caller(t, callerOf(otherKey))
	stranger := s.caller(t, auth.Identity{User: &access.User{ID: "stranger", Name: "stranger"}})
	if _, err := s.buckets.CreateBucket(t.Context(), ais.Bucket{Name: "limited", Owner: otherKey}); err != nil {
		t.Fatal(err)
	}
	if err := root.ChangeQuota("limited", 1000); err != nil {
		t.Fatal(err)
	}
	if err := root.ChangeQuota("limited", -1); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("a negative quota: got %v, want Invalid", err)
	}
	if err := owner.ChangeQuota("limited", 0); !ais.IsKind(err, ais.Denied) {
		t.Errorf("the owner lifts the quota: got %v, want Denied", err)
	}
	if got, err := owner.Quota("limited"); err != nil || got.Bytes != 1000 {
		t.Errorf("the owner reads the quota: got %+v, %v, want 1000 bytes", got, err)
	}
	if got, err := stranger.Quota("limited"); !ais.IsKind(err, ais.Denied) || got.Bytes != 0 {
		t.Errorf("a stranger reads the quota: got %+v, %v, want Denied", got, err)
	}
}
