package integration

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	api "github.com/ais/ais/api/client"
)

// storeStriped stores bodies that are erasure-coded as they arrive.
func (d *releaseData) storeStriped() {
	d.configure("POST /v1/buckets", `{"name": "striped", "policy": "ec=2+1"}`)
	if d.fixture == nil {
		d.putStriped("/striped/encrypted", "X-Amz-Server-Side-Encryption", "AES256")
	} else {
		d.putStriped("/striped/plain")
	}
	d.uploads = append(d.uploads, d.beginUpload("/striped/multipart", nil, nil))
}

// putStriped repeats an upload until it is striped, because a slow holder makes the writer replicate it.
func (d *releaseData) putStriped(path string, headers ...string) {
	const counter = "ais_coded_sets_striped_total"
	eventually(d.t, compatWait, path+" is striped", func() error {
		before := sumSeries(d.fleet.up(), counter)
		v, _ := d.put(path, 4<<20+3, headers...)
		if sumSeries(d.fleet.up(), counter) == before {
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

func (d *releaseData) storeSharedExtents() {
	d.configure("PUT /shared", "")
	d.configure("PATCH /v1/buckets/shared", `{"versioning": "enabled"}`)
	content, r := d.put("/shared/key", 200_000)
	s := &compatShared{releaseData: d, content: content, versions: []string{versionQuery(r)}}
	for range d.fleet.nodes { // so that one of the release's copies outlasts all uses
		s.copyOntoItself(d.fleet.nodes[0])
	}
	for _, n := range d.fleet.nodes {
		if got := timesStored(d.t, n, string(content.bytes()[100:164])); got >= len(s.versions) {
			d.t.Fatalf("the node at %s has stored the payload %d times", n.address(), got)
		}
	}
	d.add(s)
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
type compatCache struct{ *releaseData }

// storeCache leaves a copy and, in release 0.3.0, a placeholder. It changes both objects at the backend, so that only the
// copy can give the old content.
func (d *releaseData) storeCache() {
	far := d.far
	compatCall("PUT /backend", "").must(d.t, newRaw(far))
	d.configure("PUT /cached", "")
	d.configure("PATCH /v1/buckets/cached", `{"backend": "far/backend", "backend_size": 1073741824, "backend_max_age": "87600h"}`)
	n := d.fleet.nodes[0]
	for _, key := range []string{"copy", "placeholder"} {
		compatCall("PUT /backend/"+key, string(value{key, 1, 3000}.bytes())).must(d.t, newRaw(far))
	}
	wantCLI(d.t, n, "completed", "start", "prefetch", "cached", "--names", "copy,placeholder", "--progress")
	for _, key := range []string{"copy", "placeholder"} {
		compatCall("PUT /backend/"+key, "changed").must(d.t, newRaw(far))
	}
	wantCLI(d.t, n, "completed", "start", "evict", "cached", "--names", "placeholder", "--progress")
	if d.release == levelOfRelease3 {
		d.runChecks(n, []compatCheck{compatCall("DELETE /cached/placeholder", "").wantStatus("400")})
	}
	d.snapshot("GET /v1/buckets/cached", "far/backend")
	d.add(&compatCache{d})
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
		compatCall("HEAD /cached/placeholder", "").wantFacts("Content-Length: 7"), // the backend's object
	})
	if n.bin != realProgram {
		return
	}
	var copies int64
	c.runChecks(n, []compatCheck{compatCall("GET /cached?versions&cached=true", "").satisfies(func(r reply) error {
		copies = int64(bytes.Count(r.body, []byte("<Key>")))
		if r.status != http.StatusOK || bytes.Contains(r.body, []byte("placeholder")) {
			return fmt.Errorf("got %v, want only the copies", r)
		}
		return nil
	})})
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

// storeTrimmed stores a bucket in which the key /a means a.
func (d *releaseData) storeTrimmed() {
	d.configure("PUT /trimmed", "")
	d.configure("PATCH /v1/buckets/trimmed", `{"trim_slashes": true}`)
	v, _ := d.put("/trimmed//key", 1000)
	d.expect(compatCall("GET /trimmed//key", "").wantContent(v), compatCall("GET /trimmed/key", "").wantContent(v))
	d.snapshot("GET /v1/buckets/trimmed", "trim_slashes = true")
}

// storeBulk uploads a tar file whose members become objects.
func (d *releaseData) storeBulk() {
	d.configure("PUT /bulk", "")
	var file bytes.Buffer
	members := tar.NewWriter(&file)
	for i := range 6 {
		d.writes++
		v := value{fmt.Sprint("member-", i), d.writes, 2000}
		importOK(d.t, members.WriteHeader(&tar.Header{Name: v.key, Size: v.size, Mode: 0o644}))
		_, err := members.Write(v.bytes())
		importOK(d.t, err)
		d.expect(compatCall("GET /bulk/"+v.key, "").wantContent(v))
	}
	importOK(d.t, members.Close())
	d.do("PUT /bulk/all.tar", file.String(), "X-Amz-Meta-Snowball-Auto-Extract", "true")
	d.snapshot("GET /bulk?list-type=2", "Contents has length 6")
}

// compatCopies is a bearer token of AIStore's SDK, and the buckets that its copy jobs have filled.
type compatCopies struct {
	*releaseData
	token    string
	original value
	uses     int
}

func (d *releaseData) storeCopies() {
	var issued struct{ Token string }
	importOK(d.t, json.Unmarshal(d.do("POST /v1/tokens", `{"life": "24h"}`).body, &issued))
	d.configure("PUT /originals", "")
	d.configure("PUT /copies", "")
	c := &compatCopies{releaseData: d, token: issued.Token}
	c.original, _ = d.put("/originals/key", 3000)
	c.use(d.fleet.nodes[0])
	d.add(c)
}

func (c *compatCopies) use(n *node) {
	c.uses++
	action := fmt.Sprintf(`{"action": "copy-bck", "value": {"prepend": "%d-"}}`, c.uses)
	compatCall("POST /v1/buckets/originals?provider=ais&bck_to=ais/@%23/copies/", action).bearing(c.token).must(c.t, newRaw(n))
	copied := compatCall(fmt.Sprintf("GET /copies/%d-key", c.uses), "").wantContent(c.original)
	c.await(n, copied)
	c.expect(copied)
}

func (c *compatCopies) verify(n *node) {
	if c.fixture == nil { // a token expires
		get := compatCall("GET /v1/objects/originals/key", "", "X-Forwarded-For", "127.0.0.1") // which prevents a redirect
		c.runChecks(n, []compatCheck{get.bearing(c.token).wantContent(c.original)})
	}
}
