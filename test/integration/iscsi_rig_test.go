package integration

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/testport"
)

// iscsiCluster is a cluster that serves block devices. With three nodes, HAProxy stands in front of the portals.
type iscsiCluster struct {
	*fleet
	portal string // host:port
}

func startISCSICluster(t testing.TB, count int) *iscsiCluster {
	return startISCSIClusterOf(t, "", count)
}

// startISCSIClusterOf runs a binary, or with "" the program under test.
func startISCSIClusterOf(t testing.TB, bin string, count int) *iscsiCluster {
	c := &iscsiCluster{fleet: &fleet{t: t, whole: t, ids: map[*node]string{}, bin: bin}}
	adapt := map[string]string{}
	for i := range count {
		port := testport.Take(t, 2)
		c.portal = fmt.Sprint("127.0.0.1:", port)
		n := c.layOut("--iscsi-portal", c.portal, "--iscsi-access", fmt.Sprint("127.0.0.1:", port+1))
		adapt[fmt.Sprintf("10.0.0.%d:3260 port 8083", i+1)] = fmt.Sprintf("%s port %d", c.portal, n.port+3)
		if i == 0 {
			n.start()
		}
	}
	c.begin(c.nodes[1:]...)
	c.know()
	c.agree(agreeMax)
	c.awaitVoters(agreeMax, c.nodes[0], count)
	c.awaitSettled(agreeMax)
	c.benchmarkWithTwoCopies()
	if count == 3 {
		c.portal = fmt.Sprint("127.0.0.1:", testport.Take(t, 1))
		adapt["bind :3260"] = "bind " + c.portal
		startDaemon(t, "haproxy", "-db", "-n", "200", "-f", config(t, shipped(t, "balancer/haproxy-iscsi.cfg", adapt)))
		awaitListener(t, c.portal)
	}
	c.set(map[string]string{"block.portal": c.portal})
	return c
}

func awaitListener(t testing.TB, address string) {
	t.Helper()
	eventually(t, hangMax, address+" takes connections", func() error {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

// call makes a REST request about devices at a running node.
func (c *iscsiCluster) call(method, path string, in any) (d api.Device) {
	c.t.Helper()
	if err := quick(c.up()[0], hangMax).rest(c.t.Context(), method, "/v1/devices"+path, in, &d); err != nil {
		c.t.Fatal(err)
	}
	return d
}

// create makes an open device, unless it is given a CHAP user.
func (c *iscsiCluster) create(create api.DeviceCreate) api.Device {
	c.t.Helper()
	create.Open = create.CHAPUser == ""
	c.call("POST", "", create)
	return c.served(create.Name)
}

// served waits until all running nodes show the same running node as the owner of a device.
func (c *iscsiCluster) served(name string) (d api.Device) {
	c.t.Helper()
	eventually(c.t, hangMax, "device "+name+" has an owner", func() error {
		for i, n := range c.up() {
			before := d.Owner
			if err := quick(n, hangMax).rest(c.t.Context(), "GET", "/v1/devices/"+name, nil, &d); err != nil {
				return err
			}
			if d.Owner == "" || !c.byID(d.Owner).running() || i > 0 && d.Owner != before || !strings.Contains(d.URL, c.portal) {
				return fmt.Errorf("the node at %s shows %+v", n.address(), d)
			}
		}
		return nil
	})
	return d
}

// sumSeries adds up the series of a metric on some nodes. Each of them must contain all the label texts.
func sumSeries(nodes []*node, metric string, labels ...string) (sum float64) {
	for _, n := range nodes {
		for line := range strings.Lines(n.metrics()) {
			matches := strings.HasPrefix(line, metric+"{") || strings.HasPrefix(line, metric+" ")
			for _, label := range labels {
				matches = matches && strings.Contains(line, label)
			}
			if matches {
				value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
				if err != nil {
					n.t.Fatal(err)
				}
				sum += value
			}
		}
	}
	return sum
}

// iscsiProgram prepares a program that ends with the test, or after hangMax.
func iscsiProgram(t testing.TB, name string, args ...string) *exec.Cmd {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), hangMax)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, requireProgram(t, name), args...)
	cmd.Env, cmd.SysProcAttr = environment(), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// runISCSIProgram runs a program that must succeed, and returns its output.
func runISCSIProgram(t testing.TB, name string, args ...string) string {
	t.Helper()
	out, err := iscsiProgram(t, name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
	return string(out)
}
