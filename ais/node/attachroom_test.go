package node

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/loopfs"
)

// A second disk gets a copy of everything, so one that is too small would stop all uploads.
func TestAttachThatLeavesNoRoomNeedsForce(t *testing.T) {
	mount := func(mib int64) string { return loopfs.Mount(t, "ext4", filepath.Join(t.TempDir(), "image"), mib<<20) }
	first, small, cfg := mount(256), mount(32), aside(t, "n")
	cfg.Mountpaths = []string{first + "/data"}
	r := start(t, cfg)
	defer r.stop()
	r.bucket("photos")
	for i := range 16 {
		r.put("photos", fmt.Sprint(i), strings.Repeat("x", 2<<20))
	}
	change := api.MountpathChange{Path: small + "/data"}
	_, err := r.client.ChangeMountpath(t.Context(), r.node().ID, api.AttachMountpath, change)
	if !ais.IsKind(err, ais.Precondition) || !strings.Contains(err.Error(), "too small") || len(r.node().Mountpaths) != 1 {
		t.Fatalf("got %v, want a refusal", err)
	}
	change.Force = true
	if all, err := r.client.ChangeMountpath(t.Context(), r.node().ID, api.AttachMountpath, change); err != nil || len(all) != 2 {
		t.Fatalf("with force: got %d mountpaths and %v", len(all), err)
	}
}
