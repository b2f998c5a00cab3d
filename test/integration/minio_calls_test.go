package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/prereq"
)

// The confined user may use only the keys below team/, in any bucket.
const (
	confinedKey    = "confined"
	confinedSecret = "confined-secret"
	confinedPolicy = `{"Version": "2012-10-17", "Statement": [
		{"Effect": "Allow", "Action": ["s3:*"], "Resource": ["arn:aws:s3:::*/team/*"]},
		{"Effect": "Allow", "Action": ["s3:GetBucketLocation", "s3:ListBucketMultipartUploads"], "Resource": ["arn:aws:s3:::*"]},
		{"Effect": "Allow", "Action": ["s3:ListBucket", "s3:ListBucketVersions"], "Resource": ["arn:aws:s3:::*"],
			"Condition": {"StringLike": {"s3:prefix": ["team/*"]}}}]}`
)

func addConfinedUser(t testing.TB, n *node) {
	t.Helper()
	file := config(t, fmt.Sprintf(`{"policies": [{"name": "team", "document": %s}],
		"users": [{"name": "confined", "policies": ["team"], "keys": [{"access_key": %q, "secret_key": {"file": %q}}]}]}`,
		confinedPolicy, confinedKey, config(t, confinedSecret)))
	_, err := runAIS(t.Context(), n, nil, "apply", "-f", file)
	importOK(t, err)
}

// TestMinIOClientsGetTheSameOutcomes makes the same calls to MinIO and to a cluster, as root and as the confined user.
// The outcomes must differ exactly as the manual says.
func TestMinIOClientsGetTheSameOutcomes(t *testing.T) {
	t.Parallel()
	clients := minioClients(t)
	theirs := startComparedMinIO(t)
	ours := startComparedCluster(t)
	var found []string
	for _, client := range clients {
		for _, user := range []string{"root", confinedKey} {
			bucket := client.name + "-" + user
			theirs.makeBuckets(t, bucket)
			ours.makeBuckets(t, bucket)
			var want, got []string
			var both sync.WaitGroup
			both.Go(func() { want = client.run(t, theirs, user, bucket) })
			both.Go(func() { got = client.run(t, ours, user, bucket) })
			both.Wait()
			if len(got) != len(want) {
				t.Errorf("%s: ais got %d calls, and MinIO %d", bucket, len(got), len(want))
				continue
			}
			for i := range want {
				call, onMinIO, _ := strings.Cut(want[i], "\t")
				_, onAIS, _ := strings.Cut(got[i], "\t")
				row := fmt.Sprintf("| %s | `%s` | `%s` |", call, onMinIO, onAIS)
				switch {
				case onAIS == onMinIO, slices.Contains(found, "| "+client.name+" "+row):
				case user == confinedKey:
					found = append(found, "| "+client.name+", confined "+row)
				default:
					found = append(found, "| "+client.name+" "+row)
				}
			}
		}
	}
	wantDocumentedDifferences(t, found)
}

func wantDocumentedDifferences(t *testing.T, found []string) {
	const path = "docs/reference/minio.md"
	page, err := os.ReadFile("../../" + path)
	importOK(t, err)
	documented := regexp.MustCompile(`(?m)^\| (minio-py|minio-js|mc)(, confined)? \|([^|]*\|){3}`).FindAllString(string(page), -1)
	for _, row := range found {
		if !slices.Contains(documented, row) {
			t.Errorf("%s lacks the difference %s", path, row)
		}
	}
	for _, row := range documented {
		if !slices.Contains(found, row) {
			t.Errorf("%s has a difference that does not exist: %s", path, row)
		}
	}
}

// minioClient is a script in testdata/minio.
type minioClient struct {
	name, program, script string
	env                   []string
}

func minioClients(t *testing.T) []minioClient {
	modules, err := filepath.Abs("../../bin/_tools/minio-js/node_modules")
	importOK(t, err)
	if _, err := os.Stat(filepath.Join(modules, "minio")); err != nil {
		prereq.Missing(t, "the npm package minio")
	}
	nodeJS, err := findProgram("../../bin/_tools/node/bin/node")
	if err != nil {
		nodeJS = requireProgram(t, "node")
	}
	requireProgram(t, "jq")
	requireProgram(t, "zip")
	return []minioClient{
		{"minio-py", requireProgram(t, "../../bin/_tools/minio-py/bin/python"), "calls.py", nil},
		{"minio-js", nodeJS, "calls.cjs", []string{"NODE_PATH=" + modules}},
		{"mc", requireProgram(t, "bash"), "calls.sh", []string{"MC=" + miniotest.Program(t, "mc"), "MC_UPDATE=off", "MINIO_UPDATE=off"}},
	}
}

// run returns a line for each call: its name, a tab and its outcome.
func (c minioClient) run(t *testing.T, s comparedStore, user, bucket string) []string {
	keys := []string{s.rootKey, s.rootSecret}
	if user == confinedKey {
		keys = []string{confinedKey, confinedSecret}
	}
	cmd := exec.CommandContext(t.Context(), c.program, "testdata/minio/"+c.script, s.root.EndpointURL().Host, keys[0], keys[1], bucket)
	cmd.Env = slices.Concat(environment(), c.env, []string{"HOME=" + t.TempDir()})
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil || len(out) == 0 {
		t.Errorf("%s on %s: %v\n%s", bucket, s.name, err, &said)
	}
	if testing.Verbose() {
		t.Logf("%s on %s:\n%s", bucket, s.name, out)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

// comparedStore is MinIO or ais, with the confined user.
type comparedStore struct {
	name, rootKey, rootSecret string
	root                      *minio.Client
	node                      *node // nil for MinIO
}

func startComparedMinIO(t *testing.T) comparedStore {
	s := miniotest.Start(t)
	env := []string{"HOME=" + t.TempDir(), "MC_UPDATE=off", "MINIO_UPDATE=off",
		fmt.Sprintf("MC_HOST_s=http://%s:%s@%s", s.AccessKey, s.SecretKey, s.Client.EndpointURL().Host)}
	for _, args := range [][]string{
		{"admin", "user", "add", "s", confinedKey, confinedSecret},
		{"admin", "policy", "create", "s", "team", config(t, confinedPolicy)},
		{"admin", "policy", "attach", "s", "team", "--user", confinedKey},
	} {
		importOK(t, tool(t.Context(), env, miniotest.Program(t, "mc"), args...))
	}
	return comparedStore{name: "MinIO", rootKey: s.AccessKey, rootSecret: s.SecretKey, root: s.Client}
}

func startComparedCluster(t *testing.T) comparedStore {
	f := startFleet(t, 3)
	f.awaitSettled(hangMax)
	n := f.nodes[0]
	addConfinedUser(t, n)
	return comparedStore{name: "ais", rootKey: rootKey, rootSecret: rootSecret, root: importClient(t, n.address(), rootKey, rootSecret), node: n}
}

// makeBuckets creates the buckets that a script expects.
func (s comparedStore) makeBuckets(t *testing.T, bucket string) {
	ctx := t.Context()
	for _, suffix := range []string{"", "-locked", "-slashes", "-settings"} {
		importOK(t, s.root.MakeBucket(ctx, bucket+suffix, minio.MakeBucketOptions{ObjectLocking: suffix == "-locked"}))
	}
	importOK(t, s.root.SetObjectLockConfig(ctx, bucket+"-locked", new(minio.Governance), new(uint(1)), new(minio.Days)))
	importOK(t, s.root.SetBucketPolicy(ctx, bucket, `{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
		"Action": "s3:GetObject", "Resource": "arn:aws:s3:::`+bucket+`/team/public/*"}]}`))
	if s.node != nil {
		eventually(t, hangMax, "trim_slashes is set", func() error { // the command level rises soon after the start
			_, err := runAIS(ctx, s.node, nil, "bucket", "props", bucket+"-slashes", "trim_slashes=true")
			return err
		})
	}
}
