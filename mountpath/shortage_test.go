package mountpath

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestShortageDisablesNoMountpath(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	o := Options{FS: mem, Paths: []string{"/a", "/b"}, Record: "/target.json", Cluster: 1, Logger: slog.New(slog.DiscardHandler), AllowSharedFilesystem: true}
	for _, kind := range []disk.OpKind{0, disk.OpOpen, disk.OpCreate} {
		var failed atomic.Bool
		mem.SetHook(func(op disk.Op) error {
			if op.Kind == kind && strings.HasPrefix(op.Name, "/b/") && !failed.Swap(true) {
				return syscall.EMFILE
			}
			return nil
		})
		s, err := Open(t.Context(), o)
		if kind == disk.OpOpen && disk.IsShortage(err) {
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		for _, p := range s.Paths() {
			if p.Err() != nil {
				t.Errorf("after EMFILE in %s: %v", kind, p.Err())
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
