package linkprobe

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/links"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/rpc"
)

// lateMax is how late a period may begin on a node that is not overloaded.
const lateMax = 100 * time.Millisecond

// Config is what a Prober needs of its node.
type Config struct {
	Self    ais.NodeID
	Network *nodenet.Network
	Report  func([]links.Link) // sends the row to the primary; it must not block
	Grantor func() ais.NodeID  // the primary, if one is known and this node has a lease; else 0
	Log     *slog.Logger
}

// Prober probes the peers of a node, and answers their probes. It is safe for concurrent use.
type Prober struct {
	config  Config
	padding []byte
	doubts  chan ais.NodeID // full: dropped, since a doubt is repeated
	callers chan ais.NodeID // full: dropped, and the next period probes them
	found   atomic.Value    // []links.Link
}

// New returns a prober. It starts nothing.
func New(c Config) *Prober {
	return &Prober{config: c, padding: make([]byte, links.ProbeBytes),
		doubts: make(chan ais.NodeID, links.RowMax), callers: make(chan ais.NodeID, links.RowMax)}
}

// Route returns what other nodes call.
func (p *Prober) Route() rpc.Route {
	return probeMethod.Handle(func(_ context.Context, from ais.NodeID, _ rpc.None) (rpc.None, error) {
		offer(p.callers, from)
		return rpc.None{}, nil
	})
}

// Doubt has a peer probed out of turn. It does not block.
func (p *Prober) Doubt(id ais.NodeID) { offer(p.doubts, id) }

func offer(queue chan<- ais.NodeID, id ais.NodeID) {
	select {
	case queue <- id:
	default:
	}
}

// Links returns this node's links that are broken or slow. The caller must not change them.
func (p *Prober) Links() []links.Link {
	found, _ := p.found.Load().([]links.Link)
	return found
}

// Run probes until ctx ends.
func (p *Prober) Run(ctx context.Context) error {
	var probes sync.WaitGroup
	defer probes.Wait()
	results := make(chan result)
	start := func(ids ...ais.NodeID) {
		for _, id := range ids {
			probes.Go(func() {
				select {
				case results <- p.probe(ctx, id):
				case <-ctx.Done():
				}
			})
		}
	}
	ticker := time.NewTicker(links.Period)
	defer ticker.Stop()
	row := links.NewRow(p.config.Self)
	start(row.Tick(p.config.Network.Map())...)
	for {
		select {
		case due := <-ticker.C:
			if time.Since(due) > lateMax {
				row.Overloaded()
			}
			row.LeasedBy(p.config.Network.Map(), p.config.Grantor())
			start(row.Tick(p.config.Network.Map())...)
			p.publish(row.Links())
		case id := <-p.doubts:
			row.Doubt(p.config.Network.Map(), id)
		case id := <-p.callers:
			if row.ProbedBy(p.config.Network.Map(), id) {
				start(id)
			}
		case r := <-results:
			p.note(row, r)
		case <-ctx.Done():
			return nil
		}
	}
}

func (p *Prober) note(row *links.Row, r result) {
	if r.fault != 0 {
		row.Failed(r.peer, r.fault)
		return
	}
	row.Answered(r.peer, r.timing)
	if links.BrokenTo(p.Links(), r.peer) {
		p.config.Log.Info("link to peer works again", "node", r.peer)
		p.publish(row.Links())
	}
}

// publish reports a row, unless it is empty as before.
func (p *Prober) publish(found []links.Link) {
	before := p.Links()
	if len(before)+len(found) == 0 {
		return
	}
	for _, l := range found {
		if l.Broken() && !links.BrokenTo(before, l.To) {
			address, _ := p.config.Network.Find(l.To)
			p.config.Log.Warn("link to peer is broken", "node", l.To, "address", address, "state", l.State.String())
		}
	}
	p.found.Store(found)
	p.config.Report(found)
}
