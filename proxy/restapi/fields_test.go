package restapi_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/restapi"
)

func TestEveryRouteRefusesUnknownParameters(t *testing.T) {
	s := start(t)
	if _, err := s.client(t, rootKey, rootSecret).CreateBucket(t.Context(), api.BucketCreate{Name: "bucket"}); err != nil {
		t.Fatal(err)
	}
	node := s.state.View().Map().Nodes()[0].ID.String()
	for _, route := range restapi.Routes() {
		method, path, _ := strings.Cut(route, " ")
		if method == http.MethodHead || path == "/v1/join" || path == "/v1/openapi.yaml" {
			continue
		}
		path = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(strings.NewReplacer("{node}", node, "{verb}", "attach").Replace(path), "bucket")
		if status, _, body := s.raw(t, method, path+"?misspelled=true", "", nil); status != 400 || !strings.Contains(body, "unknown query parameter") {
			t.Errorf("%s: got %d %s", route, status, body)
		}
	}
}

func TestWritesApplyAllFieldsOrFail(t *testing.T) {
	s := start(t)
	if _, _, err := s.state.Propose(t.Context(), control.ClusterLevel{Level: control.Level}); err != nil {
		t.Fatal(err)
	}
	signer := auth.NewSigner(auth.Credential{AccessKey: rootKey, Secret: rootSecret}, "us-east-1")
	const object = "/v1/objects/bucket/key"
	for _, c := range []struct {
		method, target, body, header string
		status                       int
		names                        string
	}{
		{"POST", "/v1/buckets", `{"name":"bucket"}`, "", 201, ""},
		{"POST", "/v1/buckets", `{"name":"one","Name":"two"}`, "", 400, "twice"},
		{"DELETE", "/v1/buckets/bucket", `{"dry_run":true}`, "", 400, "dry_run"},
		{"DELETE", "/v1/buckets/bucket", "", "If-Match: abc", 400, "If-Match"},
		{"DELETE", "/v1/buckets/bucket", "", "X-Amz-Expected-Bucket-Owner: 1", 400, "Owner"},
		{"POST", "/v1/cluster/new-key", `{"dry_run":true}`, "", 400, "dry_run"},
		{"POST", "/v1/cluster/finalize", `{"dry_run":true}`, "", 400, "dry_run"},
		{"PATCH", "/v1/keys/" + otherKey, `{"disable":true}`, "", 400, "disabled"},
		{"PUT", object, "x", "X-Amz-User-Agent: test", 200, ""},
		{"PUT", object, "x", "X-Amz-Checksum-Crc32: AAAAAA==", 400, "Crc32"},
		{"PUT", object, "x", "X-Amz-Future: 1", 400, "Future"},
		{"PUT", object + "?X-Amz-Storage-Class=STANDARD_IA", "x", "", 400, "Storage-Class"},
		{"PUT", object, "x", "If-Unmodified-Since: Mon, 1 Jan 2001 00:00:00 +0000", 412, ""},
		{"DELETE", "/v1/buckets/bucket?force=true", `{}`, "", 204, ""},
	} {
		status, _, body := s.raw(t, c.method, c.target, c.body, func(r *http.Request) {
			if name, value, ok := strings.Cut(c.header, ": "); ok {
				r.Header.Set(name, value)
				if err := signer.SignHTTP(r, auth.UnsignedPayload, time.Now()); err != nil {
					t.Fatal(err)
				}
			}
		})
		if status != c.status || !strings.Contains(body, c.names) {
			t.Errorf("%+v: got %d %s", c, status, body)
		}
	}
	status, header, _ := s.raw(t, "PUT", "/v1/policies/typo", `{"Statement":{"Effect":"Deny","Action":"s3:DeleteObjects","Resource":"*"}}`, nil)
	if got := header.Get(api.HeaderWarning); status != 200 || !strings.Contains(got, "s3:deleteobjects") {
		t.Errorf("a policy with an unknown action: got %d and the warning %q", status, got)
	}
}
