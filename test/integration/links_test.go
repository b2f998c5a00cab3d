package integration

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestLinkFaults gives the kernel's network the faults that the simulation imitates. Only the simulation checks
// the deadlines.
func TestLinkFaults(t *testing.T) {
	aloneIfFull(t)
	c := startLinkedCluster(t)
	for _, fault := range []linkFault{
		{name: "a cut link", state: "unreachable", ends: []int{1, 2}, rules: []string{"ip saddr PEER drop", "ip daddr PEER drop"}},
		{name: "one-way loss at the primary", state: "unreachable", ends: []int{0, 1}, rules: []string{"ip daddr PEER drop"}},
		{name: "an MTU black hole at the primary", state: "stalled", ends: []int{0}, rules: []string{"ip saddr NODES ip daddr NODES meta length > 1400 drop"}},
		{name: "a stateful firewall", state: "unreachable", ends: []int{2}, rules: []string{"ip saddr NODES ip daddr SELF tcp flags & (syn | ack) == syn drop"}},
	} {
		c.run(t, fault.name, func(*testing.T) { c.serveThrough(fault) })
	}
	c.run(t, "a slow link", func(*testing.T) { c.nameSlowLink(1) })
}

// linkFault is a set of nftables rules for all packets of one host. The node of host 0 is the primary when it begins.
type linkFault struct {
	name  string
	state string // of the link in the status
	ends  []int  // the host, and its peer if only one link is broken
	rules []string
}

// linkedCluster is three hosts with a bucket of each kind.
type linkedCluster struct {
	*fleet
	lan     *lan
	nft     string
	buckets []string
}

func startLinkedCluster(t *testing.T) *linkedCluster {
	const hosts = 3
	c := &linkedCluster{nft: requireProgram(t, "nft"), lan: newLAN(t, hosts), buckets: []string{"copies", "coded"}}
	c.fleet = startFleetIn(t, c.lan, hosts)
	c.awaitVoters(agreeMax, c.nodes[0], hosts)
	c.smallBucket("copies", "copies=2")
	c.smallBucket("coded", "ec=2+1")
	return c
}

func (c *linkedCluster) onHost(host int, command ...string) {
	c.lan.ip(append([]string{"netns", "exec", c.lan.host(host)}, command...)...)
}

func (c *linkedCluster) inject(fault linkFault) {
	names := strings.NewReplacer(
		"SELF", c.lan.address(fault.ends[0]),
		"PEER", c.lan.address(fault.ends[len(fault.ends)-1]),
		"NODES", c.lan.address(0)+"-"+c.lan.address(len(c.nodes)-1))
	rules := names.Replace(strings.Join(fault.rules, "; "))
	table := "table ip fault {\n"
	for _, hook := range []string{"input", "output"} {
		table += fmt.Sprintf("chain %s { type filter hook %[1]s priority 0; %s; }\n", hook, rules)
	}
	c.onHost(fault.ends[0], c.nft, "--file", config(c.t, table+"}\n"))
}

// serveThrough requires that one end of the fault is set aside while the others serve, and that it returns afterwards.
func (c *linkedCluster) serveThrough(fault linkFault) {
	c.makePrimary(c.nodes[0])
	c.agree(agreeMax)
	c.awaitSettled(hangMax)
	c.inject(fault)
	eventually(c.t, hangMax, "one end is set aside, and the others serve", func() error {
		ready := slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return n.ready() != nil })
		unready := c.others(ready...)
		if len(unready) != 1 {
			return fmt.Errorf("%d nodes are not ready", len(unready))
		}
		if !slices.Contains(fault.ends, slices.Index(c.nodes, unready[0])) {
			return fmt.Errorf("the node at %s is healthy, but not ready", unready[0].address())
		}
		status, err := cluster(c.t.Context(), ready[0])
		if err != nil {
			return err
		}
		if state := shownNode(status, c.id(unready[0])).State; state != "down" || status.State != api.StateDegraded {
			return fmt.Errorf("the node is %s, and the cluster is %s", state, status.State)
		}
		return errors.Join(namesLink(status, c.id(unready[0]), fault.state), c.serves(ready[0]), c.serves(ready[1]))
	})
	c.onHost(fault.ends[0], c.nft, "delete table ip fault")
	c.agree(agreeMax)
}

// nameSlowLink requires that the status names a host that sends at 10 Mbit/s, while all nodes serve.
func (c *linkedCluster) nameSlowLink(host int) {
	c.onHost(host, requireProgram(c.t, "tc"), "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", "10mbit", "burst", "4k", "latency", "100ms")
	eventually(c.t, hangMax, "the status names the link", func() error {
		return namesLink(c.agree(agreeMax), c.id(c.nodes[host]), "slow")
	})
}

// namesLink requires a link of a node in a state, and a note with its host and port.
func namesLink(status *api.Cluster, id, state string) error {
	for _, l := range status.Links {
		noted := slices.ContainsFunc(status.Notes, func(note string) bool { return strings.Contains(note, l.ToAddress) })
		if l.State == state && (l.From == id || l.To == id) && noted {
			return nil
		}
	}
	return fmt.Errorf("the links are %+v, and the notes %q", status.Links, status.Notes)
}

// serves lists each bucket through a node, and writes and reads keys in enough slots to meet every node. It retries nothing.
func (c *linkedCluster) serves(n *node) error {
	client := quick(n, tryMax)
	for _, bucket := range c.buckets {
		if _, err := client.tryList(c.t.Context(), bucket, false, 1000); err != nil {
			return err
		}
		for i := range 12 {
			v := value{fmt.Sprint("k", i), 1, 20_000}
			if err := client.checkValue(c.t.Context(), bucket, v); err != nil {
				return err
			}
			r, err := client.do(c.t.Context(), call{method: "PUT", path: "/" + bucket + "/" + v.key, body: v.bytes()})
			if err != nil || r.status != http.StatusOK {
				return fmt.Errorf("PUT %s/%s: %v, %v", bucket, v.key, r, err)
			}
		}
	}
	return nil
}
