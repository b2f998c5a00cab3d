package node

import (
	"context"
	"path/filepath"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/transport"
)

// routeProbe is the call by which a primary finds out whether a node works: a target writes a small file
// to a disk before it answers.
const routeProbe = "/node/probe"

// probeBase is that file.
const probeBase = "probe"

// probe asks a node on behalf of the primary.
func (n *node) probe(ctx context.Context, id ais.NodeID) error {
	if id == n.record.Node {
		_, err := n.serveProbe(ctx, transport.Peer{}, nil)
		return err
	}
	host, ok := n.book.Find(id)
	if !ok {
		return ais.Errorf(ais.NotFound, "there is no node %s", id)
	}
	_, err := n.network.Call(ctx, transport.Address{Node: id, Host: host}, routeProbe, nil)
	return err
}

// probes are the writes by which it is found out that the disks answer. One hangs with its disk: it is not begun again, and
// nobody waits for it if another disk answers.
type probes struct {
	mu    sync.Mutex
	under map[*mountpath.Path]bool
	ended chan struct{} // closed when any has ended, and replaced
}

// begin writes to all mountpaths that serve, but where that is under way, and gives a channel that is closed once one has
// taken it; nil if none serves.
func (b *probes) begin(paths []*mountpath.Path) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.under == nil {
		b.under, b.ended = map[*mountpath.Path]bool{}, make(chan struct{})
	}
	serving := false
	for _, p := range paths {
		if p.Err() != nil {
			continue
		}
		if serving = true; b.under[p] {
			continue
		}
		b.under[p] = true
		go func() {
			_ = p.FS.WriteFileSync(filepath.Join(p.Data(), probeBase), []byte("probe\n")) // an error is an answer, too
			b.mu.Lock()
			defer b.mu.Unlock()
			delete(b.under, p)
			close(b.ended)
			b.ended = make(chan struct{})
		}()
	}
	if !serving {
		return nil
	}
	return b.ended
}

// serveProbe answers once one mountpath has answered to a write. A full disk, or one that is out of service, is
// an answer, too: the node lives.
func (n *node) serveProbe(ctx context.Context, _ transport.Peer, _ []byte) ([]byte, error) {
	if n.opened.Load() == nil {
		return nil, nil
	}
	ended := n.probes.begin(n.disks.Paths())
	if ended == nil {
		return nil, nil
	}
	select {
	case <-ended:
		return nil, nil
	case <-ctx.Done():
		return nil, ais.Errorf(ais.Unavailable, "no disk of node %s responds: %w", n.record.Node, context.Cause(ctx))
	}
}
