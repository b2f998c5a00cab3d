package diskservice

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/testing/nodetest"
	"github.com/ais/ais/mountpath"
)

func TestShareReturnsWithADiskThatWasMissingAtTheStart(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	if err := errors.Join(mem.MkdirAll("/a"), mem.MkdirAll("/b")); err != nil {
		t.Fatal(err)
	}
	disks, err := mountpath.Open(t.Context(), mountpath.Options{FS: mem, Paths: []string{"/a", "/b"}, Record: "/target.json",
		Cluster: 1, AllowSharedFilesystem: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	s := &Service{}
	s.Disks = disks
	s.State = nodetest.New(t, 1).Nodes[0].State
	s.Weigher.Disks = disks
	atStart := s.Weigher.measure(t.Context())
	atStart.Estimated = true
	s.Weigher.size.Store(atStart)

	s.share.begin(t.Context(), s)
	reduced := capacityMiB(atStart) / 2
	if size := s.Weigher.size.Load(); !capacityDue(reduced, size) {
		t.Errorf("the map keeps its capacity of %d MiB beside the size %+v", reduced, size)
	}
}
