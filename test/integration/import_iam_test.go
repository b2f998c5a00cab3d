package integration

import (
	"archive/zip"
	"bytes"
	"context"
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
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/policy/miniopolicy"
	"github.com/ais/ais/test/miniotest"
)

// importPolicies returns the statements of one policy for each user of the same name. @ stands for "arn:aws:s3:::".
func importPolicies() map[string]string {
	all := maps.Clone(importPatterns)
	for action := range strings.FieldsSeq(`GetObject GetObjectVersion PutObject DeleteObject DeleteObjectVersion GetObjectTagging PutObjectTagging
		DeleteObjectTagging PutObjectVersionTagging GetObjectAttributes GetObjectLegalHold PutObjectLegalHold GetObjectRetention
		PutObjectRetention AbortMultipartUpload ListMultipartUploadParts ListAllMyBuckets ListBucket ListBucketVersions ListBucketMultipartUploads
		GetBucketLocation GetBucketVersioning PutBucketVersioning GetBucketPolicy PutBucketPolicy DeleteBucketPolicy GetBucketPolicyStatus
		GetBucketTagging PutBucketTagging GetLifecycleConfiguration PutLifecycleConfiguration GetEncryptionConfiguration GetBucketNotification
		GetBucketObjectLockConfiguration GetReplicationConfiguration ListenBucketNotification`) {
		name := strings.ToLower(action)
		all["a-"+name] = `{"Effect":"Allow","Action":["s3:` + action + `"],"Resource":["@*"]}`
		all["d-"+name] = `{"Effect":"Allow","Action":["s3:*"],"Resource":["@*"]},{"Effect":"Deny","Action":["s3:` + action + `"],"Resource":["@*"]}`
	}
	return all
}

var importPatterns = map[string]string{
	"slash":        `{"Effect":"Allow","Action":["s3:ListBucket"],"Resource":["@photos/"]}`,
	"bucket":       `{"Effect":"Allow","Action":["s3:*"],"Resource":["@photos"]}`,
	"prefix":       `{"Effect":"Allow","Action":["s3:*"],"Resource":["@photos/pre*"]}`,
	"suffix-all":   `{"Effect":"Allow","Action":["s3:*"],"Resource":["@*tos/*"]}`,
	"suffix-list":  `{"Effect":"Allow","Action":["s3:ListBucket"],"Resource":["@*tos/*"]}`,
	"putter":       `{"Effect":"Allow","Action":["s3:Put*","s3:Delete*"],"Resource":["@photos/*"]}`,
	"local":        `{"Effect":"Allow","Action":["s3:*"],"Resource":["@*"],"Condition":{"IpAddress":{"aws:SourceIp":["127.0.0.0/8"]}}}`,
	"folder":       `{"Effect":"Allow","Action":["s3:ListBucket"],"Resource":["@photos"],"Condition":{"StringEquals":{"s3:prefix":["","home/"]}}}`,
	"deny-suffix":  `{"Effect":"Allow","Action":["s3:*"],"Resource":["@*"]},{"Effect":"Deny","Action":["s3:ListBucket"],"Resource":["@*tos"]}`,
	"objects":      `{"Effect":"Allow","Action":["s3:*"],"Resource":["@photos/*"]}`,
	"getter":       `{"Effect":"Allow","Action":["s3:Get*","s3:List*"],"Resource":["@*"]}`,
	"home":         `{"Effect":"Allow","Action":["s3:GetObject"],"Resource":["@photos/${aws:userid}"]}`,
	"creator":      `{"Effect":"Allow","Action":["s3:CreateBucket"],"Resource":["@*"]}`,
	"versions":     `{"Effect":"Allow","Action":["s3:DeleteObjectVersion"],"Resource":["@photos/*"]}`,
	"suffix":       `{"Effect":"Allow","Action":["s3:ListBucket"],"Resource":["@*tos"]}`,
	"deny-actions": `{"Effect":"Allow","Action":["s3:*"],"Resource":["@*"]},{"Effect":"Deny","Action":["s3:GetObject","s3:DeleteObject","s3:ListBucket","s3:PutObjectTagging"],"Resource":["@*"]}`,
	"deny-objects": `{"Effect":"Allow","Action":["s3:*"],"Resource":["@*"]},{"Effect":"Deny","Action":["s3:*"],"Resource":["@photos/*"]}`,
	"deny-claim": `{"Effect":"Allow","Action":["s3:*"],"Resource":["@*"]},` +
		`{"Effect":"Deny","Action":["s3:*"],"Resource":["@*"],"Condition":{"StringEquals":{"aws:principaltype":["User"]}}}`,
}

// exportFromMinIO defines users in MinIO and returns its export, with the access keys. A secret is its key + "-secret".
func exportFromMinIO(t *testing.T, source *miniotest.Server) (file string, keys []string) {
	type object = map[string]any
	policies, users, mappings := object{}, object{}, object{"reader": object{"policy": "readonly"}, "disabled": object{"policy": "readwrite"},
		"ann+s3@example.com": object{"policy": "objects"}, "ann lee": object{"policy": "objects"}, "writer": object{"policy": "writeonly"}}
	for name, statements := range importPolicies() {
		policies[name] = json.RawMessage(`{"Version":"2012-10-17","Statement":[` + strings.ReplaceAll(statements, "@", "arn:aws:s3:::") + `]}`)
		mappings[name] = object{"policy": name}
	}
	keys = append(slices.Sorted(maps.Keys(mappings)), "member", "dormant")
	for _, name := range keys {
		users[name] = object{"secretKey": name + "-secret", "status": map[bool]string{false: "enabled", true: "disabled"}[name == "disabled"]}
	}
	dir := t.TempDir()
	seed, err := os.Create(filepath.Join(dir, "seed.zip"))
	importOK(t, err)
	archive := zip.NewWriter(seed)
	for name, content := range map[string]object{"policies": policies, "users": users, "user_mappings": mappings,
		"groups":         {"staff": object{"status": "enabled", "members": []string{"member"}}, "off": object{"status": "enabled", "members": []string{"dormant"}}},
		"group_mappings": {"staff": object{"policy": "readwrite"}, "off": object{"policy": "readwrite"}},
		"svcaccts": {"service": object{"parent": "reader", "accessKey": "service", "secretKey": "service-secret", "status": "on"},
			"limited": object{"parent": "member", "accessKey": "limited", "secretKey": "limited-secret", "status": "on", "sessionPolicy": policies["objects"]}},
	} {
		w, err := archive.Create("iam-assets/" + name + ".json")
		importOK(t, err)
		importOK(t, json.NewEncoder(w).Encode(content))
	}
	importOK(t, errors.Join(archive.Close(), seed.Close()))
	for _, args := range []string{"cluster iam import old seed.zip", "group disable old off", "cluster iam export old"} {
		cmd := exec.CommandContext(t.Context(), miniotest.Program(t, "mc"), strings.Fields("admin "+args)...)
		cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "MC_CONFIG_DIR=" + dir + "/mc",
			fmt.Sprintf("MC_HOST_old=http://%s:%s@%s", source.AccessKey, source.SecretKey, source.Client.EndpointURL().Host)}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("mc admin %s: %v\n%s", args, err, out)
		}
	}
	return filepath.Join(dir, "old-iam-info.zip"), append(keys, "service", "limited")
}

// iamRequests are the requests that are compared, as "NAME | METHOD TARGET | header | body". A note must use NAME. $K is
// the user's object, $V its version and $U its upload.
const iamRequests = `ListBuckets | GET /
HeadBucket | HEAD /photos
ListObjects | GET /photos?list-type=2
ListObjects | GET /photos?list-type=2&prefix=home/
ListObjectVersions | GET /photos?versions&prefix=home/
ListMultipartUploads | GET /photos?uploads&prefix=$K
GetBucketLocation | GET /photos?location
GetBucketVersioning | GET /photos?versioning
PutBucketVersioning | PUT /photos?versioning | | <VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>
GetObjectLockConfiguration | GET /photos?object-lock
GetBucketEncryption | GET /photos?encryption
GetBucketNotification | GET /photos?notification
GetBucketReplication | GET /photos?replication
GetBucketLifecycle | GET /photos?lifecycle
PutLifecycleConfiguration | DELETE /photos?lifecycle
GetBucketTagging | GET /photos?tagging
PutBucketTagging | PUT /photos?tagging | | $TAGS
GetBucketPolicy | GET /photos?policy
GetBucketPolicyStatus | GET /photos?policyStatus
DeleteBucketPolicy | DELETE /photos?policy
GetBucketAcl | GET /photos?acl
GetBucketCors | GET /photos?cors
GetObjectAcl | GET /photos/$K?acl
GetObject | GET /photos/$K
HeadObject | HEAD /photos/$K
GetObject of a version | GET /photos/$K?versionId=$V
GetObjectAttributes | GET /photos/$K?attributes | X-Amz-Object-Attributes: ETag
GetObjectAttributes of a version | GET /photos/$K?attributes&versionId=$V | X-Amz-Object-Attributes: ETag
GetObjectTagging | GET /photos/$K?tagging
GetObjectTagging of a version | GET /photos/$K?tagging&versionId=$V
GetObjectLegalHold | GET /photos/$K?legal-hold
PutObjectLegalHold | PUT /photos/$K?legal-hold | | <LegalHold><Status>OFF</Status></LegalHold>
CopyObject | PUT /photos/$K-copy | X-Amz-Copy-Source: /photos/$K
PutObjectTagging | PUT /photos/$K?tagging | | $TAGS
PutObjectTagging of a version | PUT /photos/$K?tagging&versionId=$V | | $TAGS
DeleteObjectTagging | DELETE /photos/$K?tagging
DeleteObjectTagging of a version | DELETE /photos/$K?tagging&versionId=$V
PutObject with If-Match | PUT /photos/$K | If-Match: "9dd4e461268c8034f5c8564e155c67a6" | x
PutObject | PUT /photos/$K | | x
PutObject with tags | PUT /photos/$K | X-Amz-Tagging: a=b | x
PutObject with an ACL | PUT /photos/$K | X-Amz-Acl: private | x
PutObject with a legal hold | PUT /photos/$K | X-Amz-Object-Lock-Legal-Hold: OFF | x
UploadPart | PUT /photos/$K?uploadId=$U&partNumber=1 | | x
ListParts | GET /photos/$K?uploadId=$U
AbortMultipartUpload | DELETE /photos/$K?uploadId=$U
DeleteObject | DELETE /photos/$K
DeleteObjects | POST /photos?delete | | <Delete><Object><Key>$K</Key></Object></Delete>
DeleteObject of a version | DELETE /photos/$K?versionId=$V
CreateBucket | PUT /of-$K`

// iamSide is MinIO or ais, with the bucket "photos".
type iamSide struct {
	t    *testing.T
	root minio.Core
}

func newIAMSide(t *testing.T, root *minio.Client) *iamSide {
	importOK(t, root.MakeBucket(t.Context(), "photos", minio.MakeBucketOptions{ObjectLocking: true}))
	return &iamSide{t, minio.Core{Client: root}}
}

// allowed returns the lines of iamRequests that a key is allowed to make.
func (s *iamSide) allowed(key string) (lines []string) {
	ctx, name := s.t.Context(), strings.NewReplacer("+", "-", "@", "-", " ", "-").Replace(key)
	version := importPut(s.t, s.root.Client, "photos", name, "x", minio.PutObjectOptions{LegalHold: minio.LegalHoldDisabled})
	upload, err := s.root.NewMultipartUpload(ctx, "photos", name, minio.PutObjectOptions{})
	importOK(s.t, err)
	fill := strings.NewReplacer("$K", name, "$V", version, "$U", upload, "$TAGS", "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>")
	for line := range strings.SplitSeq(iamRequests, "\n") {
		fields := strings.Split(fill.Replace(line)+"||", "|")
		method, target, _ := strings.Cut(strings.TrimSpace(fields[1]), " ")
		if s.permits(key, method, target, strings.TrimSpace(fields[2]), strings.TrimSpace(fields[3])) {
			lines = append(lines, line)
		}
	}
	return lines
}

func (s *iamSide) permits(key, method, target, header, body string) bool {
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	q, err := http.NewRequestWithContext(ctx, method, "http://"+s.root.EndpointURL().Host+target, strings.NewReader(body))
	importOK(s.t, err)
	sum := md5.Sum([]byte(body))
	q.Header.Set("Content-Md5", base64.StdEncoding.EncodeToString(sum[:]))
	q.Header.Set("X-Amz-Content-Sha256", fmt.Sprintf("%x", sha256.Sum256([]byte(body))))
	if name, value, ok := strings.Cut(header, ": "); ok {
		q.Header.Set(name, value)
	}
	reply, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(signer.SignV4(*q, key, key+"-secret", "", region))
	importOK(s.t, err)
	defer func() { _ = reply.Body.Close() }()
	text, _ := io.ReadAll(reply.Body)
	switch {
	case reply.StatusCode == http.StatusForbidden, reply.StatusCode == http.StatusOK && bytes.Contains(text, []byte("<Error>")), // DeleteObjects
		key == "ann lee" && reply.StatusCode == http.StatusBadRequest:
		return false
	case reply.StatusCode >= 300 && reply.StatusCode != http.StatusNotFound: // a setting may be absent
		s.t.Errorf("%s: %s %s: %s %.200s", key, method, q.URL, reply.Status, text)
	}
	return target != "/" || bytes.Contains(text, []byte("photos"))
}

func TestImportedUsersHaveTheirRightsOrANote(t *testing.T) {
	t.Parallel()
	source, f := miniotest.Start(t), startFleet(t, 1)
	r := newImportRig(t, f, f.nodes[0])
	file, keys := exportFromMinIO(t, source)
	sides := [2]*iamSide{newIAMSide(t, source.Client), newIAMSide(t, r.local)}
	r.ais("user", "group", "set", "off", "readwrite")
	r.ais("user", "create", "suffix", "--policy", "writeonly")

	before := r.ais("user", "ls")
	if r.ais("user", "import", file, "--dry-run"); r.ais("user", "ls") != before {
		t.Error("a dry run has changed the users")
	}
	report := r.ais("user", "import", file)
	for _, want := range []string{"minio-readonly", "minio-off", "s3:CreateBucket", "another user of this name", "ann lee"} {
		if !strings.Contains(report, want) || strings.Contains(report, "-secret") {
			t.Errorf("the report lacks %q, or shows a secret:\n%s", want, report)
		}
	}
	policies := r.ais("policy", "ls")
	if r.ais("user", "import", file); r.ais("policy", "ls") != policies {
		t.Error("repeating the import has added policies")
	}
	var imported struct {
		Notes []struct{ Name, Reason string }
	}
	importOK(t, json.Unmarshal([]byte(r.ais("user", "import", file, "--json")), &imported))
	policyOf := map[string]string{"reader": "readonly", "service": "readonly", "writer": "writeonly", "ann+s3@example.com": "objects"}
	const lostOnObjects = "PutBucketVersioning, PutLifecycleConfiguration, PutBucketTagging, DeleteBucketPolicy, GetObjectAcl, CreateBucket," // by s3:* on photos/*
	flow.Map(len(keys), 8, func(i int) bool {
		key, notes := keys[i], ""
		for _, n := range imported.Notes {
			if n.Name == key || n.Name == policyOf[key] {
				notes += n.Reason + "\n"
			}
		}
		there, here := sides[0].allowed(key), sides[1].allowed(key)
		onObjects := key == "objects" || policyOf[key] == "objects"
		for line := range strings.SplitSeq(iamRequests, "\n") {
			request, _, _ := strings.Cut(line, " |")
			// A note names the request, or says that a whole user, statement or resource has changed.
			named := regexp.MustCompile(`\b` + request + `(,| \(| is not granted|\n)|not imported|dropped|denies without|matches more|does not match buckets`).MatchString(notes)
			switch had, has := slices.Contains(there, line), slices.Contains(here, line); {
			case has && !had:
				t.Errorf("%s has gained %.60s", key, line)
			case had && !has && (!named || key == "member" || key == "slash" || onObjects && !strings.Contains(lostOnObjects, request+",")):
				t.Errorf("%s has lost %.60s", key, line)
			case has && onObjects && strings.Contains(lostOnObjects, request+","):
				t.Errorf("%s keeps %.60s", key, line)
			}
		}
		if key == "limited" && len(here) == 0 {
			t.Errorf("a service account with a policy of its own may do nothing; in MinIO %q; notes: %s", there, notes)
		}
		if key == "member" && len(here) != strings.Count(iamRequests, "\n")+1 {
			t.Errorf("a user with every right may only %q", here)
		}
		return true
	})
}

func TestAFileSharesThePoliciesOfItsImportedServer(t *testing.T) {
	t.Parallel()
	source, f := miniotest.Start(t), startFleet(t, 1)
	r := newImportRig(t, f, f.nodes[0])
	file, _ := exportFromMinIO(t, source)
	r.addRemote("old", source.URL, source.AccessKey, source.SecretKey)
	r.ais("import", "old", "--final")
	r.ais("remote", "rm", "old")
	list := func() string { return r.ais("policy", "ls") + r.ais("user", "group", "ls") + r.ais("user", "ls") }
	before := list()
	r.ais("user", "import", file)
	if after := list(); after != before {
		t.Errorf("the file has changed\n%s\nto\n%s", before, after)
	}

	// An equal policy of another server must not follow the changes of the first.
	dir := t.TempDir()
	for name, text := range map[string]string{
		"policies":      `{"getter":{"Statement":[` + strings.ReplaceAll(importPatterns["getter"], "@", "arn:aws:s3:::") + `]}}`,
		"users":         `{"stranger":{"secretKey":"stranger-secret","status":"enabled"}}`,
		"user_mappings": `{"stranger":{"policy":"getter"}}`, "groups": "{}", "group_mappings": "{}",
	} {
		importOK(t, os.WriteFile(filepath.Join(dir, name+".json"), []byte(text), 0o600))
	}
	wantTexts(t, r.ais("user", "import", dir), "imported as minio-getter")
}

func TestImportKeepsAdministratorsPassphrasesAndNames(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"policies": `{"consoleAdmin":` + miniopolicy.BuiltIn["consoleAdmin"] + `,"all data":` + allOfS3 +
			`,"nokeys":{"Statement":[{"Effect":"Deny","Action":"admin:CreateServiceAccount"}]}}`,
		"users": `{"boss":{"secretKey":"boss-secret","status":"enabled"},"ann":{"secretKey":"größer als acht","status":"enabled"},
			"bob":{"secretKey":"bob-secret","status":"enabled"}}`,
		"groups":         `{"Web Team":{"status":"enabled","members":["ann"]},"away":{"status":"disabled","members":["bob"]}}`,
		"user_mappings":  `{"boss":{"policy":"consoleAdmin"},"ann":{"policy":"nokeys"},"bob":{"policy":"all data"}}`,
		"group_mappings": `{"Web Team":{"policy":"all data"}}`,
	} {
		importOK(t, os.WriteFile(filepath.Join(dir, name+".json"), []byte(text), 0o600))
	}
	f := startFleet(t, 1)
	wantTexts(t, newImportRig(t, f, f.nodes[0]).ais("user", "import", dir), "administer the whole cluster", "denied everything")
	ann := adminCaller{t: t, n: f.nodes[0], key: "ann", secret: "größer als acht"}
	ann.want(200, "PUT /app\nPUT /app/k x")
	ann.want(403, "PUT add-service-account ~{}")
	boss := ann.as("boss")
	boss.shows("GET group?group=Web%20Team", `"policy":"all data"`)
	ann.as("bob").want(403, "GET /app/k")
	boss.want(200, "PUT set-group-status?group=away&status=enabled")
	ann.as("bob").want(200, "GET /app/k")
}
