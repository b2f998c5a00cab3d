package diskservice

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/test/nodetest"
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

func TestShareStaysReducedForAMissingDiskThatIsNotYetLost(t *testing.T) {
	mem := disk.NewMem(disk.Options{Capacity: 8 << 30})
	if err := errors.Join(mem.MkdirAll("/a"), mem.MkdirAll("/b")); err != nil {
		t.Fatal(err)
	}
	options := mountpath.Options{FS: mem, Paths: []string{"/a", "/b"}, Record: "/target.json",
		Cluster: 1, AllowSharedFilesystem: true, Logger: slog.New(slog.DiscardHandler)}
	disks, err := mountpath.Open(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(disks.Close(), mem.Rename("/b", "/gone")); err != nil {
		t.Fatal(err)
	}
	disks, err = mountpath.Open(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	s := &Service{}
	s.Disks = disks
	s.State = nodetest.New(t, 1).Nodes[0].State
	s.Weigher.Disks = disks
	const reducedMiB = 100
	if _, _, err := s.State.Propose(t.Context(), control.NodeCapacity{ID: s.State.Self(), Capacity: reducedMiB}); err != nil {
		t.Fatal(err)
	}

	s.share.begin(t.Context(), s)
	if size := s.Weigher.size.Load(); !s.share.reduced || capacityMiB(size) != reducedMiB {
		t.Errorf("no disk would bring the share back: reduced %t, size %+v, and the map has %d MiB", s.share.reduced, size, reducedMiB)
	}
}

func TestShareReturnsThatWasLoweredAfterItsDiskHadReturned(t *testing.T) {
	const oneDisk, twoDisks = 1000, 2000
	var h share
	want := func(when string, now int64, displacing, returns bool) {
		t.Helper()
		if got := h.mayReturn(now, displacing); got != returns {
			t.Errorf("%s: the share returns: %t", when, got)
		}
		h.reduced = h.reduced && !returns
		h.observe(now)
	}
	want("at the start", twoDisks, false, false)
	h.reduced = true
	want("after the loss", oneDisk, true, false)
	want("after the repair", oneDisk, false, false)
	want("when the disk returns", twoDisks, true, true)
	h.reduced = true // the old disk still has no room for what waits
	want("while data waits", twoDisks, true, false)
	want("when the data is in place", twoDisks, false, true)
}
