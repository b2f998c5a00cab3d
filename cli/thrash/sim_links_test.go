//go:build simulation

package thrash

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/simulated"
)

const (
	rerouteMax = 30 * time.Second // from the onset of a fault of links until no request to a ready node fails
	steadyMin  = 15 * time.Second // for which nothing may change then: longer than any report is kept
)

// linkDefect changes the links of one server, or delays its answers otherwise.
type linkDefect struct {
	name    string
	advice  string // in the note of the status
	in, out simulated.Link
	onePeer bool
	queue   time.Duration // for which each operation waits at its disks
}

// badLinks are selected by the variant of the step "bad-link": 0 to 3 hit another node, and 4 to 7 the primary.
func badLinks() []linkDefect {
	cut := simulated.Link{Cut: true}
	narrow := simulated.Link{MTU: 1500}
	return []linkDefect{
		{name: "a cut link", advice: "cables", in: cut, out: cut, onePeer: true},
		{name: "one-way loss", advice: "routes", out: cut, onePeer: true},
		{name: "an MTU black hole", advice: "MTU", in: narrow, out: narrow},
		{name: "a stateful firewall", advice: "firewalls", in: simulated.Link{Firewalled: true}},
	}
}

// weakLinks are selected likewise by the step "weak-link": 0 to 2 hit another node, and 3 to 5 the primary.
func weakLinks() []linkDefect {
	lossy := simulated.Link{Loss: 0.05}
	slow := simulated.Link{BytesPerSecond: 10e6 / 8}
	return []linkDefect{
		{name: "5 % loss", in: lossy, out: lossy},
		{name: "a slow link", advice: "is slow", in: slow, out: slow},
		{name: "full disk queues", queue: 250 * time.Millisecond}, // 32 seeks of a hard disk
	}
}

// linkTrial is a fault of links in a cluster that was healthy.
type linkTrial struct {
	*fault
	linkDefect
	ends   []*server // the faulty server, and its peer if there is only one
	others []*server
	before *api.Cluster
}

// beginLinkTrial returns nil if the cluster does not get healthy.
func (f *fault) beginLinkTrial(faults []linkDefect) *linkTrial {
	f.recoverAll()
	t := &linkTrial{fault: f.beside(nil), linkDefect: faults[f.action.variant%len(faults)]}
	primary := -1
	f.await("there is a primary", recoverMax, func() (err error) {
		t.before, err = f.admin.status()
		if err != nil {
			return err
		}
		primary = slices.IndexFunc(f.servers, func(s *server) bool { return s.nodeID() == t.before.Primary })
		if primary < 0 {
			return fmt.Errorf("the notes are %q", t.before.Notes)
		}
		return nil
	})
	if primary < 0 {
		return nil
	}
	order := append(except(f.servers, f.servers[primary]), f.servers[primary])
	if atPrimary := f.action.variant/len(faults)%2 == 1; atPrimary {
		slices.Reverse(order)
	}
	ends := 1
	peers := order[1:]
	if t.onePeer {
		ends = 2
		peers = peers[:1]
	}
	t.server = order[0]
	t.ends = order[:ends]
	t.others = order[ends:]
	t.inject(peers)
	return t
}

func (t *linkTrial) inject(peers []*server) {
	set := func(d linkDefect) {
		for _, peer := range peers {
			t.network.SetLink(peer.machine.IP(), t.server.machine.IP(), d.in)
			t.network.SetLink(t.server.machine.IP(), peer.machine.IP(), d.out)
		}
		for _, b := range t.server.bays {
			b.SetDelay(d.queue)
		}
	}
	t.say("%s has %s", t.server.name(), t.name)
	t.exposure.exceed() // the trial has stricter checks of its own
	set(t.linkDefect)
	t.undo = func() { set(linkDefect{}) }
	t.holds = linksOf{t.server}
	t.lasting = append(t.lasting, t.fault)
}

// serveThroughBadLink requires that one end of the broken links is set aside in time, and for good.
func (f *fault) serveThroughBadLink() bool {
	t := f.beginLinkTrial(badLinks())
	if t == nil {
		return false
	}
	f.wait(rerouteMax)
	for _, pause := range []time.Duration{steadyMin, 0} {
		f.await("ready nodes serve", 0, t.readyNodesServe)
		f.await("one node is set aside", 0, t.statusShows(t.changedStates(1), t.namedLink(t.advice)))
		f.wait(pause)
	}
	f.endFaults()
	return true
}

// serveThroughWeakLink requires that no node is set aside, and that the status names a slow link.
func (f *fault) serveThroughWeakLink() bool {
	t := f.beginLinkTrial(weakLinks())
	if t == nil {
		return false
	}
	f.wait(rerouteMax)
	f.await("no node is set aside", serviceMax, t.statusShows(t.changedStates(0)))
	if t.advice != "" {
		f.await("the status names the link", rerouteMax, t.statusShows(t.namedLink(t.advice)))
	}
	f.endFaults()
	return true
}

// keepLastCopies kills a node while another is set aside. That one must return, although its link stays broken. The step
// is for five nodes with two copies, and the variants 0 and 4.
func (f *fault) keepLastCopies() bool {
	t := f.beginLinkTrial(badLinks())
	if t == nil {
		return false
	}
	f.await("one node is set aside", rerouteMax, t.statusShows(t.changedStates(1)))
	dead := t.others[0]
	dead.kill()
	f.wait(rerouteMax)
	f.await("it has returned for good", 0, t.statusShows(t.changedStates(3), t.namedLink(t.advice)))
	dead.start()
	f.endFaults()
	return true
}

// statusShows asks a node whose links work.
func (t *linkTrial) statusShows(checks ...func(*api.Cluster) error) func() error {
	return func() error {
		client, err := api.New(api.Options{Endpoint: "http://" + t.others[len(t.others)-1].public(),
			AccessKey: t.fleet.access, Secret: t.fleet.secret, Transport: t.client.http.Transport})
		must(err)
		c, err := client.Cluster(t.ctx)
		if err != nil {
			return err
		}
		for _, check := range checks {
			if err := check(c); err != nil {
				return fmt.Errorf("%w; the notes are %q", err, c.Notes)
			}
		}
		return nil
	}
}

// changedStates counts map versions, so that it also sees a node that has gone and returned.
func (t *linkTrial) changedStates(want int64) func(*api.Cluster) error {
	return func(c *api.Cluster) error {
		if got := c.Map.Version - t.before.Map.Version; got != want {
			return fmt.Errorf("the map has changed %d times, want %d", got, want)
		}
		return nil
	}
}

// namedLink requires a link at the faulty server, and a note with its port.
func (t *linkTrial) namedLink(words string) func(*api.Cluster) error {
	return func(c *api.Cluster) error {
		for _, l := range c.Links {
			faulty := l.From == t.server.nodeID() || l.To == t.server.nodeID()
			names := func(note string) bool { return strings.Contains(note, l.ToAddress) && strings.Contains(note, words) }
			if faulty && slices.ContainsFunc(c.Notes, names) {
				return nil
			}
		}
		return fmt.Errorf("the links are %+v", c.Links)
	}
}

// readyNodesServe requires that all nodes but one end of the fault are ready, and serve without a retry.
func (t *linkTrial) readyNodesServe() (err error) {
	var unready []*server
	for _, s := range t.servers {
		if t.get(s, &call{path: "/_readyz"}) != nil {
			unready = append(unready, s)
			continue
		}
		err = errors.Join(err, t.serves(s))
	}
	if len(unready) != 1 {
		return errors.Join(err, fmt.Errorf("%d nodes are not ready", len(unready)))
	}
	if !slices.Contains(t.ends, unready[0]) {
		return errors.Join(err, fmt.Errorf("%s is healthy, but not ready", unready[0].name()))
	}
	return err
}

func (t *linkTrial) serves(s *server) error {
	const keys = 8
	prober := t.probers[0]
	once, cancel := context.WithCancel(t.ctx)
	cancel() // that ends only the retries
	err := t.get(s, &call{path: "/" + t.bucket, query: "list-type=2"})
	for i := range keys {
		h := t.names.holdPlace(hotKeys + (s.index*keys+i)%simulatedKeys)
		_, read := prober.look(once, h, &call{method: http.MethodGet, path: prober.path(h.name)}, &asked{how: "GET"}, func() int { return s.index })
		if !read || prober.putAt(t.ctx, s.index, h) != Done {
			err = errors.Join(err, fmt.Errorf("%s through %s: %s", h.name, s.name(), prober.why))
		}
		h.release()
	}
	return err
}

func (t *linkTrial) get(s *server, k *call) error {
	k.method = http.MethodGet
	r, err := t.client.do(t.ctx, s.index, k)
	if err != nil || r.status != http.StatusOK {
		return fmt.Errorf("GET %s through %s: %s", k.path, s.name(), reason(r, err))
	}
	return nil
}
