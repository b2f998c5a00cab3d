package membership

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/transport/join"
)

// AskLine returns the nodedir.AskLine of a server with a configured secret. own is its entry in the bootstrap list.
func AskLine(c nodedir.Config, own string, tls bool) nodedir.AskLine {
	secret := sync.OnceValues(func() (join.Secret, error) { return join.NewSecret(c.Secret) })
	client := discovery.NewClient(c.Machine.Network, secret, tls)
	others := slices.DeleteFunc(slices.Clone(c.Bootstrap), func(address string) bool { return address == own })
	return func(ctx context.Context, cluster ais.ClusterID, self ais.NodeID) (nodedir.Line, error) {
		answers := client.AskAll(ctx, others, nil)
		if ctx.Err() != nil {
			return nodedir.Line{}, context.Cause(ctx)
		}
		return lineOf(answers, cluster, self)
	}
}

// lineOf fails if a member of another cluster has answered, and none of this one. Both would otherwise serve, each with its own objects.
func lineOf(answers []discovery.Answer, cluster ais.ClusterID, self ais.NodeID) (line nodedir.Line, _ error) {
	for _, a := range answers {
		switch {
		case a.Err != nil:
			line.Silent = append(line.Silent, a.Address)
		case a.IsMemberOf(cluster) && a.Node != self:
			line.Members = append(line.Members, nodedir.Peer{Node: a.Node, Addresses: cmap.Addresses{Public: a.Address, Cluster: a.ClusterAddress, Gossip: a.GossipAddress}})
		}
	}
	i := slices.IndexFunc(answers, func(a discovery.Answer) bool {
		return a.Cluster != 0 && a.Cluster != cluster && a.IsMemberOf(a.Cluster)
	})
	if i < 0 || len(line.Members) > 0 {
		return line, nil
	}
	return line, ais.Errorf(ais.Precondition, "the drives of this host belong to cluster %s, but %s on its line runs cluster %s, and two stores cannot be merged. "+
		"To keep both, start this host on its old line, and copy its objects with 'ais import REMOTE'. To join, give it blank drives",
		cluster, answers[i].Address, answers[i].Cluster)
}
