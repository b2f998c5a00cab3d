package integration

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// extractDataFixture compares the files of 'ais extract' with what a release has served: from all nodes, and without each
// in turn, which takes shards away. The last run also has to rebuild the indexes.
func extractDataFixture(t *testing.T, commit string) {
	dir, saved := unpackFixture(t, commit, "data.tar.zst"), &savedData{}
	importOK(t, json.Unmarshal([]byte(sourceText(t, dir, "data.json")), saved))
	d := newReleaseData(t, saved.Level)
	var flags []string
	if saved.Level >= levelOfRelease5 {
		flags = d.imitateVault()
	}
	for _, without := range []int{-1, 0, 2} {
		to := t.TempDir()
		args := append([]string{"extract", "--versions", "--to", to}, flags...)
		for i := range 3 {
			if i != without {
				disks, err := filepath.Glob(filepath.Join(dir, fmt.Sprint("node", i), "d*")) // data, and disk0 of a capacity pool
				importOK(t, err)
				args = append(args, disks...)
			}
		}
		if without == 2 {
			removeAll(t, dir, "node?/data/mountpath/.ais/index")
		}
		before := treeState(t, dir)
		said, _ := runOffline(t, realProgram, []string{"AIS_CLUSTER_SECRET=" + clusterSecret}, args...)
		if treeState(t, dir) != before {
			t.Error("the sources have changed")
		}
		for line := range strings.Lines(said) {
			expected := func(reason string) bool { return strings.Contains(line, reason) }
			if expected("not written: ") && without < 0 && !slices.ContainsFunc([]string{"SSE-C", "block device", "only in the archive"}, expected) {
				t.Error(line)
			}
		}
		if lacks := strings.Contains(said, "may lack objects or newer data"); lacks != (without >= 0) {
			t.Errorf("without node %d:\n%s", without, said)
		}
		wantExtracted(t, to, said, slices.Concat(saved.Checks, saved.Packed), without)
	}
}

// wantExtracted checks the objects for which a plain GET has saved the content.
func wantExtracted(t *testing.T, to, said string, checks []savedCheck, without int) {
	compared := 0
	for _, c := range checks {
		target, isGet := strings.CutPrefix(c.Line, "GET /")
		address, err := url.Parse("/" + target)
		if !isGet || err != nil || c.Want.Content == "" || strings.Contains(strings.Join(c.Headers, " "), "Range") {
			continue
		}
		name, query := address.Path[1:], address.Query()
		bucket, _, _ := strings.Cut(name, "/")
		version := query.Get("versionId")
		if query.Del("versionId"); len(query) > 0 || bucket == "v1" || strings.Contains(bucket, "--") {
			continue // a part, REST or a snapshot
		}
		file := filepath.Join(to, name) // the buckets with "//" in a path trim it
		content, err := os.ReadFile(file + "~ais-" + version)
		if err != nil {
			content, err = os.ReadFile(file)
		}
		switch {
		case err != nil && strings.Contains(strings.Join(c.Headers, " "), "Customer") && strings.Contains(said, "not written: "+name):
		case err != nil:
			t.Errorf("without node %d: %s: %v\n%s", without, c.Line, err, said)
		case contentOf(content) != c.Want.Content:
			t.Errorf("without node %d: %s: got %s, want %s", without, c.Line, contentOf(content), c.Want.Content)
		default:
			compared++
		}
	}
	if compared < 30 {
		t.Errorf("only %d objects were compared", compared)
	}
}
