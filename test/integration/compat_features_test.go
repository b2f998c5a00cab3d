package integration

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/url"
	"slices"

	api "github.com/ais/ais/api/client"
)

// compatFeature is stored state that must also keep working. Its checks in releaseData only read it.
type compatFeature interface {
	// verify checks the state through a node.
	verify(n *node)
	// use changes the state through a node, at most once for each node of the cluster.
	use(n *node)
}

func (d *releaseData) add(f compatFeature) { d.features = append(d.features, f) }

func (d *releaseData) storeRemote() { d.configure("POST /v1/remotes", compatRemote("far", d.far)) }

// compatRemote defines a node as a remote.
func compatRemote(name string, n *node) string {
	return fmt.Sprintf(`{"name": %q, "url": %q, "access_key": %q, "secret_key": %q}`, name, n.url(), rootKey, rootSecret)
}

// useFeatures works with every feature through a node.
func (d *releaseData) useFeatures(n *node) {
	for _, feature := range d.features {
		feature.use(n)
	}
}

// await repeats a check until it passes.
func (d *releaseData) await(n *node, c compatCheck) {
	d.t.Helper()
	eventually(d.t, compatWait, c.request.line, func() error {
		_, err := c.run(d.t.Context(), newRaw(n))
		return err
	})
}

// storeQuotas fills two buckets. Each refused write would fit if the stored usage were lost.
func (d *releaseData) storeQuotas() {
	for bucket, usage := range map[string]api.Usage{
		"quota-bytes":   {QuotaBytes: 5000},
		"quota-objects": {QuotaObjects: 1, OverQuota: true},
	} {
		d.configure("PUT /"+bucket, "")
		v, _ := d.put("/"+bucket+"/first", 3000)
		d.configure("PATCH /v1/buckets/"+bucket, fmt.Sprintf(`{"quota_bytes": %d, "quota_objects": %d}`, usage.QuotaBytes, usage.QuotaObjects))
		d.usage[bucket] = usage
		d.snapshot("GET /v1/buckets/"+bucket, "quota_")
		d.expect(
			compatCall("GET "+v.key, "").wantContent(v),
			compatCall("PUT /"+bucket+"/second", string(v.bytes())).wantStatus("403 QuotaExceeded"),
			compatCall("PUT "+v.key, string(v.bytes())).wantStatus("200"),
		)
	}
}

// compatFeed is a bucket with a change feed, which is also replicated to the remote.
type compatFeed struct {
	*releaseData
	released feedMirror // stays at a cursor of the release
	current  *feedMirror
	changed  []string // the keys that changed after the release's cursor
	objects  []value
	deleted  []value
}

func (d *releaseData) storeFeed() {
	d.configure("PUT /feed", "")
	compatCall("PUT /mirror", "").must(d.t, newRaw(d.far))
	d.configure("PATCH /v1/buckets/feed", `{"feed": true, "replicate": "far/mirror"}`)
	f := &compatFeed{releaseData: d}
	for i := range 12 {
		v, _ := d.put(fmt.Sprint("/feed/old-", i), 2000)
		f.objects = append(f.objects, v)
	}
	f.current = followFeed(d.t, d.client, "feed")
	f.released = *f.current
	f.released.objects = maps.Clone(f.current.objects)
	d.snapshot("GET /v1/buckets/feed", "far/mirror")
	f.use(d.fleet.nodes[0])
	d.add(f)
}

// use deletes, overwrites and adds a key, and waits until the remote has followed.
func (f *compatFeed) use(n *node) {
	c, deleted, overwritten := newRaw(n), f.objects[0], f.objects[1]
	overwritten.number++
	added := value{fmt.Sprint("/feed/new-", len(f.deleted)), 1, 3000}
	compatCall("DELETE "+deleted.key, "").must(f.t, c)
	for _, v := range []value{overwritten, added} {
		compatCall("PUT "+v.key, string(v.bytes())).must(f.t, c)
	}
	f.objects, f.deleted = append(f.objects[2:], overwritten, added), append(f.deleted, deleted)
	f.changed = append(f.changed, deleted.key, overwritten.key, added.key)
	for _, v := range f.objects {
		f.await(f.far, compatCall("GET /mirror"+v.key[len("/feed"):], "").wantContent(v))
	}
	for _, v := range f.deleted {
		f.await(f.far, compatCall("GET /mirror"+v.key[len("/feed"):], "").wantStatus("404 NoSuchKey"))
	}
}

// verify reads from the release's cursor, and from the one that the previous node returned.
func (f *compatFeed) verify(n *node) {
	again := f.released
	again.c, again.objects = newRaw(n), maps.Clone(again.objects)
	changes := again.read()
	for _, key := range f.changed {
		if !slices.ContainsFunc(changes, func(c api.Change) bool { return "/feed/"+c.Name == key }) {
			f.t.Errorf("node at %s: the changes after the release's cursor lack %s", n.address(), key)
		}
	}
	again.wantEqualToListing()
	f.current.c = again.c
	f.current.wantEqualToListing()
}

// compatArchive is a bucket whose objects the release moved to the remote. Each use restores one batch.
type compatArchive struct {
	*releaseData
	stubs [][]compatStub
}

type compatStub struct {
	path  string
	parts []value
}

func (d *releaseData) storeArchive() {
	d.configure("PUT /archive", "")
	compatCall("PUT /cold", "").must(d.t, newRaw(d.far))
	d.configure("PATCH /v1/buckets/archive", `{"archive": "far/cold"}`)
	encrypted := []string{"X-Amz-Server-Side-Encryption", "AES256"}
	a := &compatArchive{releaseData: d, stubs: make([][]compatStub, 2+len(d.fleet.nodes))} // the last batch stays archived
	for i := range a.stubs {
		plain, _ := d.put(fmt.Sprint("/archive/plain-", i), 4096, "X-Amz-Meta-Color", "blue")
		sealed, _ := d.put(fmt.Sprint("/archive/sse-s3-", i), 200_000, encrypted...)
		a.stubs[i] = []compatStub{{plain.key, []value{plain}}, {sealed.key, []value{sealed}}}
	}
	u := d.beginUpload("/archive/multipart", encrypted, nil)
	d.completeUpload(u)
	a.stubs[1] = append(a.stubs[1], compatStub{u.path, u.parts})

	all := slices.Concat(a.stubs...)
	for _, s := range all {
		d.do("PUT /v1/archive"+s.path+"?redirect=false&step=request", "")
	}
	for _, s := range all {
		d.await(d.fleet.nodes[0], s.wantState("released"))
		d.countReleased("archive", +1, s.parts...)
	}
	kept := a.stubs[len(a.stubs)-1][0].path
	d.snapshot("GET /v1/archive"+kept+"?redirect=false", "sha256")
	d.snapshot("HEAD "+kept, "Color: blue")
	d.snapshot("GET /archive?list-type=2", "GLACIER")
	a.use(d.fleet.nodes[0])
	d.add(a)
}

func (s compatStub) wantState(want string) compatCheck {
	return compatCall("GET /v1/archive"+s.path+"?redirect=false", "").wantFacts(fmt.Sprintf("$.state = %q", want))
}

func (s compatStub) restoration() compatRequest {
	return compatCall("POST "+s.path+"?restore", fmt.Sprintf("<RestoreRequest><Days>%d</Days></RestoreRequest>", compatDays))
}

// countReleased adds the parts to the bytes that a bucket must report as released, or subtracts them.
func (d *releaseData) countReleased(bucket string, sign int64, parts ...value) {
	usage := d.usage[bucket]
	for _, p := range parts {
		usage.ReleasedBytes += sign * p.size
	}
	d.usage[bucket] = usage
}

// use cleans the archive, which must keep the release's copies, and then restores a batch.
func (a *compatArchive) use(n *node) {
	f := a.fleet
	eventually(a.t, compatWait, "the archive is cleaned", func() error {
		x := f.startJob(n, api.XactionStart{Kind: "archive-clean", Bucket: "archive"})
		if x.State == "duplicate" {
			return fmt.Errorf("got %+v", x)
		}
		f.awaitJob(n, x.ID, "completes", completed)
		return nil
	})
	for _, s := range a.stubs[0] {
		s.restoration().must(a.t, newRaw(n))
	}
	for _, s := range a.stubs[0] {
		a.await(n, s.wantState("restored"))
		a.countReleased("archive", -1, s.parts...)
		a.expect(s.wantState("restored"), compatCall("GET "+s.path, "").wantContent(s.parts...))
	}
	a.stubs = a.stubs[1:]
}

func (a *compatArchive) verify(n *node) {
	all := slices.Concat(a.stubs...)
	count := fmt.Sprint("$.objects has length ", len(all))
	checks := []compatCheck{compatCall("GET /v1/buckets/archive/archive?state=released", "").wantFacts(count)}
	for _, s := range all {
		checks = append(checks, s.wantState("released"), compatCall("GET "+s.path, "").wantStatus("403 InvalidObjectState"))
	}
	a.runChecks(n, checks)
}

// storeExternalArchive acts as the agent of a tape library, and leaves one object in each state that waits for it.
func (d *releaseData) storeExternalArchive() {
	d.configure("PUT /tape", "")
	d.configure("PATCH /v1/buckets/tape", `{"archive": "external"}`)
	for last, state := range []string{"pending", "copied", "released", "restoring"} {
		v, _ := d.put("/tape/"+state, 5000)
		object, locator := "/v1/archive"+v.key+"?redirect=false", "&locator="+url.QueryEscape("tape 7/"+state)
		steps := []string{"request", fmt.Sprintf("copied%s&sha256=%x", locator, sha256.Sum256(v.bytes())), "release" + locator, "restore&days=30"}
		for _, step := range steps[:last+1] {
			d.do("PUT "+object+"&step="+step, "")
		}
		d.snapshot("GET "+object, fmt.Sprintf("state = %q", state))
		if state == "released" || state == "restoring" {
			d.countReleased("tape", +1, v)
		} else {
			d.expect(compatCall("GET "+v.key, "").wantContent(v))
		}
	}
}
