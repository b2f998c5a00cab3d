package routing

import (
	"context"
	"errors"
	"net"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/proxy"
	"github.com/ais/ais/proxy/clusterstore"
	"github.com/ais/ais/target/replica"
)

// Peers sends client requests and listings to targets, and reports those that cannot be reached. Writes report the
// replicas that they need themselves; under a load of reads and listings nothing else would.
type Peers struct {
	Self    ais.NodeID
	Network *nodenet.Network
	Local   clusterstore.Lists // this node's target
	Remote  clusterstore.Lists // the other targets
	Report  func(ais.NodeID)   // sends a failure report to the primary, which verifies it
}

// Forward implements proxy.Do.
func (p *Peers) Forward(ctx context.Context, to proxy.Home, req *fasthttp.Request, resp *fasthttp.Response) error {
	address, err := p.Network.Address(to.Node)
	if err != nil {
		return err
	}
	return p.reported(to.Node, p.Network.Do(ctx, address, req, resp))
}

// ForwardShort implements proxy.Config.DoShort.
func (p *Peers) ForwardShort(ctx context.Context, to proxy.Home, req *fasthttp.Request, resp *fasthttp.Response) error {
	address, err := p.Network.Address(to.Node)
	if err != nil {
		return err
	}
	return p.reported(to.Node, p.Network.DoShort(ctx, address, req, resp))
}

// List implements clusterstore.Lists.
func (p *Peers) List(ctx context.Context, to ais.NodeID, q *replica.ListHomed) (*ais.ListPage, error) {
	if to == p.Self {
		return p.Local.List(ctx, to, q)
	}
	page, err := p.Remote.List(ctx, to, q)
	return page, p.reported(to, err)
}

// ListUploads implements clusterstore.Lists.
func (p *Peers) ListUploads(ctx context.Context, to ais.NodeID, q *replica.ListHomed) (*ais.UploadPage, error) {
	if to == p.Self {
		return p.Local.ListUploads(ctx, to, q)
	}
	page, err := p.Remote.ListUploads(ctx, to, q)
	return page, p.reported(to, err)
}

// reported returns err, after reporting the node if err is a failure to connect.
func (p *Peers) reported(id ais.NodeID, err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		p.Report(id)
	}
	return err
}
