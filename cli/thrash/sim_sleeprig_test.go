//go:build simulation

package thrash_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/ais/node"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/thrash"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
	"github.com/ais/ais/test/simulated"
)

const (
	spinDownAfter = time.Minute
	spinUpTakes   = 15 * time.Second
	homeKey       = "AKHOME"
	homeSecret    = "secret-of-the-home-server"
	homeVariable  = "AIS_HOME_TEST" // is set in the process that runs one test
)

// spindle is a hard disk without a cache, which stops when it is idle.
type spindle struct {
	dir string

	mu      sync.Mutex
	ready   time.Time // the end of the last spin-up, or the last operation since
	ops     []disk.Op // since the last call of take
	spinUps int
	hangs   bool
	held    chan struct{} // if not nil, operations wait until it is closed
	dead    bool
}

// access lets an operation wait for the disk. The kernel answers some from memory.
func (s *spindle) access(op disk.Op) error {
	if op.Kind == disk.OpUsage || op.Kind == disk.OpSize || op.Kind == disk.OpClose {
		return nil
	}
	s.mu.Lock()
	s.ops = append(s.ops, op)
	if !s.ready.IsZero() && time.Since(s.ready) > spinDownAfter {
		s.spinUps++
		s.ready = time.Now().Add(spinUpTakes)
	} else if time.Now().After(s.ready) {
		s.ready = time.Now()
	}
	wait, hangs, dead := time.Until(s.ready), s.hangs, s.dead
	held := s.held
	s.mu.Unlock()
	switch {
	case dead:
		return syscall.EIO
	case hangs:
		select {}
	case held != nil:
		<-held
	}
	<-time.After(wait)
	return nil
}

// take returns and resets the counts.
func (s *spindle) take() (ops []disk.Op, spinUps int) {
	s.change(func() {
		ops = s.ops
		spinUps = s.spinUps
		s.ops = nil
		s.spinUps = 0
	})
	return ops, spinUps
}

func (s *spindle) change(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

// home is a cluster on spindles. Each node keeps its directory on its first one.
type home struct {
	*api.Client
	t        *testing.T
	http     *http.Client
	configs  []node.Config
	nodes    []string // the ids, in the order of configs
	spindles []*spindle
	indexDir bool // each node has a further spindle for its indexes, its last one
	strict   bool // a response of 5xx fails the test, even if the client repeats its request
}

// atHome runs a test in a process of its own, in virtual time. The bucket "photos" has the policy.
func atHome(t *testing.T, nodes, disksEach int, policy string, test func(*testing.T, *home), options ...func(*home)) {
	if os.Getenv(homeVariable) == "" {
		env, wanted := thrash.DirectedEnvironment(t)
		if !wanted {
			return
		}
		t.Parallel()
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.timeout=20m", "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$")
		child.Env = append(env, homeVariable+"=1")
		if out, err := child.CombinedOutput(); err != nil {
			t.Errorf("%v:\n%s", err, out)
		}
		return
	}
	check(t, simulated.WaitForMutexesDurably())
	new(fasthttp.ResponseHeader).Header() // starts a goroutine that ticks for ever, which must be outside the bubble
	cryptotest.SetGlobalRandom(t, 1)
	synctest.Test(t, func(t *testing.T) {
		defer func() {
			if t.Failed() {
				os.Exit(1)
			}
		}()
		pass(time.Until(time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)))
		test(t, newHome(t, nodes, disksEach, policy, options))
		if !t.Failed() {
			os.Exit(0) // with the nodes in it
		}
	})
}

func pass(d time.Duration) { <-time.After(d) }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newHome(t *testing.T, nodes, disksEach int, policy string, options []func(*home)) *home {
	network := simulated.NewNetwork()
	outside := network.NewHost(netip.MustParseAddr("127.77.0.100")).Start(t.Context()).Machine().Network
	h := &home{t: t}
	for _, option := range options {
		option(h)
	}
	h.http = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, protocol, address string) (net.Conn, error) {
		return outside.Dial(ctx, net.Dialer{}, protocol, address)
	}}}
	var err error
	h.Client, err = api.New(api.Options{Endpoint: "http://127.77.0.1:8000", AccessKey: homeKey, Secret: homeSecret, Transport: h})
	check(t, err)
	for i := range nodes {
		h.start(network.NewHost(netip.AddrFrom4([4]byte{127, 77, 0, byte(i + 1)})), disksEach)
		pass(20 * time.Second)
		cluster, err := h.Cluster(t.Context())
		check(t, err)
		if len(cluster.Nodes) != i+1 {
			t.Fatalf("got %d nodes, want %d", len(cluster.Nodes), i+1)
		}
		for _, n := range cluster.Nodes {
			if !strings.Contains(strings.Join(h.nodes, " "), n.ID) {
				h.nodes = append(h.nodes, n.ID)
			}
		}
	}
	h.set("mountpath.sleep", "1m")
	_, err = h.CreateBucket(t.Context(), api.BucketCreate{Name: "photos", Policy: policy})
	check(t, err)
	pass(20 * time.Second)
	h.strict = true
	return h
}

func (h *home) start(host *simulated.Host, disks int) {
	c := node.Default()
	c.Dir = "/disk0/state"
	c.Memory = 512 << 20
	c.Listen = host.IP().String() + ":8000"
	c.Admin = host.IP().String() + ":8100"
	c.Secret = homeSecret
	c.MetricsToken = homeSecret
	c.RootAccessKey = homeKey
	c.RootSecretKey = homeSecret
	if len(h.configs) > 0 {
		c.Join = []string{h.configs[0].Listen}
	}
	var own []*spindle
	for i := range disks {
		s := &spindle{dir: fmt.Sprint("/disk", i)}
		host.Plug(simulated.NewDisk(s.dir, 512<<20))
		c.Mountpaths = append(c.Mountpaths, s.dir+"/data")
		own = append(own, s)
	}
	if h.indexDir {
		c.IndexDir = "/indexes"
		host.Plug(simulated.NewDisk(c.IndexDir, 512<<20))
		own = append(own, &spindle{dir: c.IndexDir})
	}
	check(h.t, c.Validate())
	h.configs = append(h.configs, c)
	h.spindles = append(h.spindles, own...)
	machine := host.Start(h.t.Context()).Machine()
	machine.FS = disktest.NewFaulty(machine.FS, func(op disk.Op) error {
		for _, s := range own {
			if strings.HasPrefix(op.Name, s.dir) {
				return s.access(op)
			}
		}
		return nil
	})
	log := slog.New(slog.NewTextHandler(os.Stdout, nil)).With("host", host.IP())
	go func() {
		err := node.Run(h.t.Context(), c, node.Surroundings{Machine: machine, Log: log, Announce: io.Discard, Version: "simulated"})
		h.t.Errorf("node %s has ended: %v", host.IP(), err)
	}()
}

// RoundTrip implements http.RoundTripper.
func (h *home) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := h.http.Transport.RoundTrip(r)
	if h.strict && (err != nil || response.StatusCode >= http.StatusInternalServerError) {
		h.t.Errorf("%s %s at %s: got %v, %v", r.Method, r.URL, time.Now().Format(time.TimeOnly), response, err)
	}
	return response, err
}

func (h *home) set(key, value string) {
	h.t.Helper()
	_, err := h.ChangeConfig(h.t.Context(), api.SettingsChange{key: &value})
	check(h.t, err)
}

func (h *home) put(key string, size int) error {
	body := make([]byte, size)
	_, _ = rand.Read(body) // it never fails
	_, err := h.Put(h.t.Context(), "photos", key, bytes.NewReader(body), int64(size), nil)
	return err
}

func (h *home) get(key string) error {
	_, body, err := h.Get(h.t.Context(), "photos", key, nil)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	_, err = io.Copy(io.Discard, body)
	return err
}

// scrape does what a monitor does, and returns the metrics of all nodes.
func (h *home) scrape() string {
	h.t.Helper()
	var all strings.Builder
	for _, c := range h.configs {
		for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
			r, err := http.NewRequestWithContext(h.t.Context(), http.MethodGet, "http://"+c.Admin+path, nil)
			check(h.t, err)
			r.Header.Set("Authorization", "Bearer "+homeSecret)
			response, err := h.http.Do(r)
			check(h.t, err)
			_, err = io.Copy(&all, response.Body)
			check(h.t, err)
			check(h.t, response.Body.Close())
			if response.StatusCode != http.StatusOK {
				h.t.Fatalf("GET %s: got %s", r.URL, response.Status)
			}
		}
	}
	return all.String()
}

// fallAsleep waits until all disks have stopped, and resets their counts.
func (h *home) fallAsleep() {
	h.t.Helper()
	h.take()
	for range 10 {
		pass(spinDownAfter + time.Second)
		if ops, _ := h.take(); len(ops) == 0 {
			return
		}
	}
	pass(spinDownAfter)
	ops, _ := h.take()
	h.t.Fatalf("the disks do not fall asleep: %s", describe(ops))
}

// take is spindle.take for all disks.
func (h *home) take() (ops []disk.Op, spinUps int) {
	for _, s := range h.spindles {
		own, ups := s.take()
		ops = append(ops, own...)
		spinUps += ups
	}
	return ops, spinUps
}

func describe(ops []disk.Op) string {
	text := fmt.Sprint(len(ops), " operations")
	for _, op := range ops[:min(len(ops), 20)] {
		text += fmt.Sprintf("\n%s %s", op.Kind, op.Name)
	}
	return text
}
