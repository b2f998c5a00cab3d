package volume

import (
	"bytes"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// largeBench runs a store with the default volumes and buffers.
func largeBench(t *testing.T, fs disk.FS) *bench {
	b := newBench(t, fs)
	b.config.VolumeSize = DefaultConfig().VolumeSize
	b.config.StageBuffers = DefaultConfig().StageBuffers
	b.config.VacuumAsked = true
	b.startWith(func(o *Options) { o.Memory = NewMemory(16<<20, 1<<42) })
	t.Cleanup(b.end)
	return b
}

// stageInTurns stages bodies one extent at a time each, and sends them to a replica.
func (b *bench) stageInTurns(replica *Store, bodies, extents int) (all []*Staged) {
	ctx := b.t.Context()
	for i := range bodies {
		g := b.s.StageTee(testBucket, fmt.Sprint(i), func(w ais.WriteID, _ uint32, record []byte) error {
			b.must(replica.AdoptExtent(ctx, w, record, false))
			return replica.AdoptExtent(ctx, w, record, false) // a resend
		})
		b.t.Cleanup(g.Abort)
		all = append(all, g)
	}
	data := make([]byte, ais.ExtentMax)
	for range extents {
		for _, g := range all {
			_, err := g.extent(ctx, bytes.NewReader(data))
			b.must(err)
		}
	}
	return all
}

// seeksOf counts the extents of a write that do not follow their predecessor.
func (b *bench) seeksOf(g *Staged) (seeks int) {
	var last place
	for sequence := range g.sequence {
		x, ok, err := b.s.extentAt(b.s.db, g.write, sequence)
		if !ok {
			b.t.Fatalf("extent %d is missing: %v", sequence, err)
		}
		if x.Place.Volume != last.Volume || x.Place.Off != last.Off+last.Size {
			seeks++
		}
		last = x.Place
	}
	return seeks
}

func TestConcurrentUploadsStayInRuns(t *testing.T) {
	home := largeBench(t, disk.NewMem(disk.Options{}))
	replica := largeBench(t, disk.NewMem(disk.Options{}))
	all := home.stageInTurns(replica.s, 3, 2*runExtents+2)
	for _, g := range all {
		home.must(g.Sync())
		home.must(replica.s.SyncWrite(t.Context(), g.write))
		if here, there := home.seeksOf(g), replica.seeksOf(g); here != 3 || there != 3 {
			t.Errorf("the body is in %d places, and in %d on the replica, want 3", here, there)
		}
	}
	x, _, err := home.s.extentAt(home.s.db, all[0].write, 0)
	home.must(err)
	if row, _ := home.s.file(x.Place.Volume).known(); row.Count != 42 {
		t.Errorf("one volume has %d extents, want all 42", row.Count)
	}
	home.must(home.s.SealOpen(t.Context(), false))
	order := &vacuumOrder{ctx: t.Context(), volume: x.Place.Volume, done: make(chan error, 1)}
	home.s.orders <- order
	home.must(<-order.done)
	for _, g := range all {
		if got := home.seeksOf(g); got > 3 {
			t.Errorf("after a vacuum the body is in %d places, want at most 3", got)
		}
	}
}

func TestHeldExtentsAreBoundedAndFreed(t *testing.T) {
	home := largeBench(t, disk.NewMem(disk.Options{}))
	replica := largeBench(t, disk.NewMem(disk.Options{}))
	all := home.stageInTurns(replica.s, 40, 1)
	if got := len(replica.s.buffers.permits); got != 36 {
		t.Errorf("stalled uploads hold %d of 64 buffers, want 36", got)
	}
	for _, g := range all {
		g.Abort()
		replica.s.DropWrite(g.write)
	}
	for _, s := range []*Store{home.s, replica.s} {
		if got := len(s.buffers.permits) + len(s.buffers.receiving); got != 0 {
			t.Errorf("%d buffers and tokens are still taken", got)
		}
	}
}

func TestWaitingUploadsShareAWrite(t *testing.T) {
	const uploads, size = 5, 300_000
	mem := disk.NewMem(disk.Options{})
	b := largeBench(t, mem)
	var writes atomic.Int64
	mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpWrite && op.Len >= size {
			writes.Add(1)
		}
		return nil
	})
	lane := &b.s.large
	lane.turn <- struct{}{}
	var clients sync.WaitGroup
	for i := range uploads {
		clients.Go(func() { b.put(fmt.Sprint(i), noise(uint64(i), size)) })
	}
	settled(t, "all uploads wait", func() bool {
		lane.queue.Lock()
		defer lane.queue.Unlock()
		return len(lane.queue.runs) == uploads
	})
	<-lane.turn
	clients.Wait()
	if got := writes.Load(); got != 1 {
		t.Errorf("%d writes, want 1", got)
	}
	for i := range uploads {
		b.want(fmt.Sprint(i), noise(uint64(i), size))
	}
}
