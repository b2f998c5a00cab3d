package cli

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestRetainedSpaceIsBoundedWithoutScan(t *testing.T) {
	const pages = glancePages + 2
	cluster := &canned{t: t, replies: map[string]any{
		"GET /v1/buckets/docs/usage":     api.Usage{Bucket: "docs", Retains: true},
		"GET /v1/buckets/docs/snapshots": api.BucketSnapshotList{Snapshots: []api.BucketSnapshot{{Name: "one"}}},
	}}
	after := ""
	for i := range pages {
		page := api.Retained{NoncurrentBytes: 4, UndoBytes: 3, SnapshotBytes: 2,
			Snapshots: map[string]api.SnapshotSpace{"one": {NoncurrentBytes: 2, ExclusiveBytes: 1}}}
		if i < pages-1 {
			page.Next = strconv.Itoa(i)
		}
		cluster.replies[fmt.Sprintf("GET /v1/buckets/docs/retained?after=%s&sizes=false", after)] = page
		after = page.Next
	}
	for _, test := range []struct {
		args, want string
		partial    bool
	}{
		{"du docs", `>=40B +>=30B +>=20B\n`, true},
		{"du docs --scan", ` 48B +36B +24B\n`, false},
		{"bucket snapshots docs", `>=20B +>=10B\n`, true},
		{"bucket snapshots docs --json", `"partial": true`, true},
		{"bucket snapshots docs --scan", ` 24B +12B\n`, false},
	} {
		code, stdout, stderr := cluster.run("", strings.Fields(test.args)...)
		if code != 0 || !regexp.MustCompile(test.want).MatchString(stdout) || strings.Contains(stderr, "--scan") != test.partial {
			t.Errorf("ais %s: got exit %d and\n%s%s\nwant %s", test.args, code, stdout, stderr, test.want)
		}
	}
}
