package integration

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/withheld"
)

// withholdAll withholds every object of a stopped mountpath, and returns the name of each key's version.
func withholdAll(t *testing.T, dir string) map[string]string {
	d, err := mountpath.Describe(disk.OS(), dir)
	importOK(t, err)
	quiet := slog.New(slog.DiscardHandler)
	store, err := volume.Open(t.Context(), volume.Options{
		FS: disk.NewOverlay(disk.OS(), t.TempDir()), Dir: d.Data(), Cluster: d.Cluster, Target: d.Target, Mountpath: d.ID,
		Clock:  volume.NewClock(d.Target, d.Epoch+1, 1, 1),
		Slot:   func(ais.BucketID, string) ais.Slot { return 0 },
		Copies: func(ais.BucketID) uint8 { return 1 },
		Config: volume.DefaultConfig(), Logger: quiet, Now: func() int64 { return time.Now().UnixMilli() },
	})
	importOK(t, err)
	defer func() { importOK(t, store.Close()) }()
	buckets, err := store.Buckets()
	importOK(t, err)
	folder := withheld.NewFolder(disk.OS(), d.Data(), space.New(disk.OS(), d.Data()))
	versions := map[string]string{}
	for _, bucket := range buckets {
		entries, _, _, err := store.ListRaw(volume.RawListRequest{Bucket: bucket, Limit: 100})
		for _, e := range entries {
			err = errors.Join(err, folder.Keep(t.Context(), store, &e.Item, func(context.Context) bool { return true }, quiet))
			versions[e.Item.Name] = ais.VersionID(e.Item.Created).String()
		}
		importOK(t, err)
	}
	return versions
}

func TestExtractWithheldObjectsUntilAVacuumErasesThem(t *testing.T) {
	t.Parallel()
	_, n, dir := layOutServer(t)
	n.env = append(n.env, "AIS_CLUSTER_SECRET=") // it generates one
	n.startServer()
	c := newRaw(n)
	c.makeBucket(t, "files")
	contents := map[string][]byte{}
	put := func(key string, size int, headers ...string) {
		contents[key] = numbered(key, size)
		compatCallOK(t, c, "PUT /files/"+key, string(contents[key]), headers...)
	}
	put("empty", 0)
	put("a/small", 100)
	put("large", 3<<20+1)
	put("secret", 1000, "X-Amz-Server-Side-Encryption", "AES256")
	n.stop()

	const folder = ".ais.sys/mountpath/.ais/withheld/*"
	versions := withholdAll(t, filepath.Join(dir, ".ais.sys/mountpath"))
	want := map[string][]byte{}
	for key, content := range contents {
		want["files/"+key] = content
		want["files/"+key+"~ais-"+versions[key]] = content
	}
	x := newExtraction(t, n, dir)
	x.run(0, x.all(), "4 withheld objects")
	x.wantFiles(want)
	x.run(0, []string{"extract", x.dir, "--list", "--prefix", "a/"}, "files/a/small (version "+versions["a/small"], "1 withheld object")

	x.to = t.TempDir()
	x.damage(folder, contents["large"][2<<20:][:200])
	x.run(1, x.all(), "its withheld copy is damaged")
	x.wantFiles(want, "files/large~ais-"+versions["large"])

	n.startServer()
	wantCLI(t, n, "", "start", "vacuum", "--progress")
	if left := matches(t, dir, folder); len(left) != len(contents) {
		t.Errorf("an ordinary vacuum has left only %q", left)
	}
	wantCLI(t, n, "", "start", "vacuum", "--all", "--progress")
	left, err := filepath.Glob(filepath.Join(dir, folder))
	if err != nil || len(left) > 0 {
		t.Errorf("got %q, %v after the vacuum of all deleted bytes, want no file", left, err)
	}
}
