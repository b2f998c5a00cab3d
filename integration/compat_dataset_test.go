package integration

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/api"
	"github.com/ais/ais/integration/internal/compat"
)

// releaseData is what a release stored in a cluster, with the checks that later builds must pass.
type releaseData struct {
	t      *testing.T
	fleet  *fleet
	client *raw
	writes uint64 // makes the content of each write unique
	stages int    // calls of verify

	checks      []compatCheck
	packed      []compatCheck // reads of the erasure-coded objects
	packedBytes int64
	striped     []compatCheck   // reads of the objects that were erasure-coded on arrival
	uploads     []*compatUpload // left open by the release

	level    int                  // the features up to this command level are stored
	oldIndex bool                 // the release wrote an older index format
	usage    map[string]api.Usage // by bucket, the figures that its listings do not show
	portals  map[*node]string
	features []compatFeature // none for release 0.1.0
}

// storeReleaseData builds a release, starts three nodes of it and fills them.
func storeReleaseData(t *testing.T, source string) *releaseData {
	index := func(source string) int { return sourceConstant(t, source, "volume/index.go", "indexVersion") }
	d := storeDataset(t, buildSource(t, source), commandLevel(t, source))
	d.oldIndex = index(source) < index(workingTree)
	return d
}

// storeDataset starts three nodes of a program and fills them. The checks of the features expect unchanged policies.
func storeDataset(t *testing.T, bin string, level int) *releaseData {
	hasFeatures := level >= levelOfRelease2
	d := &releaseData{t: t, level: level, usage: map[string]api.Usage{}, portals: map[*node]string{}}
	d.fleet = startFleetOf(t, bin, 3, func(n *node) {
		if hasFeatures {
			d.serveISCSI(n)
		}
	})
	d.client = newRaw(d.fleet.nodes[0])
	if hasFeatures {
		d.storeFeatures(bin)
	}
	d.storePacked()
	d.storeObjects()
	d.storeVersions()
	d.storeLocks()
	d.storeAccess()
	d.storeConfig()
	return d
}

func (d *releaseData) do(line, body string, headers ...string) reply {
	d.t.Helper()
	return compatCall(line, body, headers...).must(d.t, d.client)
}

// configure changes the control state and waits until all nodes have applied the change.
func (d *releaseData) configure(line, body string, headers ...string) {
	d.t.Helper()
	d.do(line, body, headers...)
	const metric = "ais_control_index"
	applied := map[*node]float64{}
	newest := 1.0 // a missing metric reads as 0
	for _, n := range d.fleet.nodes {
		applied[n] = n.counter(metric)
		newest = max(newest, applied[n])
	}
	d.fleet.everywhere(compatWait, line+" is applied", func(n *node) error {
		if applied[n] < newest {
			applied[n] = n.counter(metric)
		}
		if applied[n] < newest {
			return fmt.Errorf("control index %v, want %v", applied[n], newest)
		}
		return nil
	})
}

func (d *releaseData) expect(checks ...compatCheck) { d.checks = append(d.checks, checks...) }

func (d *releaseData) put(path string, size int64, headers ...string) (value, reply) {
	d.t.Helper()
	d.writes++
	v := value{path, d.writes, size}
	return v, d.do("PUT "+path, string(v.bytes()), headers...)
}

// putVersion stores an object version, expects it to stay, and returns its path with the version id.
func (d *releaseData) putVersion(path string, headers ...string) (value, string) {
	d.t.Helper()
	v, r := d.put(path, 30_000, headers...)
	path += versionQuery(r)
	d.expect(compatCall("GET "+path, "").wantContent(v))
	return v, path
}

// snapshot records a response and expects later responses to contain all its values.
// The response must mention the given text, which shows that the release stored what was intended.
func (d *releaseData) snapshot(line, mentions string, headers ...string) {
	d.t.Helper()
	released, err := responseFacts(d.do(line, "", headers...))
	if err != nil || !strings.Contains(fmt.Sprint(released), mentions) {
		d.t.Fatalf("%s: got %v, error %v, want %q in it", line, released, err, mentions)
	}
	// These fields describe the running cluster and not what is stored. verifyFeatures checks usage and tolerance.
	for prefix, fields := range map[string]string{"GET /v1/buckets/": "tolerance|usage|cache", "GET /v1/devices/": "used|owner|url|sessions"} {
		if measured := regexp.MustCompile(`^\$\.(` + fields + `)\b`); strings.HasPrefix(line, prefix) {
			maps.DeleteFunc(released, func(fact string, _ bool) bool { return measured.MatchString(fact) })
		}
	}
	d.expect(compatCheck{compatCall(line, "", headers...), func(r reply) error {
		current, err := responseFacts(r)
		if err != nil {
			return err
		}
		return compat.Check(released, current)
	}})
}

// responseFacts lists the values in the body or, for a HEAD response, the headers that describe the object.
func responseFacts(r reply) (compat.Inventory, error) {
	if r.status != http.StatusOK {
		return nil, fmt.Errorf("got %v, want 200", r)
	}
	if len(r.body) > 0 {
		return compat.Document(r.body)
	}
	facts := compat.Inventory{}
	for name := range r.header {
		for _, prefix := range []string{"Etag", "Last-Modified", "Content-", "X-Amz-Meta-", "X-Amz-Server-Side-", "X-Amz-Object-Lock-", "X-Amz-Storage-Class"} {
			if strings.HasPrefix(name, prefix) {
				facts.Addf("%s: %s", name, r.header.Get(name))
			}
		}
	}
	return facts, nil
}

func (d *releaseData) storeConfig() {
	for _, c := range []struct{ path, key, value string }{
		{"/v1/config", "ec.set_size", "16MiB"},
		{"/v1/config", "vacuum.garbage", "100%"}, // otherwise vacuum may move erasure-coded objects back to replicas
		{"/v1/nodes/" + d.fleet.id(d.fleet.nodes[1]) + "/config", "ec.idle", "2h"},
	} {
		d.configure("PATCH "+c.path, fmt.Sprintf("{%q: %q}", c.key, c.value))
		d.expect(compatCheck{compatCall("GET "+c.path, ""), func(r reply) error {
			var got api.Settings
			err := json.Unmarshal(r.body, &got)
			if !slices.ContainsFunc(got.Settings, func(s api.Setting) bool { return s.Name == c.key && s.Value == c.value && s.Set }) {
				return errors.Join(err, fmt.Errorf("status %d: %s is not set to %s", r.status, c.key, c.value))
			}
			return err
		}})
	}
}

func (d *releaseData) storePacked() {
	d.configure("POST /v1/buckets", `{"name": "packed", "policy": "ec=2+1"}`)
	for i, size := range slices.Concat(slices.Repeat([]int64{1, 4096, 70_000}, 10), []int64{1 << 20, 5<<20 + 3}) {
		v, _ := d.put(fmt.Sprintf("/packed/%d", i), size)
		d.packed = append(d.packed, compatCall("GET "+v.key, "").wantContent(v))
		d.packedBytes += size
	}
	f, n := d.fleet, d.fleet.nodes[0]
	// A job skips slots that are not in sync at that moment, so it can take more than one.
	eventually(d.t, compatWait, "the bucket is erasure-coded", func() (err error) {
		// It also skips an open volume of less than 256 KiB, and placement is random, so every node gets enough ballast.
		for i := range 24 {
			v, _ := d.put(fmt.Sprintf("/packed/ballast-%d", i), 70_000)
			d.do("DELETE "+v.key, "")
		}
		f.awaitJob(n, f.startJob(n, api.XactionStart{Kind: "ec", Bucket: "packed"}).ID, "completes", completed)
		for _, through := range f.nodes {
			err = errors.Join(err, d.readFromShards(through))
		}
		return err
	})
	d.snapshot("GET /v1/buckets/packed", "ec=2+1")
	d.snapshot("GET /packed?list-type=2", "Contents has length 32")
}

// storeObjects stores single-part objects, a multipart object and an open upload with each encryption method.
func (d *releaseData) storeObjects() {
	const sse = "X-Amz-Server-Side-Encryption"
	customer := func(letter string) []string {
		key := strings.Repeat(letter, 32)
		return []string{sse + "-Customer-Algorithm", "AES256", sse + "-Customer-Key", base64Of([]byte(key)), sse + "-Customer-Key-Md5", md5Base64(key)}
	}
	d.configure("PUT /objects", "")
	d.configure("PUT /uploads", "")
	for _, m := range []struct {
		name, mentions string
		create, access []string
	}{
		{"plain", "Color: blue", []string{"X-Amz-Meta-Color", "blue", "Content-Type", "image/png"}, nil},
		{"sse-s3", "Encryption: AES256", []string{sse, "AES256"}, nil},
		{"sse-kms", "payroll", []string{sse, "aws:kms", sse + "-Aws-Kms-Key-Id", "payroll"}, nil},
		{"sse-c", "Algorithm: AES256", customer("a"), customer("a")},
	} {
		for _, size := range []int64{0, 1, 4096, 1<<20 + 1} {
			v, _ := d.put(fmt.Sprintf("/objects/%s/%d", m.name, size), size, m.create...)
			d.expect(compatCall("GET "+v.key, "", m.access...).wantContent(v))
			d.snapshot("HEAD "+v.key, m.mentions, m.access...)
		}
		u := d.beginUpload("/objects/"+m.name+"/multipart", m.create, m.access)
		d.finishUpload(u)
		d.snapshot("HEAD "+u.path, m.mentions, m.access...)
		d.uploads = append(d.uploads, d.beginUpload("/uploads/"+m.name, m.create, m.access))
	}
	d.configure("POST /v1/cluster/new-key", "") // the objects above now need a retired key
	tagged, _ := d.put("/objects/größe 日本", 100, "X-Amz-Tagging", "team=storage", sse, "AES256")
	d.put("/objects/deleted", 100)
	d.do("DELETE /objects/deleted", "")
	d.expect(
		compatCall("GET "+tagged.key, "").wantContent(tagged),
		compatCall("GET /objects/deleted", "").wantStatus("404 NoSuchKey"),
		compatCall("GET /objects/sse-c/4096", "").wantStatus("400"),
		compatCall("GET /objects/sse-c/4096", "", customer("b")...).wantStatus("403"),
	)
	d.snapshot("GET "+tagged.key+"?tagging", "storage")
	d.snapshot("GET /objects?list-type=2", "Contents has length 21")
	d.configure("PUT /objects?tagging", "<Tagging><TagSet><Tag><Key>cost</Key><Value>research</Value></Tag></TagSet></Tagging>")
	d.snapshot("GET /objects?tagging", "research")
	d.configure("PUT /objects?lifecycle", "<LifecycleConfiguration><Rule><ID>scratch</ID><Status>Enabled</Status>"+
		"<Filter><Prefix>tmp/</Prefix></Filter><Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>")
	d.snapshot("GET /objects?lifecycle", "scratch")
}

// compatUpload is a multipart upload.
type compatUpload struct {
	path, query string
	headers     []string // the SSE-C key, if any
	parts       []value
	manifest    string
}

func (d *releaseData) beginUpload(path string, create, access []string) *compatUpload {
	id := between(string(d.do("POST "+path+"?uploads", "", create...).body), "<UploadId>", "</UploadId>")
	u := &compatUpload{path: path, query: "?uploadId=" + url.QueryEscape(id), headers: access}
	d.uploadPart(u, 5<<20)
	return u
}

func (d *releaseData) uploadPart(u *compatUpload, size int64) {
	number := len(u.parts) + 1
	v, r := d.put(fmt.Sprintf("%s%s&partNumber=%d", u.path, u.query, number), size, u.headers...)
	u.parts = append(u.parts, v)
	u.manifest += fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", number, r.header.Get("ETag"))
}

// completeUpload adds a second part and completes the upload.
func (d *releaseData) completeUpload(u *compatUpload) {
	d.uploadPart(u, 70_001)
	d.do("POST "+u.path+u.query, "<CompleteMultipartUpload>"+u.manifest+"</CompleteMultipartUpload>", u.headers...)
}

// finishUpload completes an upload and expects the object to stay readable.
func (d *releaseData) finishUpload(u *compatUpload) {
	d.completeUpload(u)
	d.expect(
		compatCall("GET "+u.path, "", u.headers...).wantContent(u.parts...),
		compatCall("GET "+u.path+"?partNumber=2", "", u.headers...).wantContent(u.parts[1]),
	)
}

func (d *releaseData) storeVersions() {
	d.configure("PUT /versions", "")
	null, _ := d.put("/versions/report", 5000)
	d.configure("PUT /versions?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
	d.putVersion("/versions/report")
	_, r := d.put("/versions/report", 5000)
	removed := "/versions/report?versionId=" + url.QueryEscape(r.header.Get("X-Amz-Version-Id"))
	d.do("DELETE "+removed, "")
	d.do("DELETE /versions/report", "")
	latest, _ := d.putVersion("/versions/report")
	d.putVersion("/versions/deleted")
	d.do("DELETE /versions/deleted", "")
	d.expect(
		compatCall("GET /versions/report", "").wantContent(latest),
		compatCall("GET /versions/report?versionId=null", "").wantContent(null),
		compatCall("GET "+removed, "").wantStatus("404 NoSuchVersion"),
		compatCall("GET /versions/deleted", "").wantStatus("404 NoSuchKey"),
	)
	d.snapshot("GET /versions?versions", "DeleteMarker[1]")
	d.snapshot("GET /versions?versioning", "Enabled")
}

func (d *releaseData) storeLocks() {
	const lock, bypass = "X-Amz-Object-Lock-", "X-Amz-Bypass-Governance-Retention"
	d.configure("PUT /locked", "", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	until := time.Now().UTC().AddDate(1, 0, 0).Format(time.RFC3339)
	_, compliance := d.putVersion("/locked/compliance", lock+"Mode", "COMPLIANCE", lock+"Retain-Until-Date", until)
	_, held := d.putVersion("/locked/held")
	d.do("PUT "+held+"&legal-hold", "<LegalHold><Status>ON</Status></LegalHold>")
	d.configure("PUT /locked?object-lock", "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"+
		"<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>")
	_, governance := d.putVersion("/locked/governance")
	d.expect(
		compatCall("DELETE "+compliance, "", bypass, "true").wantStatus("403 AccessDenied"),
		compatCall("DELETE "+held, "", bypass, "true").wantStatus("403 AccessDenied"),
		compatCall("DELETE "+governance, "").wantStatus("403 AccessDenied"),
	)
	d.snapshot("HEAD "+compliance, "COMPLIANCE")
	d.snapshot("HEAD "+held, "Legal-Hold: ON")
	d.snapshot("HEAD "+governance, "GOVERNANCE")
	d.snapshot("GET /locked?object-lock", "GOVERNANCE")
}

// storeAccess gives alice access by a user policy, bob by a group, and carol by the bucket policy.
func (d *releaseData) storeAccess() {
	d.configure("PUT /access", "")
	report, _ := d.put("/access/reports/1", 1000)
	private, _ := d.put("/access/private", 1000)
	d.configure("PUT /v1/policies/reports", `{"Version": "2012-10-17", "Statement": [
		{"Effect": "Allow", "Action": ["s3:GetObject", "s3:PutObject"], "Resource": "arn:aws:s3:::access/reports/*"}]}`)
	d.configure("PUT /v1/groups/readers", `{"policies": ["readonly"]}`)
	for _, k := range []struct{ path, key, fields string }{
		{"/v1/users", "ALICE", `"name": "alice", "policies": ["reports"], "email": "alice@example.org"`},
		{"/v1/users", "BOBKEY", `"name": "bob", "policies": [], "groups": ["readers"]`},
		{"/v1/users", "CAROL", `"name": "carol", "policies": []`},
		{"/v1/keys", "SECOND", `"user": "alice"`},
		{"/v1/keys", "DISABLED", `"user": "alice"`},
	} {
		d.configure("POST "+k.path, fmt.Sprintf(`{%s, "access_key": %q, "secret_key": %q}`, k.fields, k.key, compatSecret(k.key)))
	}
	d.configure("PATCH /v1/keys/DISABLED", `{"disabled": true}`)
	d.configure("PUT /access?policy", `{"Version": "2012-10-17", "Statement": [
		{"Effect": "Deny", "Principal": {"AWS": "bob"}, "Action": "s3:GetObject", "Resource": "arn:aws:s3:::access/private"},
		{"Effect": "Allow", "Principal": {"AWS": "carol"}, "Action": "s3:GetObject", "Resource": "arn:aws:s3:::access/private"}]}`)
	getReport, getPrivate := compatCall("GET "+report.key, ""), compatCall("GET "+private.key, "")
	putReport := compatCall("PUT /access/reports/2", "new")
	d.expect(
		getReport.as("ALICE").wantContent(report),
		getReport.as("SECOND").wantContent(report),
		getReport.as("BOBKEY").wantContent(report),
		getReport.as("DISABLED").wantStatus("403 InvalidAccessKeyId"),
		getReport.as("CAROL").wantStatus("403 AccessDenied"),
		getPrivate.as("CAROL").wantContent(private),
		getPrivate.as("ALICE").wantStatus("403 AccessDenied"),
		getPrivate.as("BOBKEY").wantStatus("403 AccessDenied"),
		putReport.as("ALICE").wantStatus("200"),
		putReport.as("BOBKEY").wantStatus("403 AccessDenied"),
	)
	d.snapshot("GET /v1/users", "alice@example.org")
	d.snapshot("GET /v1/groups", "bob")
	d.snapshot("GET /v1/keys", "DISABLED")
	d.snapshot("GET /v1/policies/reports", "access/reports/*")
	d.snapshot("GET /access?policy", "Deny")
}
