package erasure

import (
	"context"
	"math/bits"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
)

func TestLossIsFoundDuringALongMove(t *testing.T) {
	for name, c := range map[string]struct {
		tell   func(*Sets, ais.SetID)
		within time.Duration
	}{
		"change of the disks": {func(s *Sets, _ ais.SetID) { s.Changed() }, 20 * time.Second},
		"failed read":         {func(s *Sets, set ais.SetID) { s.hurtSet(set.Volume(0)) }, 80 * time.Second},
		"no news":             {func(*Sets, ais.SetID) {}, 80 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newTown(t, 1, 3)
			one := n.nodes[1]
			var last ais.SetID
			for range 30 {
				last = n.encode(1, 2, 1, bodies(1, 2, shard.Align))
				<-time.After(time.Second)
			}
			one.budget = ownBudget(func() int64 { return shard.Align / 8 }) // the move takes four minutes
			one.disks = append(one.disks, disk.NewMem(disk.Options{}))
			one.arrange(t, 0)
			ctx, cancel := context.WithCancel(t.Context())
			var running sync.WaitGroup
			defer running.Wait()
			defer cancel()
			running.Go(func() { _ = one.Run(ctx) })
			<-time.After(10 * time.Second)

			lost, _ := (*one.shelves.Load())[1].Folder.Of(last)
			n.lose(last.Volume(bits.TrailingZeros32(lost)))
			c.tell(one.Sets, last)
			<-time.After(c.within)
			if sets, _ := one.Lacking(); sets != 1 || one.Empty(1) {
				t.Errorf("%s: %d sets wait for a rebuild, want 1 during the move (ended: %t)", name, sets, one.Empty(1))
			}
			for range 300 {
				c.tell(one.Sets, last)
				<-time.After(time.Second)
			}
			if !one.Empty(1) {
				t.Errorf("%s: constant news has stopped the move", name)
			}
		})
	}
}

func TestARebuiltSetThatLosesMoreGoesFirstAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 1, 6)
		one := n.nodes[1]
		var sets []ais.SetID
		for range 20 {
			set := n.encode(1, 4, 2, bodies(1, 4, shard.Align))
			n.lose(set.Volume(0))
			sets = append(sets, set)
			<-time.After(time.Second)
		}
		one.budget = ownBudget(func() int64 { return shard.Align / 8 })
		_ = one.Tend(t.Context()) // Lacking shows the result
		var running sync.WaitGroup
		defer running.Wait()
		running.Go(func() { _ = one.Rebuild(t.Context(), nil) })
		<-time.After(20 * time.Second)

		n.lose(sets[0].Volume(1))
		n.lose(sets[0].Volume(2))
		_ = one.Tend(t.Context())
		<-time.After(time.Minute)
		if left, spare := one.Lacking(); left == 0 || spare != 1 {
			t.Errorf("%d sets wait, and one may lose %d more shards; want only sets that may lose 1", left, spare)
		}
	})
}
