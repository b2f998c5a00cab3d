package bootstrap

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
)

// Action is the next step of a node that has no cluster yet.
type Action uint8

const (
	Wait    Action = iota // ask again later
	Propose               // generate a cluster id and store it
	Accept                // store the proposed cluster id
	Found                 // create the cluster
	Join                  // join the running cluster
	Fail                  // stop with an error
)

// Reason says why a node waits or fails. It is written to the log.
type Reason string

const (
	wrongSecret Reason = "these nodes have a different cluster secret; set the same AIS_CLUSTER_SECRET on all nodes"
	noAnswer    Reason = "these nodes do not answer; a new cluster needs all nodes of the bootstrap list, an existing one any of them"
	sameNode    Reason = "these addresses lead to the same node; list each node once"
	otherList   Reason = "these nodes have a different bootstrap list; set the same list in the same order on all nodes"
	notListed   Reason = "this node is not in the bootstrap list; it joins when the listed nodes have formed the cluster"
	noProxy     Reason = "no node of the bootstrap list has the role proxy; list at least one proxy"
	otherRoot   Reason = "these nodes have a different root key than the founding node; set the same root key on all nodes"
	otherID     Reason = "these nodes have stored the id of another cluster; to start over, stop all nodes and empty their directories"
	noProposer  Reason = "these nodes have stored the id of a cluster whose founder does not answer with it; " +
		"if the founder has lost its directory and there is no data to keep, stop all nodes and empty their directories"
	founderNext Reason = "this listed node is about to found the cluster"
	notAccepted Reason = "these nodes have not stored the new cluster id yet"
)

// Decision is what Decide returns.
type Decision struct {
	Action    Action
	Cluster   ais.ClusterID // the id to store, for Accept
	Reason    Reason        // for Wait and Fail
	Addresses []string      // the nodes that Reason is about; for Join, the members that answered
}

// answers has one answer for each entry of the bootstrap list, in its order.
type answers []discovery.Answer

// where returns the addresses of the answers for which ok is true.
func (all answers) where(ok func(discovery.Answer) bool) (addresses []string) {
	for _, a := range all {
		if ok(a) {
			addresses = append(addresses, a.Address)
		}
	}
	return addresses
}

func isMember(a discovery.Answer) bool  { return a.Err == nil && a.Phase == discovery.Member }
func isRefusal(a discovery.Answer) bool { return ais.IsKind(a.Err, ais.Denied) }

func wait(reason Reason, addresses ...string) Decision {
	return Decision{Action: Wait, Reason: reason, Addresses: addresses}
}

// Decide returns the next step of the node self, given one answer for each entry of its bootstrap list.
func Decide(self discovery.Status, listed []discovery.Answer) Decision {
	all := answers(listed)
	if members := all.where(isMember); members != nil {
		return Decision{Action: Join, Addresses: members}
	}
	if d, blocked := checkList(self, all); blocked {
		return d
	}
	i := slices.IndexFunc(all, func(a discovery.Answer) bool { return a.Phase == discovery.Proposing })
	if i < 0 {
		return chooseFounder(self, all)
	}
	proposer := all[i]
	if others := all.where(func(a discovery.Answer) bool { return a.Cluster != 0 && a.Cluster != proposer.Cluster }); others != nil {
		return wait(otherID, others...)
	}
	if self.Phase == discovery.Empty {
		return Decision{Action: Accept, Cluster: proposer.Cluster}
	}
	if proposer.Node != self.Node {
		return wait(founderNext, proposer.Address)
	}
	if rest := all.where(func(a discovery.Answer) bool { return a.Cluster != self.Cluster }); rest != nil {
		return wait(notAccepted, rest...)
	}
	return Decision{Action: Found}
}

// checkList blocks unless every address has answered, each from a different node with the same list, self among them.
func checkList(self discovery.Status, all answers) (d Decision, blocked bool) {
	count := map[ais.NodeID]int{}
	for _, a := range all {
		if a.Err == nil {
			count[a.Node]++
		}
	}
	if refusing := all.where(isRefusal); refusing != nil {
		d = wait(wrongSecret, refusing...)
		// A node stops only if all others refuse it, so that one misconfigured node does not stop the rest.
		if len(refusing)+count[self.Node] == len(all) {
			d.Action = Fail
		}
		return d, true
	}
	for _, check := range []struct {
		reason Reason
		fails  func(discovery.Answer) bool
	}{
		{noAnswer, func(a discovery.Answer) bool { return a.Err != nil }},
		{sameNode, func(a discovery.Answer) bool { return count[a.Node] > 1 }},
		{notListed, func(discovery.Answer) bool { return count[self.Node] == 0 }},
		{otherList, func(a discovery.Answer) bool { return !slices.Equal(a.Bootstrap, self.Bootstrap) }},
	} {
		if failing := all.where(check.fails); failing != nil {
			return wait(check.reason, failing...), true
		}
	}
	return Decision{}, false
}

// chooseFounder decides while no listed node proposes a cluster.
func chooseFounder(self discovery.Status, all answers) Decision {
	if used := all.where(func(a discovery.Answer) bool { return a.Phase != discovery.Empty }); used != nil {
		return wait(noProposer, used...)
	}
	i := slices.IndexFunc(all, func(a discovery.Answer) bool { return a.Roles.Has(ais.RoleProxy) && a.RootKey != "" })
	if i < 0 {
		i = slices.IndexFunc(all, func(a discovery.Answer) bool { return a.Roles.Has(ais.RoleProxy) })
	}
	if i < 0 {
		return wait(noProxy)
	}
	founder := all[i]
	if others := all.where(func(a discovery.Answer) bool { return a.RootKey != "" && a.RootKey != founder.RootKey }); others != nil {
		return wait(otherRoot, others...)
	}
	if founder.Node != self.Node {
		return wait(founderNext, founder.Address)
	}
	return Decision{Action: Propose}
}
