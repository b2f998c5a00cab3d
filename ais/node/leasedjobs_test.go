package node

import (
	"fmt"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact"
)

func (r *running) names(bucket string) (names []string) {
	r.t.Helper()
	page, err := r.client.List(r.t.Context(), bucket, api.ListQuery{})
	if err != nil {
		r.t.Fatal(err)
	}
	for _, o := range page.Objects {
		names = append(names, o.Name)
	}
	return names
}

// TestJobsAreDone: from the request to the end, on a node alone.
func TestJobsAreDone(t *testing.T) {
	r := start(t, testConfig(t, t.TempDir()))
	defer r.stop()
	for _, name := range []string{"photos", "copies"} {
		if _, err := r.client.CreateBucket(t.Context(), api.BucketCreate{Name: name, Policy: "copies=1"}); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 20 {
		r.put("photos", fmt.Sprintf("a/%02d", i), fmt.Sprint("bytes of ", i))
		r.put("photos", fmt.Sprintf("b/%02d", i), "b")
	}
	r.put("copies", "a/07", "old")
	do := func(s api.XactionStart) *api.Xaction {
		t.Helper()
		x, err := r.client.StartXaction(t.Context(), s)
		if err != nil {
			t.Fatal(err)
		}
		return r.await(x.ID, "completed")
	}
	x := do(api.XactionStart{Kind: xact.CopyBucket, Bucket: "photos", Parameters: map[string]string{"to": "copies", "prefix": "a/"}})
	if got := r.names("copies"); x.Objects < 19 || x.ObjectsTotal != 20 || len(got) != 20 || got[0] != "a/00" {
		t.Errorf("copy: got %+v, names %q, want those below a/", x, got)
	}
	x = do(api.XactionStart{Kind: xact.DeletePrefix, Bucket: "photos", Parameters: map[string]string{"prefix": "a/"}})
	if got := r.names("photos"); x.Objects != 20 || len(got) != 20 || got[0] != "b/00" {
		t.Errorf("delete: got %+v, names %q, want those below b/ left", x, got)
	}
	c := r.cluster("whose runner is known", func(c *api.Cluster) bool { return c.Nodes[0].Runner != nil })
	if n := c.Nodes[0].Runner; n.Tasks != 2 || n.Speeds[xact.DeletePrefix].Ended != 1 {
		t.Errorf("runner: got %+v", n)
	}
}
