package harddisk

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/test/hdd"
)

const (
	oneCopy   = "copies=1"
	twoCopies = "copies=2"
	coded     = "ec=4+2"
)

// cluster is a server that runs ais.
type cluster struct {
	*server
	program  string
	diskFlag string // how the nodes are given their simulated disks
}

// startCluster starts ais with its default settings, except for those given as KEY=VALUE.
func startCluster(t testing.TB, nodes, disksEach int, policy string, settings ...string) *cluster {
	return startClusterWith(t, "--mountpath", nodes, disksEach, policy, settings...)
}

func startClusterWith(t testing.TB, diskFlag string, nodes, disksEach int, policy string, settings ...string) *cluster {
	c := &cluster{server: newServer(t), program: program(t), diskFlag: diskFlag}
	c.env = append(c.env, "AIS_CLUSTER_SECRET="+rand.Text()+rand.Text(),
		"AIS_ROOT_ACCESS_KEY="+c.key.AccessKey, "AIS_ROOT_SECRET_KEY="+c.key.Secret,
		"AIS_ACCESS_KEY="+c.key.AccessKey, "AIS_SECRET_KEY="+c.key.Secret)
	for range nodes {
		c.hosts = append(c.hosts, c.addNode(t, disksEach).host())
	}
	c.join(t, c.nodes...)
	if len(settings) > 0 {
		c.ais(t, append([]string{"config", "cluster"}, settings...)...)
	}
	c.ais(t, "bucket", "create", bucket, "--policy", policy)
	await(t, "all voters", func() bool { return c.metrics(t).sum("ais_is_voter") == int64(nodes) })
	must(t, c.settle(t.Context()))
	return c
}

// join starts nodes for the first time.
func (c *cluster) join(t testing.TB, nodes ...*node) {
	for _, n := range nodes {
		n.readyAt = adminURL(n) + "/readyz"
		n.command = []string{c.program, "node", "--dir", filepath.Join(n.dir, "state"), "--listen", n.host(), "--bootstrap", strings.Join(c.hosts, ",")}
		for _, d := range n.disks {
			n.command = append(n.command, c.diskFlag, mountpath(d))
		}
	}
	c.start(t, nodes...)
}

// remove drains a node and ends it.
func (c *cluster) remove(t testing.TB, n *node) {
	id := nodeID(t, n)
	c.ais(t, "cluster", "decommission", id)
	must(t, c.settle(t.Context()))
	await(t, "the node to leave", func() bool { return !strings.Contains(c.ais(t, "show", "cluster", "--json"), id) })
	n.stop(syscall.SIGKILL)
	c.dropCaches(t)
	c.nodes = slices.DeleteFunc(c.nodes, func(other *node) bool { return other == n })
}

// fail takes a disk out as if it had failed, without the wait for a probe. Its data is gone.
func (c *cluster) fail(t testing.TB, n *node, d *hdd.Disk) {
	c.ais(t, "storage", "mountpath", "detach", "--force", nodeID(t, n), mountpath(d))
	must(t, os.Rename(mountpath(d), filepath.Join(d.Dir, "failed")))
}

// erase makes a failed disk an empty one.
func erase(t testing.TB, d *hdd.Disk) {
	must(t, os.RemoveAll(filepath.Join(d.Dir, "failed")))
	must(t, os.Mkdir(mountpath(d), 0o700))
}

// settle waits until no data is left to restore or move.
func (c *cluster) settle(ctx context.Context) error {
	for _, kind := range []string{"resilver", "rebalance"} {
		if _, err := c.run(ctx, "wait", kind); err != nil {
			return err
		}
	}
	return nil
}

// ais runs a command that must succeed, and returns its output.
func (c *cluster) ais(t testing.TB, args ...string) string {
	t.Helper()
	out, err := c.run(t.Context(), args...)
	must(t, err)
	return out
}

func (c *cluster) run(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, patience+*repairLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.program, append([]string{"--endpoint", c.hosts[0]}, args...)...)
	cmd.Env = c.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("ais %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

var readyLine = regexp.MustCompile(`msg=ready .*node=(\w+)`)

func nodeID(t testing.TB, n *node) string {
	await(t, "the node's id in its log", func() bool { return readyLine.MatchString(n.log()) })
	return readyLine.FindStringSubmatch(n.log())[1]
}

func adminURL(n *node) string { return fmt.Sprint("http://127.0.0.1:", n.port+3) }
