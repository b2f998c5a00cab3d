package integration

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/ais/ais/api"
)

// storeStriped stores bodies that are erasure-coded as they arrive.
func (d *releaseData) storeStriped() {
	d.configure("POST /v1/buckets", `{"name": "striped", "policy": "ec=2+1"}`)
	d.putStriped("/striped/encrypted", "X-Amz-Server-Side-Encryption", "AES256")
	d.uploads = append(d.uploads, d.beginUpload("/striped/multipart", nil, nil))
}

// putStriped repeats an upload until it is striped, because a slow holder makes the writer replicate it.
func (d *releaseData) putStriped(path string, headers ...string) {
	const counter = "ais_coded_sets_striped_total"
	eventually(d.t, compatWait, path+" is striped", func() error {
		before := sumSeries(d.fleet.nodes, counter)
		v, _ := d.put(path, 4<<20+3, headers...)
		if sumSeries(d.fleet.nodes, counter) == before {
			return errors.New("it was replicated")
		}
		d.striped = append(d.striped, compatCall("GET "+path, "").wantContent(v))
		return nil
	})
}

// versionQuery selects the version that a write has made.
func versionQuery(r reply) string {
	return "?versionId=" + url.QueryEscape(r.header.Get("X-Amz-Version-Id"))
}

// compatShared is versions of one key that share their extents.
type compatShared struct {
	*releaseData
	content  value
	versions []string // queries, oldest first
}

func (d *releaseData) storeSharedExtents() *compatShared {
	d.configure("PUT /shared", "")
	d.configure("PATCH /v1/buckets/shared", `{"versioning": "enabled"}`)
	content, r := d.put("/shared/key", 200_000)
	s := &compatShared{releaseData: d, content: content, versions: []string{versionQuery(r)}}
	for range d.fleet.nodes { // so that one of the release's copies outlasts all uses
		s.copyOntoItself(d.fleet.nodes[0])
	}
	for _, n := range d.fleet.nodes {
		if got := timesStored(d.t, n, string(content.bytes()[1000:1064])); got >= len(s.versions) {
			d.t.Fatalf("the node at %s has stored the payload %d times", n.address(), got)
		}
	}
	return s
}

func (s *compatShared) copyOntoItself(n *node) {
	r := compatCall("PUT /shared/key", "", "X-Amz-Copy-Source", "shared/key", "X-Amz-Metadata-Directive", "REPLACE").must(s.t, newRaw(n))
	s.versions = append(s.versions, versionQuery(r))
}

// use deletes the oldest version, which at first is the one that wrote the extents, and adds one.
func (s *compatShared) use(n *node) {
	compatCall("DELETE /shared/key"+s.versions[0], "").must(s.t, newRaw(n))
	s.versions = s.versions[1:]
	s.copyOntoItself(n)
}

func (s *compatShared) verify(n *node) {
	for _, version := range s.versions {
		s.runChecks(n, []compatCheck{compatCall("GET /shared/key"+version, "").wantContent(s.content)})
	}
}

// compatCache is a bucket with its backend at the remote.
type compatCache struct {
	*releaseData
	far *node
}

// storeCache leaves a copy and, in release 0.3.0, a placeholder. It changes both objects at the backend, so that only the
// copy can give the old content.
func (d *releaseData) storeCache(far *node) *compatCache {
	compatCall("PUT /backend", "").must(d.t, newRaw(far))
	d.configure("PUT /cached", "")
	d.configure("PATCH /v1/buckets/cached", `{"backend": "far/backend", "backend_size": 1073741824}`)
	n := d.fleet.nodes[0]
	for _, key := range []string{"copy", "placeholder"} {
		compatCall("PUT /backend/"+key, string(value{key, 1, 3000}.bytes())).must(d.t, newRaw(far))
	}
	wantCLI(d.t, n, "completed", "start", "prefetch", "cached", "--names", "copy,placeholder", "--progress")
	for _, key := range []string{"copy", "placeholder"} {
		compatCall("PUT /backend/"+key, "changed").must(d.t, newRaw(far))
	}
	wantCLI(d.t, n, "completed", "start", "evict", "cached", "--names", "placeholder", "--progress")
	if d.level == levelOfRelease3 {
		d.runChecks(n, []compatCheck{compatCall("DELETE /cached/placeholder", "").wantStatus("400")})
	}
	d.snapshot("GET /v1/buckets/cached", "far/backend")
	return &compatCache{d, far}
}

func (c *compatCache) use(n *node) {
	c.writes++
	v := value{fmt.Sprint("/new-", c.writes), 1, 3000}
	compatCall("PUT /cached"+v.key, string(v.bytes())).must(c.t, newRaw(n))
	c.runChecks(c.far, []compatCheck{compatCall("GET /backend"+v.key, "").wantContent(v)})
	c.expect(compatCall("GET /cached"+v.key, "").wantContent(v))
}

func (c *compatCache) verify(n *node) {
	c.runChecks(n, []compatCheck{
		compatCall("GET /cached/copy", "").wantContent(value{"copy", 1, 3000}),
		{compatCall("HEAD /cached/placeholder", ""), func(r reply) error {
			if size := r.header.Get("Content-Length"); r.status != http.StatusOK || size != "7" {
				return fmt.Errorf("got %v with the size %s, want the backend's object", r, size)
			}
			return nil
		}},
	})
	if n.bin != realProgram {
		return
	}
	var copies int64
	c.runChecks(n, []compatCheck{{compatCall("GET /cached?versions&cached=true", ""), func(r reply) error {
		copies = int64(bytes.Count(r.body, []byte("<Key>")))
		if r.status != http.StatusOK || bytes.Contains(r.body, []byte("placeholder")) {
			return fmt.Errorf("got %v, want only the copies", r)
		}
		return nil
	}}})
	if slices.ContainsFunc(c.fleet.nodes, func(n *node) bool { return n.bin != realProgram }) {
		return
	}
	eventually(c.t, compatWait, "the placeholder is deleted", func() error {
		var b api.Bucket
		err := c.client.rest(c.t.Context(), http.MethodGet, "/v1/buckets/cached", nil, &b)
		if err == nil && (b.Usage == nil || b.Usage.Objects != copies) {
			err = fmt.Errorf("got the usage %+v, want %d objects", b.Usage, copies)
		}
		return err
	})
	c.runChecks(n, []compatCheck{compatCall("DELETE /cached/placeholder", "").wantStatus("204")})
	compatCall("PUT /backend/placeholder", "changed").must(c.t, newRaw(c.far))
}
