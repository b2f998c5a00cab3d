package transport

import (
	"context"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sockets"
)

// Options is what an endpoint is made of.
type Options struct {
	Config Config
	Mux    *Mux // nil serves nothing
	// Admit is asked before every request, after the certificate was found good: an error refuses the
	// peer with the error's kind (Denied for a node that was removed). It must not block. nil admits
	// every node of the cluster.
	Admit  func(Peer) error
	Logger *slog.Logger // nil logs nothing
	// Sockets replaces the network of the operating system in a simulation.
	Sockets sockets.Network
	// Plain reports whether this node sends marked bytes outside TLS just now; see Span. It must not block. nil: it never does.
	Plain func() bool
}

// Endpoint is a node's end of the network: it serves a Mux and reaches other endpoints.
type Endpoint struct {
	config   Config
	mux      *Mux
	admit    func(Peer) error
	plain    plainSwitch
	log      *slog.Logger
	self     Peer
	links    Links
	ran      atomic.Bool
	counts   counts
	refusals refusals
	client
	scratchPool
}

// Links is what lies below an endpoint: TLS over TCP, or the memory of package transporttest.
type Links interface {
	// Dial connects and makes sure of who answers.
	Dial(ctx context.Context, to Address) (net.Conn, Peer, error)
	// Welcome makes sure of who has connected; until ctx ends it may do I/O on the connection.
	Welcome(ctx context.Context, nc net.Conn) (net.Conn, Peer, error)
	// Quiet reports whether a connection of Dial stands and nothing lies in it to be read.
	Quiet(nc net.Conn) bool
}

// NewEndpointOver makes an endpoint over some links. It starts nothing.
func NewEndpointOver(self Peer, l Links, o Options) (*Endpoint, error) {
	if err := o.Config.Validate(); err != nil {
		return nil, err
	}
	if o.Mux == nil {
		o.Mux = NewMux()
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return &Endpoint{
		config: o.Config, mux: o.Mux, admit: o.Admit, plain: o.Plain, log: o.Logger, self: self, links: l,
		client: client{pools: map[errand]*pool{}, conns: map[*dialed]struct{}{},
			trunks: map[Address]*trunk{}, opening: map[*trunk]context.CancelFunc{}},
	}, nil
}

// Self is who this endpoint is to its peers.
func (e *Endpoint) Self() Peer { return e.self }

// Run serves the connections of ln until ctx ends. Then the ctx of stream handlers ends at once; calls
// and HTTP requests in flight get the drain timeout; what is left is cut, and with it all connections that
// were dialed. It closes ln. Calls may be made before and while it runs; once it has ended they are
// Unavailable. It can run once.
func (e *Endpoint) Run(ctx context.Context, ln net.Listener) error {
	if e.ran.Swap(true) {
		_ = ln.Close()
		return ais.Errorf(ais.Precondition, "transport: the endpoint was already started")
	}
	calls, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	var sweeping sync.WaitGroup
	swept, stop := context.WithCancel(ctx)
	sweeping.Go(func() { e.sweep(swept) })
	err := e.newServer(ctx, calls).run(ctx, ln, end)
	stop()
	sweeping.Wait()
	e.shut()
	return err
}

// Close cuts the connections of an endpoint that only made calls, and was never run.
func (e *Endpoint) Close() { e.shut() }

var _ Network = (*Endpoint)(nil)
