package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// findNode finds the node that a person means: its id, the beginning of it where no other node's id
// begins so, its host, or one of its addresses.
func findNode(nodes []api.Node, name string) (*api.Node, error) {
	found := nodesOnHost(nodes, name) // a host such as db1 that also begins another node's id is ambiguous
	var atAddress *api.Node
	for i := range nodes {
		n := &nodes[i]
		switch name {
		case n.ID:
			return n, nil
		case n.Addresses.Public, n.Addresses.Cluster, n.Addresses.Gossip:
			if atAddress == nil || n.State != "down" && n.State != "out" { // a replaced node keeps its addresses
				atAddress = n
			}
		}
		if name != "" && strings.HasPrefix(n.ID, strings.ToLower(name)) && !slices.Contains(found, n) {
			found = append(found, n)
		}
	}
	if atAddress != nil {
		return atAddress, nil
	}
	switch len(found) {
	case 0:
		return nil, ais.Errorf(ais.NotFound, "no node %q; 'ais show cluster' lists them", name)
	case 1:
		return found[0], nil
	}
	return nil, ais.Errorf(ais.Invalid, "%q matches %d nodes, including %s and %s: give more of the ID", name, len(found), found[0].ID, found[1].ID)
}

// node asks the cluster for the node that a person means.
func (r *remote) node(ctx context.Context, name string) (*api.Node, error) {
	cluster, err := r.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	return findNode(cluster.Nodes, name)
}

func completeNode(ctx context.Context, g *globals, _ string) ([]string, cobra.ShellCompDirective) {
	return completeNodes(ctx, g), cobra.ShellCompDirectiveNoFileComp
}

// completeNodes offers the ids of all nodes, with what tells them apart.
func completeNodes(ctx context.Context, g *globals) (ids []string) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		cluster, err := r.Cluster(ctx)
		if err != nil {
			return err
		}
		for _, n := range cluster.Nodes {
			ids = append(ids, cobra.CompletionWithDesc(n.ID, fmt.Sprintf("%s, %s, %s", n.Addresses.Public, strings.Join(n.Roles, ","), n.State)))
		}
		return nil
	})
	return ids
}
