package integration

import (
	"archive/zip"
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/ais/ais/test/miniotest"
)

// minioReleases returns the folders in bin/_tools of the releases to test. AIS_MINIO names some, separated by spaces.
func minioReleases() []string {
	if chosen := strings.Fields(os.Getenv("AIS_MINIO")); len(chosen) > 0 {
		return chosen
	}
	if full() {
		return []string{"minio-2023", "minio-2024", "minio"}
	}
	return []string{"minio"}
}

// minioFixture is a real MinIO with every kind of object, setting and account, and what it has answered.
type minioFixture struct {
	*miniotest.Server
	t *testing.T

	histories map[string][]string // by bucket
	versions  []fixtureVersion
	settings  map[string]string
	allowed   map[string]bool // by "KEY | request"
}

type fixtureVersion struct{ bucket, key, id, content string }

// importNote is what a dry run says does not carry over.
type importNote struct{ Kind, Name, Reason string }

// fixtureWebhook is the name of the destination of the event rule in the bucket "plain".
const fixtureWebhook = "hook"

// startMinIOFixture fills a MinIO that has no KMS, so that nothing on its drive is encrypted. Call record after the last change.
// With a webhook, a URL, the bucket "plain" gets an event rule.
func startMinIOFixture(t *testing.T, release, webhook string) *minioFixture {
	options := miniotest.Options{Release: release, NoKMS: true}
	if webhook != "" {
		options.Env = []string{"MINIO_NOTIFY_WEBHOOK_ENABLE_" + fixtureWebhook + "=on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_" + fixtureWebhook + "=" + webhook}
	}
	f := &minioFixture{Server: miniotest.StartWith(t, options), t: t}
	f.fillObjects()
	f.fillSettings()
	f.fillAccounts()
	if webhook != "" {
		f.set("/plain?notification", `<NotificationConfiguration><QueueConfiguration><Event>s3:ObjectCreated:*</Event>`+
			`<Queue>arn:minio:sqs::`+fixtureWebhook+`:webhook</Queue></QueueConfiguration></NotificationConfiguration>`)
	}
	return f
}

func (f *minioFixture) fillObjects() {
	t, c, ctx := f.t, f.Client, f.t.Context()
	put := func(bucket, key, body string) string {
		return importPut(t, c, bucket, key, body, minio.PutObjectOptions{})
	}
	for _, bucket := range []string{"plain", "history", "paused", "empty"} {
		f.Bucket(bucket, false)
	}
	for _, key := range []string{"public/a", "public/secret/a", "ann/a", "private", "with space", "plus+percent%41&=?#", "ünï/日本語", "dot./.hidden", "quote'\"<>", strings.Repeat("long/", 40) + "x"} {
		put("plain", key, "content of "+key)
	}
	put("plain", "nothing", "")
	put("plain", "folder/", "")
	put("plain", "large", strings.Repeat("not inline ", 200_000))
	described := minio.PutObjectOptions{ContentType: "text/x-fixture", CacheControl: "max-age=60", ContentDisposition: `attachment; filename="a b"`,
		ContentLanguage: "de", UserMetadata: map[string]string{"Color": "dark red"}, UserTags: map[string]string{"kind": "a b", "year": "2024"}}
	importPut(t, c, "plain", "described", "described", described)
	importPutParts(t, c, "plain", "parts", described, 1, 2)

	put("history", "doc", "the null version")
	importOK(t, errors.Join(c.EnableVersioning(ctx, "history"), c.EnableVersioning(ctx, "paused")))
	importPut(t, c, "history", "doc", "second", described)
	erased := put("history", "doc", "erased")
	put("history", "doc", "fourth")
	importOK(t, c.RemoveObject(ctx, "history", "doc", minio.RemoveObjectOptions{VersionID: erased}))
	for _, key := range []string{"deleted", "restored"} {
		put("history", key, "before the delete")
		importOK(t, c.RemoveObject(ctx, "history", key, minio.RemoveObjectOptions{}))
	}
	put("history", "restored", "after the delete")

	put("paused", "doc", "with an id")
	importOK(t, c.SuspendVersioning(ctx, "paused"))
	put("paused", "doc", "the null version on top")

	importOK(t, c.MakeBucket(ctx, "locked", minio.MakeBucketOptions{ObjectLocking: true}))
	until := time.Now().Add(48 * time.Hour).Truncate(time.Second).UTC()
	importPut(t, c, "locked", "governed", "governed", minio.PutObjectOptions{Mode: minio.Governance, RetainUntilDate: until})
	importPut(t, c, "locked", "complying", "complying", minio.PutObjectOptions{Mode: minio.Compliance, RetainUntilDate: until})
	importPut(t, c, "locked", "held", "held", minio.PutObjectOptions{LegalHold: minio.LegalHoldEnabled})
	put("locked", "held", "free")
}

func fixturePolicy(statements string) string {
	return `{"Version":"2012-10-17","Statement":[` + strings.ReplaceAll(statements, "@", "arn:aws:s3:::") + `]}`
}

func (f *minioFixture) fillSettings() {
	f.set("/plain?policy", fixturePolicy(`{"Effect":"Allow","Principal":"*","Action":["s3:GetObject"],"Resource":["@plain/public/*"]},
		{"Effect":"Allow","Principal":"*","Action":["s3:ListBucket"],"Resource":["@plain"],"Condition":{"StringEquals":{"s3:prefix":["public/"]}}},
		{"Effect":"Deny","Principal":"*","Action":["s3:GetObject","s3:PutObject"],"Resource":["@plain/public/secret/*","@plain/probe"]},
		{"Effect":"Allow","Principal":{"AWS":["cyd"]},"Action":["s3:GetObject"],"Resource":["@plain/*"]},
		{"Effect":"Deny","Principal":{"AWS":["bob"]},"Action":["s3:GetObject"],"Resource":["@plain/*"]}`))
	f.set("/plain?tagging", `<Tagging><TagSet><Tag><Key>team</Key><Value>web</Value></Tag></TagSet></Tagging>`)
	f.set("/history?lifecycle", `<LifecycleConfiguration>
		<Rule><ID>logs</ID><Status>Enabled</Status><Filter><Prefix>logs/</Prefix></Filter><Expiration><Days>30</Days></Expiration></Rule>
		<Rule><ID>few</ID><Status>Enabled</Status><Filter></Filter><NoncurrentVersionExpiration><NewerNoncurrentVersions>50</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule>
		</LifecycleConfiguration>`)
	f.set("/locked?object-lock", `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>`+
		`<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>3</Days></DefaultRetention></Rule></ObjectLockConfiguration>`)
	f.set("/minio/admin/v3/set-bucket-quota?bucket=plain", `{"quota":1073741824,"quotatype":"hard"}`)
}

// fixtureCallers are the access keys whose rights are compared, each with the names under which a note may explain a loss.
// A secret is its key + "-secret", and "" is the anonymous client.
var fixtureCallers = map[string]string{
	"": "plain", "ann": "home", "bob": "readwrite no-history", "cyd": "viewer",
	"ann-app": "home", "root-app": "root-app", "root-reader": "root-reader", "root-off": "root-off",
}

func (f *minioFixture) fillAccounts() {
	type object = map[string]any
	policy := func(statements string) json.RawMessage { return json.RawMessage(fixturePolicy(statements)) }
	user := func(name string) object { return object{"secretKey": name + "-secret", "status": "enabled"} }
	var seed bytes.Buffer
	archive := zip.NewWriter(&seed)
	for name, content := range map[string]object{
		"policies": {
			"home":       policy(`{"Effect":"Allow","Action":["s3:GetObject","s3:PutObject","s3:DeleteObject"],"Resource":["@plain/${aws:username}/*"]}`),
			"no-history": policy(`{"Effect":"Deny","Action":["s3:*"],"Resource":["@history","@history/*"]}`),
			"viewer":     policy(`{"Effect":"Allow","Action":["s3:GetObject","s3:ListBucket"],"Resource":["@history","@history/*"]}`),
		},
		"users":          {"ann": user("ann"), "bob": user("bob"), "cyd": user("cyd")},
		"user_mappings":  {"ann": object{"policy": "home"}, "bob": object{"policy": "no-history"}, "cyd": object{"policy": "viewer"}},
		"groups":         {"staff": object{"status": "enabled", "members": []string{"bob"}}},
		"group_mappings": {"staff": object{"policy": "readwrite"}},
	} {
		w, err := archive.Create("iam-assets/" + name + ".json")
		importOK(f.t, err)
		importOK(f.t, json.NewEncoder(w).Encode(content))
	}
	importOK(f.t, archive.Close())
	f.set("/minio/admin/v3/import-iam", seed.String())
	reads := filepath.Join(f.t.TempDir(), "reads.json")
	importOK(f.t, os.WriteFile(reads, policy(`{"Effect":"Allow","Action":["s3:GetObject"],"Resource":["@plain/*"]}`), 0o600))
	add := func(parent, key string, more ...string) {
		f.admin(append([]string{"user", "svcacct", "add", "old", parent, "--access-key", key, "--secret-key", key + "-secret"}, more...)...)
	}
	add("ann", "ann-app")
	add(f.AccessKey, "root-app")
	add(f.AccessKey, "root-reader", "--policy", reads, "--expiry", time.Now().AddDate(0, 1, 0).Format(time.DateOnly))
	add(f.AccessKey, "root-off")
	f.admin("user", "svcacct", "disable", "old", "root-off")
}

// admin runs 'mc admin', for which the server is "old".
func (f *minioFixture) admin(args ...string) {
	f.t.Helper()
	f.root().mc(append([]string{"admin"}, args...)...)
}

func (f *minioFixture) root() fixtureClient {
	return fixtureClient{f.t, f.Client.EndpointURL().Host, f.AccessKey, f.SecretKey}
}

// mc runs that program with the client's server and key as the alias "old".
func (c fixtureClient) mc(args ...string) {
	c.t.Helper()
	dir := c.t.TempDir()
	cmd := exec.CommandContext(c.t.Context(), miniotest.Program(c.t, "mc"), args...)
	cmd.Env = []string{"HOME=" + dir, "MC_CONFIG_DIR=" + dir, fmt.Sprintf("MC_HOST_old=http://%s:%s@%s", c.key, c.secret, c.address)}
	if out, err := cmd.CombinedOutput(); err != nil {
		c.t.Fatalf("mc %v: %v\n%s", args, err, out)
	}
}

// set makes a PUT as root.
func (f *minioFixture) set(target, body string) {
	f.t.Helper()
	if status, text := f.root().send(http.MethodPut, target, body); status >= 300 {
		f.t.Fatalf("PUT %s: %d %s", target, status, text)
	}
}

// fixtureClient sends raw requests. Without a key they are anonymous.
type fixtureClient struct {
	t                    *testing.T
	address, key, secret string
}

// send takes headers as names and values.
func (c fixtureClient) send(method, target, body string, headers ...string) (status int, text string) {
	c.t.Helper()
	q, err := http.NewRequestWithContext(c.t.Context(), method, "http://"+c.address+target, strings.NewReader(body))
	importOK(c.t, err)
	sum := md5.Sum([]byte(body))
	q.Header.Set("Content-Md5", base64.StdEncoding.EncodeToString(sum[:]))
	for pair := range slices.Chunk(headers, 2) {
		q.Header.Set(pair[0], pair[1])
	}
	if c.key != "" {
		q.Header.Set("X-Amz-Content-Sha256", fmt.Sprintf("%x", sha256.Sum256([]byte(body))))
		q = signer.SignV4(*q, c.key, c.secret, "", region)
	}
	reply, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(q)
	importOK(c.t, err)
	content, err := io.ReadAll(reply.Body)
	importOK(c.t, errors.Join(err, reply.Body.Close()))
	return reply.StatusCode, string(content)
}

// fixtureRequests are "NAME | METHOD TARGET". A note must use NAME. They change only fixtureProbes.
const fixtureRequests = `ListObjects | GET /plain?list-type=2
ListObjects | GET /plain?list-type=2&prefix=public/
GetObject | GET /plain/public/a
GetObject | GET /plain/public/secret/a
GetObject | GET /plain/ann/a
GetObject | GET /plain/private
GetObjectTagging | GET /plain/public/a?tagging
PutObject | PUT /plain/probe
PutObject | PUT /plain/ann/probe
DeleteObject | DELETE /plain/probe
DeleteObject | DELETE /plain/ann/probe
GetBucketPolicy | GET /plain?policy
ListObjects | GET /history?list-type=2
ListObjectVersions | GET /history?versions
GetObject | GET /history/doc
GetObject of a version | GET /history/doc?versionId=null
GetBucketLifecycle | GET /history?lifecycle
GetObjectRetention | GET /locked/governed?retention`

var fixtureProbes = []string{"probe", "ann/probe"}

func fixtureDecisions(t *testing.T, address string) map[string]bool {
	allowed := map[string]bool{}
	for key := range fixtureCallers {
		for line := range strings.SplitSeq(fixtureRequests, "\n") {
			_, request, _ := strings.Cut(line, " | ")
			method, target, _ := strings.Cut(request, " ")
			status, text := fixtureClient{t, address, key, key + "-secret"}.send(method, target, "")
			if status >= 300 && status != http.StatusForbidden {
				t.Errorf("%q at %s: %s: %d %.200s", key, address, request, status, text)
			}
			allowed[key+" | "+line] = status < 300
		}
	}
	return allowed
}

// fixtureSettings returns the settings that both sides must show alike.
func fixtureSettings(t *testing.T, c *minio.Client) map[string]string {
	ctx, all := t.Context(), map[string]string{}
	for _, bucket := range []string{"plain", "history", "paused", "locked", "empty"} {
		versioning, err := c.GetBucketVersioning(ctx, bucket)
		importOK(t, err)
		all[bucket+" versioning"] = versioning.Status
	}
	tags, err := c.GetBucketTagging(ctx, "plain")
	importOK(t, err)
	all["tags"] = tags.String()
	_, mode, period, unit, err := c.GetObjectLockConfig(ctx, "locked")
	importOK(t, err)
	all["lock"] = fmt.Sprint(*mode, *period, *unit)
	rules, err := c.GetBucketLifecycle(ctx, "history")
	importOK(t, err)
	for _, r := range rules.Rules {
		all["rule "+r.ID] = fmt.Sprint(r.Status, r.RuleFilter.Prefix, r.Expiration.Days, r.NoncurrentVersionExpiration.NewerNoncurrentVersions)
	}
	return all
}

// record notes MinIO's answers. The server may be stopped afterwards.
func (f *minioFixture) record() {
	t, ctx := f.t, f.t.Context()
	f.allowed = fixtureDecisions(t, f.Client.EndpointURL().Host)
	f.settings = fixtureSettings(t, f.Client)
	f.histories = map[string][]string{}
	f.versions = nil
	buckets, err := f.Client.ListBuckets(ctx)
	importOK(t, err)
	for _, b := range buckets {
		f.histories[b.Name] = importHistory(t, f.Client, b.Name, fixtureProbes...)
		for o := range f.Client.ListObjectsIter(ctx, b.Name, minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
			importOK(t, o.Err)
			if v := (fixtureVersion{bucket: b.Name, key: o.Key, id: o.VersionID}); !o.IsDeleteMarker && !slices.Contains(fixtureProbes, o.Key) {
				v.content = v.read(t, f.Client)
				f.versions = append(f.versions, v)
			}
		}
	}
}

// read describes what a version id returns.
func (v fixtureVersion) read(t *testing.T, c *minio.Client) string {
	body, info, _, err := minio.Core{Client: c}.GetObject(t.Context(), v.bucket, v.key, minio.GetObjectOptions{VersionID: v.id})
	if err != nil {
		return err.Error()
	}
	sum := sha256.New()
	_, err = io.Copy(sum, body)
	importOK(t, errors.Join(err, body.Close()))
	return fmt.Sprintf("%.8x etag=%s at %d", sum.Sum(nil), info.ETag, info.LastModified.Unix())
}

// compare checks an ais whose import has ended against the record. root is its client, and notes are those of the dry run.
func (f *minioFixture) compare(root *minio.Client, notes []importNote) {
	t := f.t
	t.Helper()
	for bucket, want := range f.histories {
		if got := importHistory(t, root, bucket, fixtureProbes...); !slices.Equal(got, want) {
			t.Errorf("bucket %s has\n%s\nwant\n%s", bucket, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
	for _, v := range f.versions {
		if got := v.read(t, root); got != v.content {
			t.Errorf("%s/%s by the old id %s: got %s, want %s", v.bucket, v.key, v.id, got, v.content)
		}
	}
	if got := fixtureSettings(t, root); !maps.Equal(got, f.settings) {
		t.Errorf("the settings are %v, want %v", got, f.settings)
	}
	for decision, has := range fixtureDecisions(t, root.EndpointURL().Host) {
		fields := strings.Split(decision, " | ")
		explains := func(n importNote) bool {
			return slices.Contains(strings.Fields(fixtureCallers[fields[0]]), n.Name) && strings.Contains(n.Reason, fields[1]+" (")
		}
		switch had := f.allowed[decision]; {
		case has && !had:
			t.Errorf("gained: %s", decision)
		case had && !has && !slices.ContainsFunc(notes, explains):
			t.Errorf("lost without a note: %s", decision)
		}
	}
}
