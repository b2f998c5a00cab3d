package bootstrap

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
)

// parse reads the answers of the addresses a, b, c, ... from one word each. "-" does not answer and "!" refuses the
// secret. Other words are a node id, a phase (e, p, a, m), and letters: x or y for the cluster id, k or l for a root
// key, t for a node that is only a target, o for another list.
func parse(text string) (all []discovery.Answer) {
	for i, word := range strings.Fields(text) {
		a := discovery.Answer{Address: string(rune('a' + i))}
		switch word {
		case "-":
			a.Err = ais.Errorf(ais.Unavailable, "down")
		case "!":
			a.Err = ais.Errorf(ais.Denied, "refused")
		default:
			a.Status = parseStatus(word)
		}
		all = append(all, a)
	}
	return all
}

func parseStatus(word string) discovery.Status {
	s := discovery.Status{Node: ais.NodeID(word[0] - '0'), Phase: discovery.Phase(strings.IndexByte(" epam", word[1])), Roles: ais.RoleProxy}
	for _, c := range word[2:] {
		switch c {
		case 'x', 'y':
			s.Cluster = ais.ClusterID(c)
		case 'k', 'l':
			s.RootKey = string(c)
		case 't':
			s.Roles = ais.RoleTarget
		case 'o':
			s.Bootstrap = []string{"other"}
		}
	}
	return s
}

func TestDecide(t *testing.T) {
	join := func(addresses ...string) Decision { return Decision{Action: Join, Addresses: addresses} }
	fail := func(addresses ...string) Decision {
		return Decision{Action: Fail, Reason: wrongSecret, Addresses: addresses}
	}
	for _, c := range []struct {
		name, self, answers string
		want                Decision
	}{
		{"the first proposes", "1e", "1e 2e 3e", Decision{Action: Propose}},
		{"the second does not", "2e", "1e 2e 3e", wait(founderNext, "a")},
		{"the second accepts", "2e", "1px 2e 3e", Decision{Action: Accept, Cluster: 'x'}},
		{"and waits", "2ax", "1px 2ax 3ax", wait(founderNext, "a")},
		{"one has not accepted", "1px", "1px 2ax 3e", wait(notAccepted, "c")},
		{"one has accepted and is down", "1px", "1px 2ax -", wait(noAnswer, "c")},
		{"all have accepted", "1px", "1px 2ax 3ax", Decision{Action: Found}},
		{"a list of one proposes", "1e", "1e", Decision{Action: Propose}},
		{"a list of one founds", "1px", "1px", Decision{Action: Found}},
		{"a member is joined", "2ax", "1mx 2ax -", join("a")},
		{"a proposer joins a member", "1px", "1px 2my !", join("b")},

		{"a majority is not enough", "1e", "1e 2e -", wait(noAnswer, "c")},
		{"the first is down", "2e", "- 2e 3e", wait(noAnswer, "a")},
		{"its own name does not resolve", "1e", "-", wait(noAnswer, "a")},
		{"wiped, the others down", "4e", "4e - -", wait(noAnswer, "b", "c")},
		{"wiped, one member up", "4e", "4e - 3mx", join("c")},
		{"wiped before the others joined", "4e", "4e 2ax 3e", wait(noProposer, "b")},
		{"two proposals", "1px", "1px 2py 3ax", wait(otherID, "b")},
		{"an older acceptance", "3e", "1px 2ay 3e", wait(otherID, "b")},

		{"not listed", "4e", "1e 2e 3e", wait(notListed, "a", "b", "c")},
		{"not listed does not accept", "4e", "1px", wait(notListed, "a")},
		{"not listed does not found", "4px", "1ax", wait(notListed, "a")},
		{"not listed joins", "4e", "- 2mx -", join("b")},
		{"two names of one node", "1px", "1px 2ax 2ax", wait(sameNode, "b", "c")},
		{"another list", "1e", "1e 2eo 3e", wait(otherList, "b")},

		{"one peer has another secret", "1e", "1e ! 3e", wait(wrongSecret, "b")},
		{"one refuses, one is down", "1e", "1e ! -", wait(wrongSecret, "b")},
		{"all peers refuse", "2e", "! 2e !", fail("a", "c")},
		{"all refuse an unlisted node", "4e", "! ! !", fail("a", "b", "c")},

		{"the first proxy founds", "2e", "1et 2e 3e", Decision{Action: Propose}},
		{"no proxy", "1et", "1et 2et", wait(noProxy)},
		{"the node with the root key founds", "3ek", "1e 2e 3ek", Decision{Action: Propose}},
		{"and the first leaves it to that", "1e", "1e 2e 3ek", wait(founderNext, "c")},
		{"different root keys", "1ek", "1ek 2el 3ek", wait(otherRoot, "b")},
		{"only a target has the root key", "1e", "1e 2etk", wait(otherRoot, "b")},
	} {
		if got := Decide(parseStatus(c.self), parse(c.answers)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: node %s sees %q:\ngot  %+v\nwant %+v", c.name, c.self, c.answers, got, c.want)
		}
	}
}

// modelNode is a node of the model: its durable status, and the answers of its current round.
type modelNode struct {
	status  discovery.Status
	answers []discovery.Answer
	kept    bool // has kept its directory since the last founding
}

// TestAtMostOneCluster interleaves single questions, lost answers, restarts and lost directories at random. Three nodes
// are listed and one is not. A cluster may be founded again only after all listed nodes have lost their directories.
func TestAtMostOneCluster(t *testing.T) {
	const listed = 3
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 1))
		var ids uint64
		fresh := func() modelNode {
			ids++
			return modelNode{status: discovery.Status{Node: ais.NodeID(ids), Phase: discovery.Empty, Roles: ais.RoleProxy}}
		}
		nodes := []modelNode{fresh(), fresh(), fresh(), fresh()}
		wipes := seed%2 == 1
		for range 3000 {
			n := &nodes[random.IntN(len(nodes))]
			switch luck := random.IntN(200); {
			case luck == 0 && wipes:
				*n = fresh()
			case luck < 5:
				n.answers = nil // a restart
			case n.status.Phase == discovery.Member:
			case len(n.answers) < listed && luck < 25:
				n.answers = append(n.answers, discovery.Answer{Address: "0", Err: ais.Errorf(ais.Unavailable, "lost")})
			case len(n.answers) < listed:
				n.answers = append(n.answers, discovery.Answer{Address: "0", Status: nodes[len(n.answers)].status})
			default:
				switch d := Decide(n.status, n.answers); d.Action {
				case Propose:
					ids++
					n.status.Phase, n.status.Cluster = discovery.Proposing, ais.ClusterID(ids)
				case Accept:
					n.status.Phase, n.status.Cluster = discovery.Accepted, d.Cluster
				case Join:
					n.status.Phase, n.status.Cluster = discovery.Member, n.answers[slices.IndexFunc(n.answers, isMember)].Cluster
				case Found:
					if slices.ContainsFunc(nodes[:listed], func(m modelNode) bool { return m.kept }) {
						t.Fatalf("seed %d: a second cluster is founded: %+v", seed, nodes)
					}
					for i := range listed {
						nodes[i].kept = nodes[i].status.Node == n.answers[i].Node
					}
					n.status.Phase = discovery.Member
				}
				n.answers = nil
			}
		}
		if !wipes && slices.ContainsFunc(nodes, func(m modelNode) bool {
			return m.status.Phase != discovery.Member || m.status.Cluster != nodes[0].status.Cluster
		}) {
			t.Fatalf("seed %d: the nodes have not formed one cluster: %+v", seed, nodes)
		}
	}
}
