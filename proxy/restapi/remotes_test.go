package restapi_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/remote"
)

// anyRemote accepts every remote.
type anyRemote struct{ view func() *control.View }

func (anyRemote) DefineWith(_ context.Context, r control.Remote, _ remote.Keys) (control.Remote, error) {
	r.Sealed = []byte("sealed")
	return r, nil
}

func (anyRemote) Survey(context.Context, remote.Location) (remote.Survey, error) {
	return remote.Survey{}, nil
}

const remoteBody = `{"name":"old","url":"https://minio.example","access_key":"hidden-key","secret_key":"hidden-secret"`

func visitRemotes(t *testing.T, s *service) {
	if s.state.View().Level() < control.Level {
		if _, _, err := s.state.Propose(t.Context(), control.ClusterLevel{Level: control.Level}); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		method, path, body string
		status             int
	}{
		{"POST", "", remoteBody + "}", 201},
		{"POST", "", remoteBody + "}", 409},
		{"POST", "", remoteBody + `,"force":true}`, 201},
		{"POST", "", `{"name":"public","url":"https://minio.example","anonymous":true,"virtual_host":true,"proxy":"http://proxy.example"}`, 201},
		{"GET", "", "", 200},
		{"DELETE", "/public", "", 204},
		{"PUT", "/typo/settings", "{}", 404},
		{"PUT", "/old/settings", "{}", 200},
		{"GET", "/old/settings", "", 200},
		{"DELETE", "/old/settings", "", 204},
		{"DELETE", "/old", "", 204},
		{"DELETE", "/old", "", 404},
	} {
		if status, _, body := s.raw(t, c.method, "/v1/remotes"+c.path, c.body, nil); status != c.status || strings.Contains(body, "hidden") {
			t.Errorf("%+v: got %d %s", c, status, body)
		}
	}
	if status, _, body := s.raw(t, "GET", "/v1/site-settings?from=00000000000000c2", "", nil); status != 200 {
		t.Errorf("the inventory: got %d %s", status, body)
	}
	if status, _, body := s.raw(t, "POST", "/v1/site-settings", `{"sealed":"AAAA"}`, nil); status != 400 {
		t.Errorf("a damaged change: got %d %s", status, body)
	}
}

func TestMovingARemoteWithAnArchiveWarns(t *testing.T) {
	s := start(t)
	visitRemotes(t, s)
	if _, err := s.buckets.CreateBucket(t.Context(), ais.Bucket{Name: "vault"}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		method, path, body string
		warns              bool
	}{
		{"POST", "/v1/remotes", remoteBody + "}", false},
		{"PATCH", "/v1/buckets/vault", `{"archive":"old/cold"}`, false},
		{"POST", "/v1/remotes", remoteBody + `,"force":true}`, false},
		{"POST", "/v1/remotes", strings.Replace(remoteBody, "minio", "other", 1) + `,"force":true}`, true},
	} {
		if status, header, body := s.raw(t, c.method, c.path, c.body, nil); status >= 300 || strings.Contains(fmt.Sprint(header), "bucket vault has archived") != c.warns {
			t.Errorf("%+v: got %d %v %s", c, status, header, body)
		}
	}
}
