package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
)

// TestClusterRoom copies a bucket of which a second copy has no room. The job rests and says why, the bucket it reads stays
// as it was, and once an operator has made room it is done without being told.
func TestClusterRoom(t *testing.T) {
	aloneIfFull(t)
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	copyWithoutRoom(t)
}

func copyWithoutRoom(t testing.TB) {
	photoBytes := sized[int64](2, 4) << 20
	small := 64 * photoBytes
	large := 2 * small
	var disks []string
	for range 3 {
		disks = append(disks, t.TempDir())
		mountTmpfs(t, disks[len(disks)-1], small)
	}
	f := startFleet(t, 1, "--mountpath", filepath.Join(disks[0], "m"))
	f.add("--mountpath", filepath.Join(disks[1], "m"))
	f.add("--mountpath", filepath.Join(disks[2], "m"))
	f.agree(agreeMax)
	f.awaitSettled(agreeMax)
	c := newRaw(f.nodes[0])
	c.makeBucket(t, "photos")
	c.makeBucket(t, "copies")
	var photos []value
	for i := range 50 { // over half of each disk, as each object lies on two
		photos = append(photos, value{fmt.Sprintf("p/%03d", i), uint64(i), photoBytes})
		c.putValue(t, "photos", photos[i])
	}

	began := time.Now()
	x := f.startJob(f.nodes[1], api.XactionStart{Kind: "copy-bucket", Bucket: "photos", Parameters: map[string]string{"to": "copies"}})
	x = f.awaitJob(f.nodes[1], x.ID, "meets a full disk", func(x *api.Xaction) bool { return strings.Contains(x.Why, "is full") || completed(x) })
	if completed(x) {
		t.Fatalf("it was done although there is no room: %+v", x)
	}
	t.Logf("%v after its start, with %d objects done, it is %s: %s", time.Since(began).Round(time.Millisecond), x.Objects, x.State, x.Why)
	checkAll(t, c, "photos", photos)
	for i := range 12 { // a client hears at once that some copy has no room
		v := value{fmt.Sprintf("more/%d", i), uint64(i), photoBytes}
		sent := time.Now()
		r, err := quick(f.nodes[i%3], hangMax).do(t.Context(), call{method: "PUT", path: "/photos/" + v.key, stream: v.reader(), size: v.size})
		recordSince(t, "put-s", sent)
		if err != nil || r.status != http.StatusOK && r.status != http.StatusInsufficientStorage && r.code != "SlowDown" {
			t.Errorf("PUT beside full disks: got %v, %v, want 200, 507, or SlowDown while deleted objects are freed", r, err)
		}
		c.must(t, call{method: "DELETE", path: "/photos/" + v.key})
	}

	for _, dir := range disks {
		if err := syscall.Mount("tmpfs", dir, "tmpfs", syscall.MS_REMOUNT, fmt.Sprintf("size=%d", large)); err != nil {
			t.Fatalf("make room: %v", err)
		}
	}
	room := time.Now()
	f.awaitJob(f.nodes[2], x.ID, "is done now that there is room", completed)
	t.Logf("done %v after there was room", time.Since(room).Round(time.Millisecond))
	checkAll(t, c, "photos", photos)
	checkAll(t, c, "copies", photos)
	if n, err := namesIn(t.Context(), f.nodes[2], "copies"); err != nil || n != len(photos) {
		t.Errorf("%d objects were copied (%v), want %d", n, err, len(photos))
	}
}
