package pacing

import (
	"context"
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
)

const (
	ms  = time.Millisecond
	mib = 1 << 20
)

// withBudget runs a test in virtual time, on a node with half a core for moves.
func withBudget(t *testing.T, bandwidth int64, test func(*testing.T, *Budget)) {
	synctest.Test(t, func(t *testing.T) {
		b := New(func() Limits { return Limits{Bandwidth: bandwidth, Multiplier: 1} })
		b.cores = unitsPerMachine / 2
		test(t, b)
	})
}

// write reports some usual writes, and another one.
func write(b *Budget, usual, last time.Duration) {
	for range 8 {
		b.Wrote(usual)
	}
	b.Wrote(last)
}

// perSecond returns how often some workers together can do something.
func perSecond(workers int, do func()) float64 {
	const span = 20 * time.Second
	var done atomic.Int64
	var all sync.WaitGroup
	began := time.Now()
	for range workers {
		all.Go(func() {
			for do(); time.Since(began) < span; do() {
				done.Add(1)
			}
		})
	}
	all.Wait()
	return float64(done.Load()) / span.Seconds()
}

func near(got, want float64) bool { return math.Abs(got-want) <= want/20 }

func TestStepsShareTheCoresWhileClientsWait(t *testing.T) {
	for name, c := range map[string]struct {
		class       disktime.Class
		workers     int
		step, write time.Duration
		want        float64 // steps a second
	}{
		"clients that do not wait":  {disktime.Move, 4, 10 * ms, ms, 400},
		"clients that wait":         {disktime.Move, 1, 10 * ms, 50 * ms, 50},
		"several copies":            {disktime.Move, 4, 10 * ms, 50 * ms, 50},
		"clients that hang":         {disktime.Move, 4, 10 * ms, time.Hour, 50},
		"lost redundancy":           {disktime.Rescue, 4, 10 * ms, time.Hour, 100},
		"steps that wait for disks": {disktime.Move, 2, 100 * ms, time.Hour, 20},
		"work for a client":         {disktime.Client, 4, 10 * ms, time.Hour, 400},
	} {
		withBudget(t, 0, func(t *testing.T, b *Budget) {
			got := perSecond(c.workers, func() {
				step := Step{Began: time.Now(), Bytes: 4 * mib, Items: 40}
				b.Served()
				<-time.After(c.step)
				write(b, ms, c.write)
				b.Rest(disktime.With(t.Context(), c.class), step)
			})
			if !near(got, c.want) {
				t.Errorf("%s: got %.0f steps a second, want %.0f", name, got, c.want)
			}
		})
	}
}

func TestPassesYieldWhileReadersWaitForACore(t *testing.T) {
	for name, c := range map[string]struct{ every, late, want time.Duration }{
		"idle cores":  {10 * ms, timerError, 0},
		"busy cores":  {10 * ms, 3 * ms, 4*visitPause + yieldFor},
		"few readers": {100 * ms, 3 * ms, 0},
	} {
		withBudget(t, 0, func(t *testing.T, b *Budget) {
			perSecond(1, func() {
				b.Served()
				b.clients.probe.Reset(probeAfter + c.late)
				<-time.After(c.every)
			})
			for _, want := range []time.Duration{c.want, 0} { // the readers leave in between
				began := time.Now()
				for range 4 {
					<-time.After(visitFor)
					for range 3 * BatchSlots { // cheap ones, which share a pause
						b.Visit(t.Context())
					}
				}
				b.Yield(t.Context())
				if got := time.Since(began) - 4*visitFor; got != want {
					t.Errorf("%s: a pass paused for %v, want %v", name, got, want)
				}
				<-time.After(memory)
			}
		})
	}
}

func TestSyncsFollowTheCostOfAWrite(t *testing.T) {
	for usual, want := range map[time.Duration]int64{ms / 10: mib, 3 * ms: 3 * mib, 24 * ms: 24 * mib} {
		withBudget(t, 0, func(t *testing.T, b *Budget) {
			write(b, usual, 2*usual)
			if b.SyncDue(math.MaxInt64) {
				t.Errorf("writes of %v: a sync is due although none has waited", usual)
			}
			write(b, usual, time.Second)
			if b.SyncDue(want-1) || !b.SyncDue(want) {
				t.Errorf("writes of %v: want a sync from %d bytes on", usual, want)
			}
		})
	}
}

func TestAllTransfersShareTheBandwidth(t *testing.T) {
	withBudget(t, 100*mib, func(t *testing.T, b *Budget) {
		classes := []disktime.Class{disktime.Rescue, disktime.Repair, disktime.Move, disktime.Move}
		flow.All(flow.Unlimited, classes, func(_ int, class disktime.Class) {
			got := perSecond(1, func() {
				b.Spend(mib)
				if err := b.Wait(disktime.With(t.Context(), class)); err != nil {
					t.Error(err)
				}
			})
			if !near(got, 25) {
				t.Errorf("class %d: got %.0f MiB a second, want 25", class, got)
			}
		})
	})
}

func TestOnlyRepairsWaitForBandwidth(t *testing.T) {
	withBudget(t, 1, func(t *testing.T, b *Budget) {
		b.Spend(1 << 50)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := b.Wait(ctx); err != nil {
			t.Errorf("a client: got %v, want no wait", err)
		}
		if err := b.Wait(disktime.With(ctx, disktime.Move)); !ais.IsKind(err, ais.Canceled) {
			t.Errorf("a move: got %v, want a wait until it is canceled", err)
		}
	})
}

func TestOnlyReadsOfSmallRecordsShrinkWhileClientsWait(t *testing.T) {
	for itemBytes, want := range map[int]int{100: mib, 32 << 10: 2 * mib, 100 << 10: 4 * mib} {
		withBudget(t, 0, func(t *testing.T, b *Budget) {
			before := b.ReadBytes(4*mib, itemBytes)
			write(b, ms, time.Second)
			if got := b.ReadBytes(4*mib, itemBytes); before != 4*mib || got != want {
				t.Errorf("records of %d bytes: got reads of %d and then %d bytes, want %d and %d", itemBytes, before, got, 4*mib, want)
			}
		})
	}
}
