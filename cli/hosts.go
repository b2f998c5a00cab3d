package cli

import (
	"context"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"

	api "github.com/ais/ais/api/client"
)

// hostNames puts the hosts of nodes beside their ids. It knows those of the last status or map that the command has read.
type hostNames struct {
	mu   sync.Mutex
	byID map[string]string
}

// learn takes public addresses by node id. A name has its port if the host has several nodes. Loopback names no machine.
func (h *hostNames) learn(addresses map[string]string) {
	nodesOn := map[string]int{}
	for _, address := range addresses {
		nodesOn[hostOf(address)]++
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.byID = map[string]string{}
	for id, address := range addresses {
		switch host := hostOf(address); {
		case host == "", host == "localhost", net.ParseIP(host).IsLoopback():
		case nodesOn[host] > 1:
			h.byID[id] = printable(address)
		default:
			h.byID[id] = printable(host)
		}
	}
}

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address) // "" if there is none
	return host
}

// of returns "" for a node without a known host.
func (h *hostNames) of(id string) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.byID[id]
}

// nodeInText matches an id, with the rest of "HOST (node ID)", "ID (ADDRESS)", "ID at ADDRESS" or a quoted command.
var nodeInText = regexp.MustCompile(`(?:\(node )?\b[0-9a-f]{16}\b(?: \(\S+:\d+| at \S+:\d+|[^',;:]*'(?:\W|$))?`)

// annotate adds the host to each id in a text, unless it has one or it is part of a command.
func (h *hostNames) annotate(text string) string {
	return nodeInText.ReplaceAllStringFunc(text, func(match string) string {
		if host := h.of(match); host != "" {
			return match + " (" + host + ")"
		}
		return match
	})
}

// addHosts inserts the column HOST after one of node ids. Scripts, which read tables without headers, keep their columns.
func (g *globals) addHosts(t *table, header string) {
	at := slices.Index(t.headers, header)
	if g.noHeaders || !slices.ContainsFunc(t.rows, func(row []string) bool { return g.hosts.of(row[at]) != "" }) {
		return
	}
	t.headers = slices.Insert(t.headers, at+1, "HOST")
	for i, row := range t.rows {
		t.rows[i] = slices.Insert(row, at+1, orDash(g.hosts.of(row[at])))
	}
}

// Cluster returns the status, and learns the hosts from it.
func (r *remote) Cluster(ctx context.Context) (*api.Cluster, error) {
	cluster, err := r.Client.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	addresses := map[string]string{}
	for _, n := range cluster.Nodes {
		addresses[n.ID] = n.Addresses.Public
	}
	r.hosts.learn(addresses)
	return cluster, nil
}

// learnHosts is for commands that do not need the status, which asks every node. If it fails, they print only ids.
func (r *remote) learnHosts(ctx context.Context) {
	m, err := r.Map(ctx, "")
	if err != nil {
		return
	}
	addresses := map[string]string{}
	for _, n := range m.Nodes() {
		addresses[n.ID.String()] = n.Addresses.Public
	}
	r.hosts.learn(addresses)
}

// nodesOnHost returns the nodes that advertise a host name or an IP address, which is how the status names them.
func nodesOnHost(nodes []api.Node, host string) (found []*api.Node) {
	if host == "" {
		return nil
	}
	for i := range nodes {
		if strings.EqualFold(hostOf(nodes[i].Addresses.Public), host) {
			found = append(found, &nodes[i])
		}
	}
	return found
}
