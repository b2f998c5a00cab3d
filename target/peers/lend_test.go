package peers_test

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
	"github.com/ais/ais/target/peers"
	"github.com/ais/ais/target/replica"
)

// lender overwrites each buffer as early as it may.
type lender struct{ out atomic.Int32 }

func (l *lender) send(ctx context.Context, c *peers.Courier, x *replica.Extent) error {
	l.out.Add(1)
	x.Lent = bufpool.Share(x.Record, func(b []byte) {
		clear(b)
		l.out.Add(-1)
	})
	defer x.Lent.Release()
	defer clear(x.Record[:replica.LentFrom])
	return c.Extent(ctx, 2, x)
}

func TestLentExtentIsHeldUntilItIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &town{memory: transporttest.NewMemory()}
		endpoint, _ := n.endpoint(t, 1, transport.NewMux())
		sender, err := peers.New(peers.Default(), endpoint, func(id ais.NodeID) (string, bool) { return host(id), true }, nil)
		if err != nil {
			t.Fatal(err)
		}
		peer := newShelf()
		n.receive(t, 2, peer, nil)
		var l lender
		sizes := []int{ais.ExtentMax, 1 << 20, 200 << 10, 5000}
		for i, size := range sizes {
			if err := l.send(t.Context(), sender, extent(1, i+1, size)); err != nil {
				t.Fatal(err)
			}
		}
		if got := l.out.Load(); got != 2 {
			t.Errorf("the courier holds %d buffers, want those of the 2 large extents", got)
		}
		running(t, sender.Run)
		if err := sender.Extent(t.Context(), 2, last(extent(1, 0, 0))); err != nil {
			t.Fatal(err)
		}
		for i, size := range sizes {
			if !bytes.Equal(peer.of(ais.WriteID{15: 1})[i].Record, record(i+1, size)) {
				t.Errorf("the extent of %d bytes arrived changed", size)
			}
		}
		if got := l.out.Load(); got != 0 {
			t.Errorf("the courier holds %d buffers after it has sent them", got)
		}
	})
}

// One extent is on a stalled stream, some are queued behind it, and the others wait for room until they are canceled.
func TestLentExtentsComeBackAfterAFault(t *testing.T) {
	for name, end := range map[string]func(*town){
		"the stream breaks": func(n *town) { n.memory.SetFault(host(1), host(2), transporttest.Fault{Cut: true}) },
		"nothing answers":   func(*town) { <-time.After(2 * peers.Default().Answer) },
		"the courier stops": func(n *town) { n.stop() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newTown(t, func(c *peers.Config) { c.PendingBytes = 40 << 20 })
				n.receive(t, 2, agree(), nil)
				if err := n.sender.Extent(t.Context(), 2, last(extent(1, 0, 0))); err != nil {
					t.Fatal(err)
				}
				n.memory.SetFault(host(1), host(2), transporttest.Fault{Drop: true})
				ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
				defer cancel()
				var l lender
				for i := range 22 {
					_ = l.send(ctx, n.sender, extent(1, i, ais.ExtentMax))
				}
				if synctest.Wait(); l.out.Load() == 0 {
					t.Fatal("the courier holds no buffer")
				}
				end(n)
				if synctest.Wait(); l.out.Load() != 0 {
					t.Errorf("the courier still holds %d buffers", l.out.Load())
				}
			})
		})
	}
}

type borrower struct{ *clerk }

func (borrower) BorrowsExtents() {}

func TestBorrowerMayHoldAnAlignedExtent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, nil)
		var held []*replica.Extent
		n.receive(t, 2, borrower{&clerk{extent: func(_ context.Context, _ ais.NodeID, x *replica.Extent) error {
			x.Given.Hold()
			held = append(held, x)
			return nil
		}}}, nil)
		const size = 1<<20 + 240
		for i := range 4 {
			if err := n.sender.Extent(t.Context(), 2, last(extent(1, i, size))); err != nil {
				t.Fatal(err)
			}
		}
		for i, x := range held {
			b := x.Given.Bytes()
			if !disk.AddressAligned(b) || len(b) < 1<<20+disk.Alignment || !bytes.HasPrefix(b, record(i, size)) {
				t.Errorf("extent %d is not at the start of an aligned buffer with room for padding", i)
			}
			x.Given.Release()
		}
	})
}
