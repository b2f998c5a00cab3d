package diskservice

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
)

func TestStartGivesUpOnlyTheDiskThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := disk.NewMem(disk.Options{})
		log := slog.New(slog.DiscardHandler)
		if err := errors.Join(mem.MkdirAll("/hung"), mem.MkdirAll("/busy")); err != nil {
			t.Fatal(err)
		}
		disks, err := mountpath.Open(t.Context(), mountpath.Options{FS: mem, Paths: []string{"/hung", "/busy"}, Record: "/target.json",
			Cluster: 1, AllowSharedFilesystem: true, Logger: log})
		if err != nil {
			t.Fatal(err)
		}
		responds := make(chan struct{})
		defer close(responds)
		mem.SetHook(func(op disk.Op) error {
			if strings.HasPrefix(op.Name, "/busy") {
				return flow.Sleep(t.Context(), startStuckAfter/2)
			}
			<-responds
			return nil
		})
		s := &Service{}
		s.Disks = disks
		s.Log = log
		stop := s.WatchStart(t.Context())
		defer stop()

		for _, p := range disks.Paths() {
			var failure error
			for range 3 {
				_, failure = p.FS.List(p.Data())
			}
			hangs := p.Dir == "/hung"
			if errors.Is(failure, disk.ErrAbandoned) != hangs || (p.Err() != nil) != hangs {
				t.Errorf("%s: got %v and the fault %v", p.Dir, failure, p.Err())
			}
		}
	})
}

func TestStartWaitsForAHungIndexDeviceUntilItIsInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := disk.NewMem(disk.Options{})
		responds := make(chan struct{})
		defer close(responds)
		mem.SetHook(func(disk.Op) error {
			<-responds
			return nil
		})
		indexFS := disk.NewAbandonable(mem, func(error) {})
		var logged strings.Builder
		ctx, cancel := context.WithTimeout(t.Context(), 2*startStuckAfter)
		defer cancel()
		stop := WatchIndexAtStart(ctx, indexFS, slog.New(slog.NewTextHandler(&logged, nil)))

		_, err := indexFS.List("/")
		stop()
		if !errors.Is(err, disk.ErrAbandoned) || ctx.Err() == nil {
			t.Errorf("got %v while the start has the error %v, want it abandoned after the interruption", err, ctx.Err())
		}
		if !strings.Contains(logged.String(), "the index device hangs") {
			t.Errorf("got the log %q, want it to name the index device", logged.String())
		}
	})
}
