package node

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// lastJob returns the newest job of a kind once it is in a state.
func (r *running) lastJob(kind, state string) *api.Xaction {
	r.t.Helper()
	_, view := r.exported()
	for _, x := range slices.Backward(view.Xactions()) {
		if x.Kind == kind {
			return r.await(x.ID, state)
		}
	}
	r.t.Fatalf("there is no %s job", kind)
	return nil
}

// damage changes a byte wherever the files below dir hold text.
func damage(t *testing.T, dir, text string) {
	mustSucceed(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return nil // the running node removes files
		}
		content, _ := os.ReadFile(path)
		if at := bytes.Index(content, []byte(text)); at >= 0 {
			f, err := os.OpenFile(path, os.O_WRONLY, 0)
			mustSucceed(t, err)
			_, err = f.WriteAt([]byte{^text[0]}, int64(at))
			mustSucceed(t, err)
			return f.Close()
		}
		return nil
	}))
}

// TestRequestsThatAwaitJobs: forced removal and deep audit run as jobs, even on a node without worker slots.
func TestRequestsThatAwaitJobs(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	r, ctx := start(t, cfg), t.Context()
	defer r.stop()
	_, err := r.client.ChangeConfig(ctx, api.SettingsChange{"jobs.tasks": new("0")})
	mustSucceed(t, err)
	for _, name := range []string{"forced", "started", "kept"} {
		_, err := r.client.CreateBucket(ctx, api.BucketCreate{Name: name, Policy: "copies=1"})
		mustSucceed(t, err)
		_, err = r.client.ChangeBucket(ctx, name, api.BucketChange{Versioning: new("enabled")})
		mustSucceed(t, err)
		for i := range 4 {
			r.put(name, fmt.Sprint("key", i/2), fmt.Sprint("content ", i, " of ", name))
		}
	}
	r.cluster("that is in sync", func(c *api.Cluster) bool {
		return c.Nodes[0].Whole == c.Map.Version
	})

	mustSucceed(t, r.client.DeleteBucket(ctx, "forced", true))
	if _, err := r.client.List(ctx, "forced", api.ListQuery{}); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("the removed bucket: got %v, want NotFound", err)
	}
	if x := r.lastJob("remove-bucket", "completed"); x.Bucket != "forced" || x.Objects != 4 || x.ObjectsTotal != 4 {
		t.Errorf("got %+v, want 4 versions of the bucket forced", x)
	}
	x, err := r.client.StartXaction(ctx, api.XactionStart{Kind: "remove-bucket", Bucket: "started"})
	mustSucceed(t, err)
	if x = r.await(x.ID, "completed"); x.Bucket != "started" || x.Objects != 4 {
		t.Errorf("got %+v, want 4 versions of the bucket started", x)
	}

	a, err := r.client.Audit(ctx, true)
	mustSucceed(t, err)
	if x := r.lastJob("audit", "completed"); !a.Proven || a.Records < 4 || x.Objects != a.Records || x.Bytes != a.Bytes {
		t.Errorf("got %+v from job %+v, want the same records proven", a, x)
	}
	for _, dir := range cfg.Mountpaths {
		damage(t, dir, "content 3 of kept")
	}
	a, err = r.client.Audit(ctx, true)
	mustSucceed(t, err)
	named := slices.ContainsFunc(a.Findings, func(f api.AuditFinding) bool { return f.Rule == "records" && strings.Contains(f.Text, `"key1"`) })
	if x := r.lastJob("audit", "failed"); a.Proven || !named || !strings.Contains(x.Error, `"key1"`) {
		t.Errorf("got %+v from job %+v, want both to name key1", a, x)
	}
}
