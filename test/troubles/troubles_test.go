package troubles

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/simulated"
)

var update = flag.Bool("update", false, "rewrite the files in testdata")

// TestTheStatusAdvises causes each trouble, and waits until 'ais show cluster' says what its file in testdata has.
// The remedy must then leave no note.
func TestTheStatusAdvises(t *testing.T) {
	for _, trouble := range []struct {
		name, code    string
		cause, remedy func(c *cluster)
	}{
		{"flapping-node", "node-held-out", flap, func(*cluster) {}},
		{"cut-link", "node-set-aside", cutLink, func(c *cluster) { c.setLink(c.hosts[1], c.hosts[2], simulated.Link{}) }},
		{"dead-disk", "disk-failed", func(c *cluster) { c.hosts[2].Unplug(c.hosts[2].disks[1]) }, replaceDisk},
		{"dead-node", "node-down", func(c *cluster) { c.hosts[2].Kill() }, func(c *cluster) { c.start(c.hosts[2]) }},
		{"two-dead-nodes", "no-quorum", killTwo, startTwo},
		{"maintenance", "node-maintenance", func(c *cluster) { c.run("ais cluster maintenance start " + c.hosts[2].IP().String()) },
			func(c *cluster) { c.run(c.commands("node-maintenance")[0]) }},
		{"nearly-full", "nearly-full", func(c *cluster) { c.fill(20 << 20) }, (*cluster).growDisks},
		{"full", "disk-full", fillUp, (*cluster).growDisks},
	} {
		t.Run(trouble.name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t)
			trouble.cause(c)
			c.awaitNote(trouble.code)
			c.awaitGolden("testdata/" + trouble.name + ".txt")
			trouble.remedy(c)
			c.awaitNoNotes()
		})
	}
}

// flap kills and starts a node until it is held out. A restart within two leases would not count as a failure.
func flap(c *cluster) {
	h := c.hosts[2]
	for held := false; !held; {
		h.Kill()
		c.awaitStatus("a node that has been down for a while", func(s *api.Cluster) bool {
			since := c.nodeOf(s, h).DownSince
			return !since.IsZero() && time.Since(since) > 2*lease
		})
		c.start(h)
		c.awaitStatus("its return, or the time of that", func(s *api.Cluster) bool {
			n := c.nodeOf(s, h)
			held = !n.ReturnsAt.IsZero()
			return held || n.State == "alive"
		})
	}
}

// cutLink makes the end that is set aside the third host.
func cutLink(c *cluster) {
	c.setLink(c.hosts[1], c.hosts[2], simulated.Link{Cut: true})
	if c.awaitNote("node-set-aside").Subject == "node "+c.hosts[1].id {
		slices.Reverse(c.hosts[1:])
	}
}

// replaceDisk follows the steps of the note.
func replaceDisk(c *cluster) {
	commands := c.commands("disk-failed")
	c.run(commands[0])
	h := c.hosts[2]
	h.disks[1] = simulated.NewDisk(h.disks[1].Dir(), diskBytes)
	h.Plug(h.disks[1])
	c.await(commands[1], func() (string, bool) {
		out, ok := c.ais(commands[1])
		return out, ok || strings.Contains(out, "is enabled") // the node has adopted it first
	})
}

func fillUp(c *cluster) {
	c.fill(-8 << 20)
	c.sortHosts(0)
}

func killTwo(c *cluster) {
	c.hosts[1].Kill()
	c.hosts[2].Kill()
	c.sortHosts(1)
}

func startTwo(c *cluster) {
	c.start(c.hosts[1])
	c.start(c.hosts[2])
}

// sortHosts numbers the hosts from one on as the status orders them.
func (c *cluster) sortHosts(from int) {
	slices.SortFunc(c.hosts[from:], func(a, b *host) int { return cmp.Compare(a.id, b.id) })
}

func (c *cluster) nodeOf(s *api.Cluster, h *host) api.Node {
	return s.Nodes[slices.IndexFunc(s.Nodes, func(n api.Node) bool { return n.ID == h.id })]
}

func (c *cluster) awaitGolden(file string) {
	c.t.Helper()
	if *update {
		last, since := "", time.Now()
		c.await("a steady status", func() (string, bool) {
			if got := c.verdict(); got != last {
				last, since = got, time.Now()
			}
			return last, time.Since(since) > 3*lease
		})
		c.must(os.WriteFile(file, []byte(last), 0o644))
	}
	want, err := os.ReadFile(file)
	c.must(err)
	c.await(file+"\n"+string(want), func() (string, bool) {
		got := c.verdict()
		return got, got == string(want)
	})
}

var (
	verdictLines = regexp.MustCompile(`(?m)^(cluster|health|note) .*\n(  .*\n)*`)
	wrapped      = regexp.MustCompile(`(?m)^note .*(\n {9}.*)*`)
	firstError   = regexp.MustCompile(`is lost: .*input/output error`)
	firstSign    = regexp.MustCompile(`its process has ended or cannot be reached|not responding, and its lease expired`)
	witnesses    = regexp.MustCompile(`from (HOST\d \(node ID\d\)(?:, )?)+ (to \S+ \(node ID\d\) is broken: connections are refused)`)
	clusterID    = regexp.MustCompile(`^cluster  \S+`)
	date         = regexp.MustCompile(`\d{4}-\d\d-\d\d`)
	timeOfDay    = regexp.MustCompile(`\d\d:\d\d:\d\d`)
)

// verdict returns the state, the health and the notes of 'ais show cluster', without what differs between runs:
// names, times, and which call or node has noticed the fault first.
func (c *cluster) verdict() string {
	out, ok := c.ais("ais show cluster")
	if !ok {
		return out
	}
	text := strings.Join(verdictLines.FindAllString(out, -1), "")
	for i, h := range c.hosts {
		text = strings.NewReplacer(h.id, fmt.Sprint("ID", i+1), h.IP().String(), fmt.Sprint("HOST", i+1)).Replace(text)
	}
	text = wrapped.ReplaceAllStringFunc(text, func(note string) string { return strings.ReplaceAll(note, "\n         ", " ") })
	text = firstError.ReplaceAllString(text, "is lost: ERROR")
	text = firstSign.ReplaceAllString(text, "REASON")
	text = witnesses.ReplaceAllString(text, "from HOSTS $2")
	text = clusterID.ReplaceAllString(text, "cluster  ID")
	return timeOfDay.ReplaceAllString(date.ReplaceAllString(text, "DATE"), "TIME")
}
