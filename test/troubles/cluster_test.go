package troubles

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/nodedir"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/simulated"
)

const (
	accessKey = "operator"
	secretKey = "the-secret-of-the-operator"
	stateDir  = "/var/lib/ais"
	diskBytes = 256 << 20
	lease     = 3 * time.Second
	hangMax   = 3 * time.Minute
)

// cluster is three hosts with two disks each, and two buckets. The first host founds it, and answers the operator.
type cluster struct {
	t       *testing.T
	network *simulated.Network
	hosts   []*host
	running sync.WaitGroup
	client  *api.Client
	env     map[string]string

	term      int64     // of the primary, before the trouble
	heldUntil time.Time // the latest time until which a node was seen to be held out
}

type host struct {
	*simulated.Host
	id    string
	disks []*simulated.Disk
}

func (h *host) address() string { return h.IP().String() + ":8080" }

func startCluster(t *testing.T) *cluster {
	c := &cluster{t: t, network: simulated.NewNetwork()}
	t.Cleanup(func() {
		for _, h := range c.hosts {
			h.Kill()
		}
		c.running.Wait()
	})
	for i := range 3 {
		h := &host{Host: c.network.NewHost(netip.AddrFrom4([4]byte{127, 77, 0, byte(1 + i)}))}
		for _, dir := range []string{"/disk1", "/disk2"} {
			h.disks = append(h.disks, simulated.NewDisk(dir, diskBytes))
			h.Plug(h.disks[len(h.disks)-1])
		}
		c.hosts = append(c.hosts, h)
	}
	c.connect()
	c.start(c.hosts[0])
	c.run("ais config cluster mountpath.probe=1s mountpath.slow=0 cluster.lease=" + lease.String())
	for _, h := range c.hosts[1:] {
		c.start(h)
	}
	c.awaitStatus("three voters", func(s *api.Cluster) bool { return len(s.Nodes) == 3 && s.Quorum.Voters == 3 })
	for _, h := range c.hosts {
		record, err := nodedir.ReadRecord(h.Root().Content(), stateDir)
		c.must(err)
		h.id = record.Node.String()
	}
	c.awaitNoNotes()
	for _, bucket := range []string{"logs", "photos"} {
		c.await("the bucket "+bucket, func() (string, bool) {
			out, ok := c.ais("ais bucket create " + bucket)
			return out, ok || strings.Contains(out, "exists") // an earlier try has timed out, but has made it
		})
	}
	c.term = c.awaitNoNotes().Term.Number
	return c
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// connect forwards a port on loopback to the simulated network.
func (c *cluster) connect() {
	first := c.hosts[0].address()
	outside := c.network.NewHost(netip.MustParseAddr("127.77.0.100")).Start(c.t.Context()).Machine().Network
	transport := &http.Transport{DialContext: func(ctx context.Context, protocol, address string) (net.Conn, error) {
		return outside.Dial(ctx, net.Dialer{}, protocol, address)
	}}
	server := httptest.NewServer(&httputil.ReverseProxy{
		Transport:    transport,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
		ModifyResponse: func(r *http.Response) error {
			r.Header.Del("Location") // the command must not look for a simulated host on the real network
			return nil
		},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http"
			r.Out.URL.Host = first
		}})
	c.t.Cleanup(transport.CloseIdleConnections)
	c.t.Cleanup(server.Close)
	c.env = map[string]string{"AIS_ENDPOINT": server.URL, "AIS_ACCESS_KEY": accessKey, "AIS_SECRET_KEY": secretKey}
	var err error
	c.client, err = api.New(api.Options{Endpoint: "http://" + first, AccessKey: accessKey, Secret: secretKey, Transport: transport})
	c.must(err)
}

func (c *cluster) start(h *host) {
	config := node.Default()
	config.Dir = stateDir
	config.Memory = 256 << 20
	config.Listen = h.address()
	config.Secret = "the-secret-of-the-cluster-under-test"
	config.RootAccessKey = accessKey
	config.RootSecretKey = secretKey
	if h != c.hosts[0] {
		config.Join = []string{c.hosts[0].address()}
	}
	for _, d := range h.disks {
		config.Mountpaths = append(config.Mountpaths, d.Dir())
	}
	c.must(config.Validate()) // which derives the other ports
	process := h.Start(c.t.Context())
	surroundings := node.Surroundings{Machine: process.Machine(), Log: slog.New(slog.DiscardHandler), Announce: io.Discard, Version: "test"}
	c.running.Go(func() {
		if err := node.Run(process.Context(), config, surroundings); process.Context().Err() == nil {
			c.t.Errorf("the node at %s has exited: %v", config.Listen, err)
		}
	})
}

// ais runs a command line once.
func (c *cluster) ais(line string) (output string, ok bool) {
	ctx, cancel := context.WithTimeout(c.t.Context(), hangMax)
	defer cancel()
	var out strings.Builder
	surroundings := cli.Surroundings{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: func(name string) string { return c.env[name] }}
	code := cli.Run(ctx, surroundings, strings.Fields(line)[1:])
	return out.String(), code == 0
}

// run repeats a command line until it succeeds.
func (c *cluster) run(line string) {
	c.t.Helper()
	c.await(line, func() (string, bool) { return c.ais(line) })
}

// await does not count the time for which a node is held out. On a busy machine a node may miss its lease, and each such
// failure doubles that time.
func (c *cluster) await(what string, check func() (seen string, ok bool)) {
	c.t.Helper()
	began := time.Now()
	for {
		seen, ok := check()
		if ok {
			return
		}
		hangs := min(time.Since(began), time.Since(c.heldUntil)) > hangMax
		if hangs || c.t.Failed() || flow.Sleep(c.t.Context(), 300*time.Millisecond) != nil {
			c.t.Fatalf("waited in vain for: %s\ngot:\n%s", what, seen)
		}
	}
}

func (c *cluster) awaitStatus(what string, holds func(*api.Cluster) bool) (status *api.Cluster) {
	c.t.Helper()
	c.await(what, func() (string, bool) {
		var err error
		if status, err = c.client.Cluster(c.t.Context()); err != nil {
			return err.Error(), false
		}
		for _, n := range status.Nodes {
			if n.ReturnsAt.After(c.heldUntil) {
				c.heldUntil = n.ReturnsAt
			}
		}
		return strings.Join(status.Notes, "\n"), holds(status)
	})
	return status
}

func (c *cluster) status() *api.Cluster {
	c.t.Helper()
	return c.awaitStatus("the status", func(*api.Cluster) bool { return true })
}

func (c *cluster) awaitNoNotes() *api.Cluster {
	c.t.Helper()
	return c.awaitStatus("a cluster without notes", func(s *api.Cluster) bool {
		return s.State == api.StateOK && len(s.Notes) == 0 && s.Map.Settled == s.Map.Version
	})
}

// awaitNote returns the first note, once that has a code.
func (c *cluster) awaitNote(code string) api.Note {
	c.t.Helper()
	status := c.awaitStatus("the note "+code, func(s *api.Cluster) bool { return len(s.Notes) > 0 && s.Health.Notes[0].Code == code })
	return status.Health.Notes[0]
}

// commands returns those of a note's steps.
func (c *cluster) commands(code string) (all []string) {
	c.t.Helper()
	for _, step := range c.awaitNote(code).Steps {
		if step.Command != "" {
			all = append(all, step.Command)
		}
	}
	return all
}

// fill lets a file take the space of every disk, except its reserve and some bytes, which may be negative.
func (c *cluster) fill(leftBytes int64) {
	reserved := c.awaitStatus("the disks", func(s *api.Cluster) bool { return len(s.Nodes[0].Mountpaths) > 0 }).Nodes[0].Mountpaths[0].Reserved
	c.eachDisk(func(files *disk.Mem, filler string) error {
		usage, err := files.Usage(path.Dir(filler))
		if err != nil {
			return err
		}
		file, err := files.OpenFile(filler, disk.Create)
		if err != nil {
			return err
		}
		c.must(file.Preallocate(0, usage.Free-reserved-leftBytes))
		return file.Close()
	})
}

// growDisks gives the space of fill back.
func (c *cluster) growDisks() { c.eachDisk((*disk.Mem).Remove) }

func (c *cluster) eachDisk(do func(files *disk.Mem, filler string) error) {
	for _, h := range c.hosts {
		for _, d := range h.disks {
			if err := do(d.Content(), path.Join(d.Dir(), "filler")); err != nil {
				c.t.Fatal(fmt.Errorf("%s of %s: %w", d.Dir(), h.IP(), err))
			}
		}
	}
}

func (c *cluster) setLink(a, b *host, l simulated.Link) {
	c.network.SetLink(a.IP(), b.IP(), l)
	c.network.SetLink(b.IP(), a.IP(), l)
}
