package integration

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
)

// The command levels of the releases tell which features they have.
const (
	levelOfRelease1 = 2  // 0.1.0
	levelOfRelease2 = 5  // 0.2.0
	levelOfRelease3 = 11 // 0.3.0
	levelOfRelease4 = 13 // 0.4.0
	levelOfRelease5 = 14 // 0.5.0
	levelOfRelease6 = 15 // 0.6.0
	levelOfRelease7 = 16 // 0.7.0
)

// compatDays is the length of retentions and the like. They must not end while a fixture is in use.
const compatDays = 10_000

// compatKind is one kind of stored data.
type compatKind struct {
	release int // the level of the first release that can store it
	level   int // that the cluster needs for it
	store   func(*releaseData)
}

// compatKinds is the data of all upgrade tests and fixtures. A feature that stores anything adds a row at the end.
//
// The function stores data under names of its own. It describes that data with expect or snapshot, or by adding a
// compatFeature. upgradeAndGoBack takes a row back to the previous release if that has its level, and otherwise
// stores it after finalizing.
func compatKinds() []compatKind {
	return []compatKind{
		{levelOfRelease1, levelOfRelease1, (*releaseData).storeObjects},
		{levelOfRelease1, levelOfRelease1, (*releaseData).storeVersions},
		{levelOfRelease1, levelOfRelease1, (*releaseData).storeLocks},
		{levelOfRelease1, levelOfRelease1, (*releaseData).storeAccess},
		{levelOfRelease1, levelOfRelease1, (*releaseData).storeConfig},
		{levelOfRelease1, levelOfRelease1, (*releaseData).storePacked},

		{levelOfRelease2, levelOfRelease2, (*releaseData).storeRemote},
		{levelOfRelease2, levelOfRelease2, (*releaseData).storeQuotas},
		{levelOfRelease2, levelOfRelease2, (*releaseData).storeExternalArchive},
		{levelOfRelease2, levelOfRelease2, (*releaseData).storeFeed},
		{levelOfRelease2, levelOfRelease2, (*releaseData).storeArchive},
		{levelOfRelease2, levelOfRelease2, (*releaseData).storeDevices},

		{levelOfRelease3, levelOfRelease3, (*releaseData).storeRoles},
		{levelOfRelease3, levelOfRelease3, (*releaseData).storeStriped},
		{levelOfRelease3, levelOfRelease3, (*releaseData).storeSharedExtents},
		{levelOfRelease3, levelOfRelease3, (*releaseData).storeCache},
		{levelOfRelease3, levelOfRelease3, (*releaseData).storeSessions},
		{levelOfRelease3, levelOfRelease3, (*releaseData).storeSites},

		{levelOfRelease4, levelOfRelease4, (*releaseData).storePools},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeReceipts},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeRemoteAccess},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeTrimmed},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeBulk},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeCopies},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeDisabled},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeGrants},
		{levelOfRelease4, levelOfRelease4, (*releaseData).storeLabels},

		{levelOfRelease5, levelOfRelease4, (*releaseData).storeACLModes},
		{levelOfRelease5, levelOfRelease4, (*releaseData).storeMFADelete},
		{levelOfRelease5, levelOfRelease5, (*releaseData).storeAWSNames},
		{levelOfRelease5, levelOfRelease5, (*releaseData).storeUntagGrant},
		{levelOfRelease5, levelOfRelease5, (*releaseData).storeUndo},
		{levelOfRelease5, levelOfRelease5, (*releaseData).storeRemoved},
		{levelOfRelease5, levelOfRelease5, (*releaseData).storeVaultKey},
		{levelOfRelease5, levelOfRelease5, (*releaseData).storeBroker},

		{levelOfRelease6, levelOfRelease6, (*releaseData).storeMinIODefaults},
		{levelOfRelease6, levelOfRelease6, (*releaseData).storeMinIOAdmin},
		{levelOfRelease6, levelOfRelease6, (*releaseData).storeImports},
		{levelOfRelease6, levelOfRelease6, (*releaseData).storeBucketRules},
		{levelOfRelease6, levelOfRelease6, (*releaseData).storeEventOptions},
		{levelOfRelease6, levelOfRelease6, (*releaseData).storeTuning},

		{levelOfRelease7, levelOfRelease7, (*releaseData).storeCompressed},
		{levelOfRelease7, levelOfRelease7, (*releaseData).storeMonitoring},
		{levelOfRelease7, levelOfRelease7, (*releaseData).storeFolderJobs},
		{levelOfRelease7, levelOfRelease7, (*releaseData).storeRemovals},
	}
}

// releaseData is what a release stored in a cluster, with the checks that other builds must pass.
type releaseData struct {
	t       *testing.T
	fleet   *fleet
	client  *raw
	far     *node // another cluster, which stays at the release
	portals map[*node]string
	vault   []string     // the flags with which nodes use it
	fixture *fixtureSite // nil unless the data goes into a fixture or comes from one

	writer  string // the program that has stored the kinds
	release int    // its level
	level   int    // the kinds up to this level are stored
	writes  uint64 // makes the content of each write unique
	stages  int    // calls of verify

	checks      []compatCheck
	steps       []compatCheck          // they change the data, so only a fixture runs them
	snapshots   map[string]compatCheck // by request line
	packed      []compatCheck          // reads of the erasure-coded objects
	packedBytes int64
	striped     []compatCheck   // reads of the objects that were erasure-coded on arrival
	uploads     []*compatUpload // left open by the release
	features    []compatFeature // none for release 0.1.0
	load        *upgradeLoad    // nil while no client writes

	ageless  bool                 // the bucket cached has no backend_max_age, which release 0.7.0 takes for 0s
	oldIndex bool                 // the release wrote an older index format
	usage    map[string]api.Usage // by bucket, the figures that its listings do not show
	observe  func(*node, compatCheck)
}

func newReleaseData(t *testing.T, release int) *releaseData {
	return &releaseData{t: t, release: release, portals: map[*node]string{}, snapshots: map[string]compatCheck{}, usage: map[string]api.Usage{}}
}

// storeReleaseData builds a release, starts three nodes of it and fills them.
func storeReleaseData(t *testing.T, source string) *releaseData {
	d := storeDataset(t, buildSource(t, source), commandLevel(t, source))
	d.oldIndex = indexVersion(t, source) < indexVersion(t, workingTree)
	return d
}

// storeDataset starts three nodes of a program and fills them. The checks of the features expect unchanged policies.
func storeDataset(t *testing.T, bin string, release int) *releaseData {
	d := newReleaseData(t, release)
	d.start(bin)
	d.storeUpTo(release)
	return d
}

// start starts three empty nodes, and the other cluster if the release can use one.
func (d *releaseData) start(bin string) {
	d.writer = bin
	d.fleet = startFleetOf(d.t, bin, 3, d.fixture.place, d.equip)
	d.client = newRaw(d.fleet.nodes[0])
	if d.release >= levelOfRelease2 {
		d.far = startFleetOf(d.t, bin, 1, d.fixture.place).nodes[0]
	}
}

// equip gives a node that has not started yet what the features of the release need.
func (d *releaseData) equip(n *node) {
	if d.release >= levelOfRelease2 {
		d.serveISCSI(n)
	}
	if d.release >= levelOfRelease4 {
		n.args = append(n.args, "--allow-shared-filesystem", "--capacity-mountpath", n.disk(0))
	}
	if d.release >= levelOfRelease5 {
		if d.vault == nil {
			d.vault = d.imitateVault()
		}
		n.args = append(n.args, d.vault...)
	}
}

// storeUpTo stores the kinds that the writer has and a cluster of this level allows, unless they are stored.
func (d *releaseData) storeUpTo(level int) {
	for _, kind := range compatKinds() {
		if kind.release <= d.release && d.level < kind.level && kind.level <= level {
			kind.store(d)
		}
	}
	d.level = level
	// Many kinds add to these lists.
	d.snapshot("GET /v1/users", "alice@example.org")
	d.snapshot("GET /v1/groups", "bob")
	d.snapshot("GET /v1/keys", "DISABLED")
	if d.far != nil {
		d.snapshot("GET /v1/remotes", d.far.url())
	}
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
	if d.fixture != nil && encrypts(headers) {
		size = d.fixture.encryptedSize(size)
	}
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
	d.snapshots[line] = compatCheck{request: compatCall(line, "", headers...), want: compatWant{Facts: released, mentions: mentions}}
}

// largestPacked is the size of the largest object in the bucket "packed".
const largestPacked = 5<<20 + 3

func (d *releaseData) storeConfig() {
	d.storeSetting("/v1/config", "ec.set_size", "16MiB")
	d.storeSetting("/v1/config", "vacuum.garbage", "100%") // otherwise vacuum may move erasure-coded objects back to replicas
	d.storeSetting(d.nodeConfigPath(), "ec.idle", "2h")
}

// nodeConfigPath is the path of the settings of one node.
func (d *releaseData) nodeConfigPath() string {
	return "/v1/nodes/" + d.fleet.id(d.fleet.nodes[1]) + "/config"
}

// storeSetting sets a key to a value in its canonical form, and expects it to stay.
func (d *releaseData) storeSetting(path, key, value string) {
	d.configure("PATCH "+path, fmt.Sprintf("{%q: %q}", key, value))
	d.expect(compatCheck{request: compatCall("GET "+path, ""), want: compatWant{Setting: &api.Setting{Name: key, Value: value}}})
}

func (d *releaseData) storePacked() {
	d.configure("POST /v1/buckets", `{"name": "packed", "policy": "ec=2+1"}`)
	for i, size := range slices.Concat(slices.Repeat([]int64{1, 4096, 70_000}, 10), []int64{1 << 20, largestPacked}) {
		v, _ := d.put(fmt.Sprintf("/packed/%d", i), size)
		d.packed = append(d.packed, compatCall("GET "+v.key, "").wantContent(v))
		d.packedBytes += size
	}
	d.encodePacked()
	d.snapshot("GET /v1/buckets/packed", "ec=2+1")
	d.snapshot("GET /packed?list-type=2", "Contents has length 32")
}

func (d *releaseData) encodePacked() {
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

// minPartBytes is the least size of a part that another follows.
const minPartBytes = 5 << 20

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
	if d.fixture != nil && encrypts(create) {
		d.uploadPart(u, d.fixture.encryptedSize(minPartBytes))
	} else {
		d.uploadPart(u, minPartBytes)
	}
	return u
}

func (d *releaseData) uploadPart(u *compatUpload, size int64) {
	number := len(u.parts) + 1
	v, r := d.put(fmt.Sprintf("%s%s&partNumber=%d", u.path, u.query, number), size, u.headers...)
	u.parts = append(u.parts, v)
	u.manifest += fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", number, r.header.Get("ETag"))
}

func (u *compatUpload) completion() compatRequest {
	return compatCall("POST "+u.path+u.query, "<CompleteMultipartUpload>"+u.manifest+"</CompleteMultipartUpload>", u.headers...)
}

// completeUpload adds a second part if the first allows it, and completes the upload.
func (d *releaseData) completeUpload(u *compatUpload) {
	if u.parts[0].size >= minPartBytes {
		d.uploadPart(u, 70_001)
	}
	u.completion().must(d.t, d.client)
}

// finishUpload completes an upload and expects the object to stay readable.
func (d *releaseData) finishUpload(u *compatUpload) {
	d.completeUpload(u)
	last := len(u.parts)
	d.expect(
		compatCall("GET "+u.path, "", u.headers...).wantContent(u.parts...),
		compatCall(fmt.Sprint("GET ", u.path, "?partNumber=", last), "", u.headers...).wantContent(u.parts[last-1]),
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
	until := time.Now().UTC().AddDate(0, 0, compatDays).Format(time.RFC3339)
	_, compliance := d.putVersion("/locked/compliance", lock+"Mode", "COMPLIANCE", lock+"Retain-Until-Date", until)
	_, held := d.putVersion("/locked/held")
	d.do("PUT "+held+"&legal-hold", "<LegalHold><Status>ON</Status></LegalHold>")
	d.configure("PUT /locked?object-lock", "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"+
		fmt.Sprintf("<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>%d</Days></DefaultRetention></Rule></ObjectLockConfiguration>", compatDays))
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
	d.snapshot("GET /v1/policies/reports", "access/reports/*")
	d.snapshot("GET /access?policy", "Deny")
}
