package integration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/block/initiator"
)

// TestKeepalived moves the shipped virtual address off a node that runs but is not ready, and off a machine that has gone.
func TestKeepalived(t *testing.T) {
	aloneIfFull(t)
	c := startVirtualCluster(t)
	c.target = c.create(api.DeviceCreate{Name: "disk", Size: 1 << 20}).Target
	c.post(c.nodes[0], "/v1/buckets", api.BucketCreate{Name: "data"})
	first := c.awaitHolder(nil)
	c.use(0)

	other := c.others(first)[0]
	c.post(other, "/v1/cluster/nodes/"+c.id(first)+"/maintenance", nil)
	c.awaitHolder(first)
	c.use(1)
	c.post(other, "/v1/cluster/nodes/"+c.id(first)+"/activate", nil)
	first.awaitReady()
	c.awaitSettled(agreeMax)

	second := c.awaitHolder(nil)
	c.lan.ip("-n", c.hostOf(second), "link", "set", "eth0", "down")
	second.kill()
	c.awaitHolder(second)
	c.use(2)
}

// virtualCluster is three hosts, each with a node and keepalived.
type virtualCluster struct {
	iscsiCluster
	lan     *lan
	virtual string // the shared IP address
	target  string // of the device
}

func startVirtualCluster(t *testing.T) *virtualCluster {
	const hosts = 3
	keepalived := requireProgram(t, "keepalived")
	requireProgram(t, "curl")
	c := &virtualCluster{lan: newLAN(t, hosts)}
	c.fleet = &fleet{t: t, whole: t, ids: map[*node]string{}}
	c.virtual = c.lan.address(99)
	c.portal = c.virtual + ":3260"
	file := config(t, shipped(t, "balancer/keepalived.conf", map[string]string{"10.0.0.10": c.virtual}))
	for i := range hosts {
		n := c.layOut("--listen", "0.0.0.0:8080", "--advertise", c.lan.address(i), "--iscsi-portal", "0.0.0.0:3260", "--iscsi-access", "0.0.0.0:3261")
		n.host = c.lan.address(i)
		n.port = 8080
		n.wrap = []string{c.lan.ipPath, "netns", "exec", c.lan.host(i)}
		startDaemon(t, "ip", "netns", "exec", c.lan.host(i), requireProgram(t, "unshare"), "--pid", "--kill-child", // its children end with it
			keepalived, "--dont-fork", "--log-console", "--no-syslog", "--vrrp", "--use-file", file,
			"--pid", filepath.Join(n.dir, "keepalived.pid"), "--vrrp_pid", filepath.Join(n.dir, "vrrp.pid"))
	}
	c.nodes[0].start()
	c.begin(c.nodes[1:]...)
	c.know()
	c.agree(agreeMax)
	c.awaitVoters(agreeMax, c.nodes[0], hosts)
	c.awaitSettled(agreeMax)
	c.set(map[string]string{"block.portal": c.portal})
	return c
}

func (c *virtualCluster) hostOf(n *node) string { return c.lan.host(slices.Index(c.nodes, n)) }

func (c *virtualCluster) post(n *node, path string, in any) {
	eventually(c.t, hangMax, "POST "+path, func() error { return quick(n, hangMax).rest(c.t.Context(), "POST", path, in, nil) })
}

// awaitHolder waits until exactly one host has the address, and that is not the former one.
func (c *virtualCluster) awaitHolder(former *node) *node {
	var holders []*node
	eventually(c.t, hangMax, "the address is on one host", func() error {
		holders = nil
		for _, n := range c.nodes {
			out, err := exec.Command(c.lan.ipPath, "-n", c.hostOf(n), "address", "show", "to", c.virtual).Output()
			if err != nil {
				return err
			}
			if len(out) > 0 {
				holders = append(holders, n)
			}
		}
		if len(holders) != 1 || holders[0] == former {
			return fmt.Errorf("%d hosts have it; the former one: %t", len(holders), slices.Contains(holders, former))
		}
		return nil
	})
	return holders[0]
}

// use writes an object and a block through the virtual address, and reads those of all rounds.
func (c *virtualCluster) use(round int) {
	const attemptMax = 15 * time.Second
	for protocol, exchange := range map[string]func(context.Context, int) ([]byte, error){"S3": c.exchangeS3, "iSCSI": c.exchangeISCSI} {
		var got, want []byte
		eventually(c.t, hangMax, protocol+" works at the virtual address", func() (err error) {
			ctx, cancel := context.WithTimeout(c.t.Context(), attemptMax)
			defer cancel()
			got, err = exchange(ctx, round)
			return err
		})
		for i := range round + 1 {
			want = append(want, blockOfRound(i)...)
		}
		if !bytes.Equal(got, want) {
			c.t.Fatalf("round %d: %s returns other bytes than were written", round, protocol)
		}
	}
}

func blockOfRound(round int) []byte { return bytes.Repeat([]byte{'a' + byte(round)}, 4096) }

func (c *virtualCluster) exchangeS3(ctx context.Context, round int) (all []byte, err error) {
	client := quick(&node{host: c.virtual, port: 8080}, hangMax)
	calls := []call{{method: "PUT", path: fmt.Sprint("/data/", round), body: blockOfRound(round)}}
	for i := range round + 1 {
		calls = append(calls, call{method: "GET", path: fmt.Sprint("/data/", i)})
	}
	for _, k := range calls {
		r, err := client.do(ctx, k)
		if err != nil {
			return nil, err
		}
		if r.status >= http.StatusInternalServerError {
			return nil, fmt.Errorf("%s %s: %d %s", k.method, k.path, r.status, r.body)
		}
		all = append(all, r.body...)
	}
	return all, nil
}

func (c *virtualCluster) exchangeISCSI(ctx context.Context, round int) ([]byte, error) {
	disk, err := initiator.Dial(ctx, initiator.Config{Portal: c.portal, Target: c.target, Name: "iqn.2026-01.test:host"})
	if err != nil {
		return nil, err
	}
	block := blockOfRound(round)
	all := make([]byte, (round+1)*len(block))
	return all, errors.Join(disk.Write(ctx, int64(round*len(block)), block), disk.Read(ctx, 0, all), disk.Close())
}
