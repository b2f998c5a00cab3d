package aistore

import (
	"net"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/httpserver"
)

// nodeInMaintenance is the flag by which clients leave a node out.
const nodeInMaintenance = 1 << 2

// mapNode is a node in the map.
type mapNode struct {
	ID      string            `json:"daemon_id"`
	Type    string            `json:"daemon_type"`
	Network map[string]string `json:"public_net"`
	Flags   uint64            `json:"flags"`
	// Digest spreads direct reads over the targets. AIStore places objects differently, so a target may forward them.
	Digest uint64 `json:"id_digest"`
}

func (r *request) sendMap() error {
	r.name("smap")
	if err := r.needUser(); err != nil {
		return err
	}
	primary, err := r.Cluster.Primary(r.context())
	if err != nil {
		return err
	}
	view := r.Cluster.View()
	targets, proxies := map[string]mapNode{}, map[string]mapNode{}
	for _, n := range view.Map().Nodes() {
		if n.IsTarget() {
			targets[n.ID.String()] = r.showNode(&n, "target")
		}
		if n.Roles.Has(ais.RoleProxy) || n.ID == primary {
			proxies[n.ID.String()] = r.showNode(&n, "proxy")
		}
	}
	r.sendJSON(map[string]any{"tmap": targets, "pmap": proxies, "proxy_si": proxies[primary.String()],
		"version": view.Map().Version(), "uuid": view.Cluster().ID.String()})
	return nil
}

func (r *request) showNode(n *cmap.Node, role string) mapNode {
	address := n.Addresses.Public
	if httpserver.Proxied(r.ctx) { // the client may be unable to reach the nodes
		address = string(r.ctx.Request.Header.Host())
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		host = address
	}
	shown := mapNode{ID: n.ID.String(), Type: role, Digest: uint64(n.ID),
		Network: map[string]string{"node_hostname": host, "daemon_port": port, "direct_url": scheme(r.ctx) + "://" + address}}
	if n.State != cmap.Alive {
		shown.Flags = nodeInMaintenance
	}
	return shown
}
