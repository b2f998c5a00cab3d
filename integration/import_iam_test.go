package integration

import (
	"archive/zip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/tags"

	"github.com/ais/ais/internal/testing/miniotest"
)

// importPolicies has the statements of one policy for each user of the same name. @ stands for "arn:aws:s3:::".
var importPolicies = map[string]string{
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
		"ann+s3@example.com": object{"policy": "objects"}, "ann lee": object{"policy": "objects"}}
	for name, statements := range importPolicies {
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
			"limited": object{"parent": "member", "accessKey": "limited", "secretKey": "limited-secret", "status": "on", "sessionPolicy": policies["home"]}},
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

// importAbilities returns the requests that a key is allowed to make.
func importAbilities(t *testing.T, root *minio.Client, key string) (allowed []string) {
	const bucket = "photos"
	ctx, c := t.Context(), importClient(t, root.EndpointURL().Host, key, key+"-secret")
	version := importPut(t, root, bucket, key, "content", minio.PutObjectOptions{})
	get := func(version string) error {
		body, _, _, err := minio.Core{Client: c}.GetObject(ctx, bucket, key, minio.GetObjectOptions{VersionID: version})
		if err != nil {
			return err
		}
		return body.Close()
	}
	list := func(ctx context.Context, versions bool) error {
		for o := range c.ListObjectsIter(ctx, bucket, minio.ListObjectsOptions{WithVersions: versions}) {
			return o.Err
		}
		return io.EOF
	}
	put := func(bucket string) error {
		_, err := c.PutObject(ctx, bucket, key, strings.NewReader("x"), 1, minio.PutObjectOptions{DisableContentSha256: true})
		return err
	}
	labels, err := tags.MapToObjectTags(map[string]string{"k": "v"})
	importOK(t, err)
	note := func(name string, err error) {
		if err == nil {
			allowed = append(allowed, name)
		}
	}
	note("get", get(""))
	note("get-version", get(version))
	note("list", list(ctx, false))
	note("list-versions", list(ctx, true))
	note("put", put(bucket))
	note("tag-version", c.PutObjectTagging(ctx, bucket, key, labels, minio.PutObjectTaggingOptions{VersionID: version}))
	note("versioning", c.EnableVersioning(ctx, bucket))
	note("delete-version", c.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{VersionID: version}))
	note("delete", c.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{}))
	note("own-bucket", errors.Join(c.MakeBucket(ctx, "of-"+key, minio.MakeBucketOptions{}), put("of-"+key)))
	return allowed
}

func TestImportedUsersMayDoNoMoreThanInMinIO(t *testing.T) {
	t.Parallel()
	source, f := miniotest.Start(t), startFleet(t, 1)
	r := newImportRig(t, f, f.nodes[0])
	file, keys := exportFromMinIO(t, source)
	source.Bucket("photos", true)
	importOK(t, r.local.MakeBucket(t.Context(), "photos", minio.MakeBucketOptions{}))
	importOK(t, r.local.EnableVersioning(t.Context(), "photos"))
	r.ais("user", "group", "set", "off", "readwrite")
	r.ais("user", "create", "suffix", "--policy", "writeonly")

	before := r.ais("user", "ls")
	if r.ais("user", "import", file, "--dry-run"); r.ais("user", "ls") != before {
		t.Error("a dry run has changed the users")
	}
	report := r.ais("user", "import", file)
	for _, want := range []string{"minio-readonly", "minio-off", "has a policy of its own", "s3:CreateBucket", "another user of this name", "ann lee"} {
		if !strings.Contains(report, want) || strings.Contains(report, "-secret") {
			t.Errorf("the report lacks %q, or shows a secret:\n%s", want, report)
		}
	}
	policies := r.ais("policy", "ls")
	if r.ais("user", "import", file); r.ais("policy", "ls") != policies {
		t.Error("repeating the import has added policies")
	}
	for _, key := range keys {
		there, here := importAbilities(t, source.Client, key), importAbilities(t, r.local, key)
		exact := slices.Contains([]string{"objects", "getter", "home", "reader", "member", "service", "ann+s3@example.com"}, key)
		if slices.ContainsFunc(here, func(a string) bool { return !slices.Contains(there, a) }) || exact && (len(here) == 0 || !slices.Equal(here, there)) {
			t.Errorf("%s may %v in MinIO and %v in ais", key, there, here)
		}
	}
}
