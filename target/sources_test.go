package target

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/compress"
	"github.com/ais/ais/target/internal/backfill"
	"github.com/ais/ais/target/replica"
)

func TestBackfillLeavesASilentSource(t *testing.T) {
	const timeout = 20 * time.Second
	runScript(t, 2, 2, func(s *script) {
		s.locked(func() { s.filling.SourceTimeout = timeout })
		from1, from2 := s.links.hold(scanMessages, 3, 1), s.links.hold(scanMessages, 3, 2)
		s.addNode()
		s.await("node 3 asks a source", time.Minute, func() bool { return from1.latest() != nil || from2.latest() != nil })
		other := from1
		if from1.latest() != nil {
			other = from2
		}
		other.lift()
		s.sleep(timeout / 2)
		if s.nodes[3].target.WholeUnder() == s.Newest().Version() {
			s.t.Fatal("the backfill did not wait for its first source")
		}
		s.awaitBackfill(3)
		s.wantValue("old", 3)
	})
}

func TestBackfillWaitsOnceForAllSlotsOfASilentSource(t *testing.T) {
	const timeout = 20 * time.Second
	synctest.Test(t, func(t *testing.T) {
		w := newTown(t, 1, nil, 1)
		defer w.end()
		for slot := range ais.Slot(200) {
			w.few = append(w.few, slot)
		}
		w.join()
		w.settled()

		w.mu.Lock()
		w.filling.SourceTimeout = timeout
		w.mu.Unlock()
		words, scans := w.links.drop(wordsMessages, 2, 1), w.links.hold(scanMessages, 2, 1)
		w.join()
		w.await("the new node scans", time.Minute, func() bool { return scans.latest() != nil })
		words.lift() // the next pass needs no scan, because the slots are empty
		w.settled()
		if got := w.links.scans.Load(); got > backfill.Workers {
			t.Errorf("the silent source got %d scans, want at most %d", got, backfill.Workers)
		}
	})
}

// transfers counts the calls that carry payload.
type transfers struct {
	Peers
	plain, compressed atomic.Int64
}

func (p *transfers) count(ctx context.Context) {
	if compress.Requested(ctx) {
		p.compressed.Add(1)
	} else {
		p.plain.Add(1)
	}
}

func (p *transfers) Scan(ctx context.Context, to ais.NodeID, q *replica.Scan) (*replica.Scanned, error) {
	p.count(ctx)
	q.Bytes = 0 // so that the records need a Fetch
	return p.Peers.Scan(ctx, to, q)
}

func (p *transfers) Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	p.count(ctx)
	return p.Peers.Fetch(ctx, to, q)
}

func (p *transfers) FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	p.count(ctx)
	return p.Peers.FetchExtent(ctx, to, q)
}

func TestBackfillFollowsTheCompressionSetting(t *testing.T) {
	for _, on := range []bool{false, true} {
		runScript(t, 1, 1, func(s *script) {
			if _, err := s.nodes[1].target.Put(s.ctx, putRequest(s.b, s.sibling, content("large", 300<<10))); err != nil {
				s.t.Fatal(err)
			}
			s.sleep(2 * stableEvery)
			s.links.singleScans.Store(true)
			var p transfers
			s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) { p.Peers, o.Peers = o.Peers, &p }
			s.locked(func() { s.filling.Compress = on })
			s.addNode()
			s.settleMap()
			wanted, unwanted := p.plain.Load(), p.compressed.Load()
			if on {
				wanted, unwanted = unwanted, wanted
			}
			if wanted < 3 || unwanted > 0 {
				s.t.Errorf("compression %v: %d calls follow it and %d do not, want at least 3 and 0", on, wanted, unwanted)
			}
			s.wantValue("old", 2)
		})
	}
}
