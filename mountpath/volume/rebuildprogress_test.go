package volume

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestRebuildsTakeTurnsInASmallBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := NewMemory(64<<20, 64<<20)
		defer func() { _ = m.Close() }()
		release := make(chan struct{})
		impatient, giveUp := context.WithCancel(t.Context())
		defer giveUp()
		var progress [3]Progress
		var errs [3]error
		var opens sync.WaitGroup
		for i, ctx := range []context.Context{t.Context(), t.Context(), impatient} {
			mem := disk.NewMem(disk.Options{})
			b := newBench(t, mem)
			b.start()
			b.put("key", []byte("value"))
			b.end()
			mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpCreate && strings.Contains(op.Name, rebuildName) {
					<-release
				}
				return nil
			})
			b.epoch++
			o := b.options()
			o.Rebuild = true
			o.Memory = m
			o.Progress = &progress[i]
			opens.Go(func() {
				var s *Store
				if s, errs[i] = Open(ctx, o); errs[i] == nil {
					errs[i] = s.Close()
				}
			})
			synctest.Wait()
			if p := &progress[i]; !p.Rebuilds() || p.Queued() != (i > 0) {
				t.Errorf("store %d: rebuilds is %t and queued %t, want only the first to run", i, p.Rebuilds(), p.Queued())
			}
		}
		giveUp()
		synctest.Wait()
		close(release)
		opens.Wait()
		if errs[0] != nil || errs[1] != nil || !ais.IsKind(errs[2], ais.Canceled) {
			t.Errorf("got %v, want two stores and one canceled wait", errs)
		}
		if got := progress[1].Percent(); got < 75 || got > 99 {
			t.Errorf("a finished rebuild is at %d %%, want its last pass", got)
		}
	})
}
