package restapi_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// Amend keeps the bytes of a stub, and takes staged content unverified.
func (m *memory) Amend(_ context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	old := m.objects[r.Bucket.ID][r.Name]
	if old == nil {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounObject, "object %q does not exist", r.Name)
	}
	next := *old
	var err error
	if next.object.Attributes, err = r.Change(&old.object); err == nil && r.Content != nil {
		next.bytes, err = io.ReadAll(r.Content)
	}
	if err != nil {
		return nil, err
	}
	m.objects[r.Bucket.ID][r.Name] = &next
	return &next.object, nil
}

func visitArchive(t *testing.T, s *service, c *api.Client) {
	if _, err := c.CreateBucket(t.Context(), api.BucketCreate{Name: "vault"}); err != nil {
		t.Fatal(err)
	}
	const bucket, object = "/v1/buckets/vault", "/v1/archive/vault/k"
	for _, k := range []struct {
		method, target, body string
		status               int
		says                 string
	}{
		{"PUT", "/v1/objects/vault/k", "cold", 200, ""},
		{"GET", object, "", 200, `"state":"resident"`},
		{"PUT", object + "?step=request", "", 409, "has no archive"},
		{"PUT", object + "?step=release&locator=l", "", 409, "archive=external"},
		{"PATCH", bucket, `{"archive":"external"}`, 200, `"archive":"external","archive_state":"active"`},
		{"PUT", object + "?step=shred", "", 400, "want request"},
		{"PUT", object + "?step=request&days=1", "", 400, "unknown query parameter"},
		{"PUT", object + "?step=request&class=STANDARD", "", 400, "want GLACIER"},
		{"PUT", object + "?step=request", "text", 400, "takes no body"},
		{"PUT", object + "?step=request", "", 200, `"state":"pending"`},
		{"GET", bucket + "/archive?state=resident", "", 400, "want pending"},
		{"GET", bucket + "/archive?state=pending", "", 200, `"name":"k","version":"null"`},
		{"GET", object + "?content=true", "", 200, "cold"},
		{"PUT", object + "?step=copied&locator=l&sha256=00", "", 400, "64 hexadecimal"},
		{"PUT", object + "?step=release", "", 400, "locator"},
		{"PUT", object + fmt.Sprintf("?step=copied&locator=l&sha256=%x", sha256.Sum256([]byte("cold"))), "", 200, `"state":"copied"`},
		{"PUT", object + "?step=release&locator=l", "", 200, `"state":"released"`},
		{"PUT", object + "?step=release&locator=l", "", 200, `"state":"released"`},
		{"GET", "/v1/objects/vault/k", "", 409, "restore it first"},
		{"PUT", object + "?step=restore&days=0", "", 400, "days"},
		{"PUT", object + "?step=restore&days=1", "", 200, `"state":"restoring"`},
		{"PUT", object + "?step=stage", "cold", 200, `"expiry"`},
		{"PATCH", bucket, `{"archive":"off"}`, 200, `"archive_state":"closing"`},
		{"PUT", object + "?step=release&locator=l", "", 409, "is being removed"},
		{"PATCH", bucket, `{"archive":"external"}`, 200, `"archive_state":"active"`},
	} {
		if status, _, body := s.raw(t, k.method, k.target, k.body, nil); status != k.status || !strings.Contains(body, k.says) {
			t.Errorf("%s %s: got %d %s, want %d with %q", k.method, k.target, status, body, k.status, k.says)
		}
	}
}
