package clusterstore

import (
	"bytes"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
)

// TestCopies: each home writes what it is the home of, reads it wherever it lies, and leaves alone what was written since.
func TestCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newRig(t, 3)
		g.token = 7
		names := g.fill(100)
		large := pattern(3*chunk + 5)
		g.put("large", large)
		g.put("newer", pattern(9))
		names = append(names, "large", "newer", "gone")
		f := g.fakes[1]
		f.change(func() { f.fails = ais.Errorf(ais.Unavailable, "not now") })
		var objects, moved atomic.Int64
		done := make(chan []ais.CopyOutcome)
		c := &ais.CopyRequest{From: g.bucket(), To: g.bucket(), Before: 5, Names: names}
		go func() {
			done <- g.stores[0].CopyFor(t.Context(), job.Pass{Job: "j", Token: 7}, c, func(o, n int64) { objects.Add(o); moved.Add(n) })
		}()
		<-time.After(2 * time.Second)
		f.change(func() { f.fails = nil })
		sum, copied := int64(0), int64(0)
		for i, o := range <-done {
			name := names[i]
			if want := name != "newer" && name != "gone"; o.Err != nil || o.Copied != want {
				t.Errorf("%s: got %+v", name, o)
			}
			if sum += o.Size; o.Copied {
				copied++
			}
		}
		if got := g.homeOf("large").copied["large"]; !bytes.Equal(got, large) {
			t.Errorf("large: %d bytes were copied, want all %d of it", len(got), len(large))
		}
		if objects.Load() != copied {
			t.Errorf("%d objects moved, %d were copied", objects.Load(), copied)
		}
		if moved.Load() < sum {
			t.Errorf("%d bytes moved, %d were copied", moved.Load(), sum)
		}
	})
}

// TestAnOldTokenDoesNothing: neither here nor at other homes.
func TestAnOldTokenDoesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newRig(t, 3)
		g.token = 7
		names := g.fill(30)
		old := job.Pass{Job: "j", Token: 6}
		for i, o := range g.stores[0].DeleteFor(t.Context(), old, g.deletes(names)) {
			if !ais.IsKind(o.Err, ais.Precondition) {
				t.Errorf("delete %s: got %+v, want it refused", names[i], o)
			}
		}
		c := &ais.CopyRequest{From: g.bucket(), To: g.bucket(), Names: names}
		for i, o := range g.stores[0].CopyFor(t.Context(), old, c, func(int64, int64) {}) {
			if !ais.IsKind(o.Err, ais.Precondition) {
				t.Errorf("copy %s: got %+v, want it refused", names[i], o)
			}
		}
		if n := g.left(); n != 30 {
			t.Errorf("%d are left, want all 30", n)
		}
		for i, o := range g.stores[0].DeleteFor(t.Context(), job.Pass{Job: "j", Token: 7}, g.deletes(names)) {
			if o.Err != nil || !o.Result.Existed {
				t.Errorf("delete %s by the newest token: got %+v", names[i], o)
			}
		}
	})
}
