package erasure

import (
	"bytes"
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
)

// stripe has node 1 write a stripe. between runs before the first byte.
func (n *town) stripe(k, m int, data []byte, between func(*StripeWriter)) (*StripeWriter, error) {
	w, err := n.nodes[1].OpenStripe(n.t.Context(), k, m, int64(len(data)))
	if err != nil {
		return nil, err
	}
	n.t.Cleanup(w.Close)
	if between != nil {
		between(w)
	}
	for p := range slices.Chunk(data, ais.ExtentMax+448) {
		if err := w.Write(n.t.Context(), p); err != nil {
			return w, err
		}
	}
	return w, w.Finish(n.t.Context())
}

func (n *town) wantStripe(w *StripeWriter, data []byte) {
	n.t.Helper()
	for _, r := range [][2]int{{0, len(data)}, {65530, 65540}, {70_000, 270_000}, {len(data) - 1, len(data)}} {
		got := make([]byte, r[1]-r[0])
		if err := n.nodes[1].ReadShard(n.t.Context(), w.Volume(), got, int64(shard.HeaderSize+r[0])); err != nil || !bytes.Equal(got, data[r[0]:r[1]]) {
			n.t.Fatalf("range %v differs from what was written: %v", r, err)
		}
	}
}

func (n *town) shardBytes() (sum int64) {
	for _, one := range n.nodes {
		for _, shelf := range *one.shelves.Load() {
			sum += shelf.Folder.Bytes()
		}
	}
	return sum
}

func TestStripeOfAPartKeepsToItsRatio(t *testing.T) {
	data := bodies(1, 1, 8<<20+4*448)[0]
	for _, c := range []struct{ nodes, disks, k, m int }{{3, 1, 2, 1}, {5, 1, 3, 2}, {3, 3, 6, 3}, {1, 14, 10, 4}} {
		synctest.Test(t, func(t *testing.T) {
			n := newTown(t, c.nodes, c.disks)
			w, err := n.stripe(c.k, c.m, data, nil)
			if err != nil || w.Degraded() {
				t.Fatalf("%+v: the set is incomplete: %v", c, err)
			}
			if got, most := n.shardBytes(), int64(len(data)*(c.k+c.m)/c.k*11/10); got > most {
				t.Errorf("%+v: the shards have %d bytes, want at most %d", c, got, most)
			}
			for id := range ais.NodeID(c.nodes) { // some use their parity shards
				got := make([]byte, len(data)-70_000)
				if err := n.nodes[id+1].ReadShardRaw(t.Context(), w.Volume(), got, shard.HeaderSize+70_000); err != nil || !bytes.Equal(got, data[70_000:]) {
					t.Errorf("%+v: node %d reads other bytes: %v", c, id+1, err)
				}
			}
			if n.wantStripe(w, data); c.nodes > 1 {
				n.nodes[2].stop()
				n.wantStripe(w, data)
			}
		})
	}
}

// Ranges begin and end in every shard, on and beside the edges of blocks. Each node has another shard at hand.
func TestEveryNodeReadsRangesOfAStripe(t *testing.T) {
	const block = shard.BlockSize
	data := bodies(1, 1, 14*block)[0]
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 5, 1)
		w, err := n.stripe(3, 2, data, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, from := range []int{0, 1, block, 2*block - 1, 2*block + 500} {
			for _, to := range []int{7 * block, 9*block + 499, 10*block + 500, 12*block - 1, len(data)} {
				for id := ais.NodeID(1); id <= 5; id++ {
					got := make([]byte, len(data))
					err := n.nodes[id].ReadShardRaw(t.Context(), w.Volume(), got[from:to], int64(shard.HeaderSize+from))
					if err != nil || !bytes.Equal(got, slices.Concat(make([]byte, from), data[from:to], make([]byte, len(data)-to))) {
						t.Fatalf("node %v reads other bytes from %d to %d: %v", id, from, to, err)
					}
				}
			}
		}
	})
}

func TestStripeStaysUntilItIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, data := newTown(t, 3, 1), bodies(1, 1, 1<<19)[0]
		w, err := n.stripe(2, 1, data, nil)
		if err != nil {
			t.Fatal(err)
		}
		n.tendAll(1)
		n.wantStripe(w, data)
		w.Close()
		for id := range ais.NodeID(3) {
			_, _ = n.nodes[id+1].tendSets(t.Context(), byName)
		}
		if left := n.shardBytes(); left != 0 {
			t.Errorf("%d bytes of shards are left", left)
		}
	})
}

func TestKeptStripeAsksNoOtherTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, data := newTown(t, 6, 1), bodies(1, 1, 1<<19)[0]
		w, err := n.stripe(2, 1, data, nil)
		if err != nil {
			t.Fatal(err)
		}
		var asked atomic.Int32
		for _, one := range n.nodes {
			one.home.asked = func() { asked.Add(1) }
		}
		n.nodes[2].home.need(w.set, true)
		w.Keep()
		w.Close()
		tendReported := func() {
			for range 2 {
				for id := range ais.NodeID(6) {
					_, _ = n.nodes[id+1].tendSets(t.Context(), byName)
				}
			}
		}
		tendReported()
		if got := asked.Load(); got != 0 {
			t.Errorf("%d targets were asked about the set, want none", got)
		}
		n.wantStripe(w, data)
		n.nodes[2].home.need(w.set, false)
		n.nodes[2].Released(w.Volume())
		tendReported()
		if left := n.shardBytes(); left != 0 {
			t.Errorf("%d bytes of shards are left after the store has released the set", left)
		}
	})
}

// finishing replaces the Finish of a sink.
type finishing struct {
	sink
	finish func(context.Context) error
}

func (f finishing) Finish(ctx context.Context) error { return f.finish(ctx) }

func TestStripeReportsAMissingShard(t *testing.T) {
	for name, fault := range map[string]func(*town, *StripeWriter){
		"a holder dies": func(n *town, _ *StripeWriter) { n.nodes[2].stop() },
		"a holder hangs": func(_ *town, w *StripeWriter) {
			w.sinks[0] = finishing{w.sinks[0], func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }}
		},
		"a holder is about to free it": func(n *town, w *StripeWriter) { n.nodes[2].mark([]ais.SetID{w.set}, true) },
	} {
		synctest.Test(t, func(t *testing.T) {
			n, data := newTown(t, 3, 1), bodies(1, 1, 1<<19)[0]
			w, err := n.stripe(2, 1, data, func(w *StripeWriter) { fault(n, w) })
			if err != nil || !w.Degraded() {
				t.Fatalf("%s: got %v, want a degraded set", name, err)
			}
			n.wantStripe(w, data)
		})
	}
}

func TestUnsafeStripeIsRefused(t *testing.T) {
	for _, c := range []struct{ nodes, disks, stopped int }{{2, 3, 0}, {1, 2, 0}, {3, 1, 2}} {
		synctest.Test(t, func(t *testing.T) {
			n := newTown(t, c.nodes, c.disks)
			_, err := n.stripe(2, 1, make([]byte, 1<<19), func(*StripeWriter) {
				for id := range ais.NodeID(c.stopped) {
					n.nodes[id+2].stop()
				}
			})
			if err == nil {
				t.Errorf("%+v: a set of 2+1 was written", c)
			}
		})
	}
}

func TestStripeLeavesTheReserve(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 3, 1)
		(*n.nodes[2].shelves.Load())[0].Folder.Space().SetReserve(func(total int64) int64 { return total })
		if _, err := n.stripe(2, 1, make([]byte, 1<<19), nil); !ais.IsKind(err, ais.Exhausted) {
			t.Errorf("got %v, want Exhausted", err)
		}
	})
}
