package integration

import (
	"fmt"
	"path/filepath"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestRequestedVacuumFreesOpenAndYoungVolumes(t *testing.T) {
	t.Parallel()
	const objects, size = 24, 1 << 20
	f := startFleet(t, 1)
	f.set(map[string]string{"vacuum.min_age": "1h"})
	n := f.nodes[0]
	c := newRaw(n)
	c.makeBucket(t, "files")
	for i := range objects {
		c.put(t, "files", fmt.Sprint(i), make([]byte, size))
	}
	for i := range objects / 2 {
		c.must(t, call{method: "DELETE", path: fmt.Sprint("/files/", i)})
	}
	f.awaitJob(n, f.startJob(n, api.XactionStart{Kind: "vacuum"}).ID, "completes", completed)
	const live = objects / 2 * size
	if used := allocatedBytes(filepath.Join(n.mountpath(), ".ais", "volumes")); used > live*6/5+2<<20 {
		t.Errorf("the volumes take %d bytes for %d live ones", used, live)
	}
}

func TestVacuumFreesABucketThatWasRemovedWhileTheNodeWasAway(t *testing.T) {
	t.Parallel()
	const objects, size = 12, 1 << 20
	f := startFleet(t, 3)
	n, away := f.nodes[0], f.nodes[2]
	f.makePrimary(n)
	c := newRaw(n)
	c.makeBucket(t, "files")
	f.awaitSettled(hangMax)
	for i := range objects {
		c.put(t, "files", fmt.Sprint(i), make([]byte, size))
	}
	move := func(what api.NodeVerb) {
		eventually(t, hangMax, string(what), func() error { return verb(t.Context(), n, f.id(away), what) })
	}
	move(api.Maintain)
	eventually(t, hangMax, "the bucket is removed", func() error {
		return quick(n, hangMax).rest(t.Context(), "DELETE", "/v1/buckets/files?force=true", nil, nil)
	})
	move(api.Activate)
	f.awaitSettled(hangMax)
	f.awaitJob(n, f.startJob(n, api.XactionStart{Kind: "vacuum"}).ID, "completes", completed)
	if used := allocatedBytes(filepath.Join(away.mountpath(), ".ais", "volumes")); used > 2<<20 {
		t.Errorf("the volumes take %d bytes, and no bucket is left", used)
	}
}
