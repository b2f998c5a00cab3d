package remote

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sockets"
)

const checkMax = 15 * time.Second

// Pool defines remotes and keeps one client for each. It is safe for concurrent use.
type Pool struct {
	// ReadOnly reports whether the clients must refuse all requests but GET and HEAD. It may be nil. Set it before the first use.
	ReadOnly func() bool

	network     sockets.Network
	view        func() *control.View
	key         func(context.Context) (*seal.Key, error)
	flightBytes int64

	mu      sync.Mutex
	clients map[string]*Client
}

// NewPool returns a pool. key returns the cluster's sealing key. memoryBytes is the node's budget, which sizes the transfers.
func NewPool(network sockets.Network, view func() *control.View, key func(context.Context) (*seal.Key, error), memoryBytes int64) *Pool {
	return &Pool{network: network, view: view, key: key, flightBytes: min(max(memoryBytes/8, flightMin), flightMax), clients: map[string]*Client{}}
}

// Client returns the client of a remote as it is defined now. The call is cheap; repeat it for each batch of work, so
// that new keys take effect.
func (p *Pool) Client(ctx context.Context, name string) (*Client, error) {
	r, err := p.view().Remote(name)
	if err != nil {
		return nil, err
	}
	key, err := p.key(ctx)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := p.clients[name]; c != nil && c.revision == r.Revision {
		return c, nil
	}
	plain, err := key.Open(purpose(r), r.Sealed)
	if err != nil {
		return nil, ais.NounErrorf(ais.Denied, control.NounRemote, "open the keys of remote %q: %w", name, err)
	}
	c, err := NewClient(p.network, r, parseKeys(plain), tries)
	if err != nil {
		return nil, err
	}
	c.readOnly = p.ReadOnly
	c.flights = newFlights(p.flightBytes)
	if previous := p.clients[name]; previous != nil { // its connections close when they become idle
		c.flights = previous.flights // its transfers go on
	}
	p.clients[name] = c
	return c, nil
}

// Survey is Bucket.Survey for a location.
func (p *Pool) Survey(ctx context.Context, at Location) (Survey, error) {
	c, err := p.Client(ctx, at.Remote)
	if err != nil {
		return Survey{}, err
	}
	return c.Bucket(at.Bucket).Survey(ctx, at.Prefix)
}

// Run closes the pool when ctx ends.
func (p *Pool) Run(ctx context.Context) error {
	<-ctx.Done()
	p.Close()
	return nil
}

// Close closes the idle connections.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.clients {
		c.Close()
	}
}
