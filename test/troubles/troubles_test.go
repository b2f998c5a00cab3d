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
// The remedy must then leave no note. follow, if it is set, runs before each comparison.
func TestTheStatusAdvises(t *testing.T) {
	for _, trouble := range []struct {
		name, code            string
		cause, follow, remedy func(c *cluster)
	}{
		{"flapping-node", "node-held-out", flap, flap, func(*cluster) {}},
		{"cut-link", "node-set-aside", cutLink, followAside, func(c *cluster) { c.setLink(c.hosts[1], c.hosts[2], simulated.Link{}) }},
		{"dead-disk", "disk-failed", func(c *cluster) { c.hosts[2].Unplug(c.hosts[2].disks[1]) }, nil, replaceDisk},
		{"dead-node", "node-down", func(c *cluster) { c.hosts[2].Kill() }, nil, func(c *cluster) { c.start(c.hosts[2]) }},
		{"two-dead-nodes", "no-quorum", killTwo, nil, startTwo},
		{"maintenance", "node-maintenance", func(c *cluster) { c.run("ais cluster maintenance start " + c.hosts[2].IP().String()) },
			nil, func(c *cluster) { c.run(c.commands("node-maintenance")[0]) }},
		{"nearly-full", "nearly-full", func(c *cluster) { c.fill(20 << 20) }, nil, (*cluster).growDisks},
		{"full", "disk-full", fillUp, nil, (*cluster).growDisks},
	} {
		t.Run(trouble.name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t)
			trouble.cause(c)
			file := "testdata/" + trouble.name + ".txt"
			if *update {
				c.writeGolden(file, trouble.code, trouble.follow)
			}
			c.awaitGolden(file, trouble.follow)
			trouble.remedy(c)
			c.awaitNoNotes()
		})
	}
}

// flap kills and starts a node until it is held out. A restart within two leases would not count as a failure.
// The state lasts only a minute, and a new primary does not know of it, so flap may have to begin again.
func flap(c *cluster) {
	h := c.hosts[2]
	isHeld := func() bool {
		s := c.awaitStatus("a node that is alive or held out", func(s *api.Cluster) bool {
			n := c.nodeOf(s, h)
			return !n.ReturnsAt.IsZero() || n.State == "alive" && n.Started != nil
		})
		return !c.nodeOf(s, h).ReturnsAt.IsZero()
	}
	for !isHeld() {
		h.Kill()
		c.awaitStatus("a node that is down", func(s *api.Cluster) bool { return c.nodeOf(s, h).State == "down" })
		down := time.Now()
		c.await("two leases", func() (string, bool) { return "", time.Since(down) > 2*lease })
		c.start(h)
	}
}

func cutLink(c *cluster) { c.setLink(c.hosts[1], c.hosts[2], simulated.Link{Cut: true}) }

// followAside makes the end that is set aside the third host.
func followAside(c *cluster) {
	if c.awaitNote("node-set-aside").Subject == "node "+c.hosts[1].id {
		slices.Reverse(c.hosts[1:])
	}
}

// replaceDisk follows the steps of the note. The first time, it forgets to put in the new disk.
func replaceDisk(c *cluster) {
	commands := c.commands("disk-failed")
	c.run(commands[0])
	replace := commands[1]
	c.await("a refusal", func() (string, bool) {
		out, _ := c.ais(replace)
		return out, strings.Contains(out, "the old disk is kept")
	})
	c.awaitNote("disk-failed")

	h := c.hosts[2]
	h.disks[1] = simulated.NewDisk(h.disks[1].Dir(), diskBytes)
	h.Plug(h.disks[1])
	c.await(replace, func() (string, bool) {
		out, ok := c.ais(replace)
		if strings.Contains(out, "mountpath attach") { // a late answer has ended the command between its steps
			out, ok = c.ais(strings.Replace(replace, "replace", "attach", 1))
		}
		return out, ok || strings.Contains(out, "is enabled") // an earlier try has timed out, but has done it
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

func (c *cluster) writeGolden(file, code string, follow func(*cluster)) {
	c.t.Helper()
	c.awaitNote(code)
	last, since := "", time.Now()
	c.await("a steady status", func() (string, bool) {
		if got := c.verdict(follow); got != last {
			last, since = got, time.Now()
		}
		return last, time.Since(since) > 3*lease
	})
	c.must(os.WriteFile(file, []byte(last), 0o644))
}

func (c *cluster) awaitGolden(file string, follow func(*cluster)) {
	c.t.Helper()
	golden, err := os.ReadFile(file)
	c.must(err)
	c.await(file+"\n"+string(golden), func() (string, bool) {
		got, want := c.verdict(follow), string(golden)
		if got != want && c.status().Term.Number > c.term { // a busy machine can cause an election
			want = strings.Replace(want, knownToOnePrimary, "", 1)
		}
		return got, got == want
	})
}

// knownToOnePrimary is what a primary cannot say of a node that went down before its term.
const knownToOnePrimary = " It went down at DATE TIME UTC."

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
func (c *cluster) verdict(follow func(*cluster)) string {
	if follow != nil {
		follow(c)
	}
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
