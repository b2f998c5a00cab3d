package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/bench"
)

// Options describe a comparison. Start from Default.
type Options struct {
	Program  string   // the ais binary
	Peers    string   // directory with minio, garage, weed and bare
	Dir      string   // on the disk to measure
	Port     int      // the first of Ports ports on loopback
	Systems  []string // a product and its shape, such as ais3 or ais1x4
	Rows     []string
	Rounds   int
	Duration time.Duration // of one row
	Progress io.Writer

	MinIOHost net.IP // on which distributed MinIO listens
	// Certify writes a self-signed certificate and its key into dir, and returns their paths. MinIO needs it for HTTPS.
	Certify func(dir string, host net.IP) (certificate, key string, err error)
}

// Ports is how many consecutive ports a system may use.
const Ports = 10 * nodesMax

const nodesMax = 8

// Default returns the options of the published comparison.
func Default() Options {
	o := Options{Peers: "bin/_tools/peers/bin", Dir: ".", Port: 19000, Rounds: 3, Duration: 3 * time.Second, Progress: io.Discard, MinIOHost: net.IPv4(127, 0, 0, 1),
		Systems: []string{"ais1", "minio1", "ais3", "aisdefault3", "miniod3", "garage3", "weed3", "aisec3", "aisplain3", "aisecplain3", "aisectls3", "miniodtls3", "bare1", "bare3", "barec3",
			"ais1x4", "aiscopies1x4", "minio1x4", "aistls1x4", "miniotls1x4", "ais4x1", "aiscopies4x1", "minio4x1", "aistls4x1", "miniotls4x1"}}
	for _, r := range rows {
		o.Rows = append(o.Rows, r.name)
	}
	return o
}

// row is one load. Rows with the same prefix share their objects.
type row struct {
	name, prefix string
	op           bench.Operation
	size, keys   int64
	conns        int
}

// Reads use few enough objects to stay in the page cache, and writes so many keys that none is overwritten.
var rows = []row{
	{"get-4KiB", "small/", bench.Get, 4 << 10, 5000, 16},
	{"list", "small/", bench.List, 4 << 10, 5000, 8},
	{"put-4KiB", "new-small/", bench.Put, 4 << 10, 1 << 30, 16},
	{"copy-4KiB", "source/", bench.Copy, 4 << 10, 1000, 16},
	{"get-1MiB", "medium/", bench.Get, 1 << 20, 150, 16},
	{"put-1MiB", "new-medium/", bench.Put, 1 << 20, 1 << 30, 16},
	{"get-64MiB", "large/", bench.Get, 64 << 20, 12, 4},
	{"range-1MiB", "large/", bench.Range, 64 << 20, 12, 16},
	{"copy-64MiB", "large/", bench.Copy, 64 << 20, 12, 4},
	{"put-64MiB", "new-large/", bench.Put, 64 << 20, 1 << 30, 4},
}

// duration lengthens the rows of large objects, so that they have about 50 operations by default.
func (r row) duration(usual time.Duration) time.Duration {
	switch {
	case r.size < 64<<20 || r.op == bench.Range:
		return usual
	case r.op == bench.Put:
		return 4 * usual
	}
	return 2 * usual
}

func (r row) title() string {
	switch r.op {
	case bench.List:
		return "LIST 1,000 keys"
	case bench.Range:
		return "GET range of " + bench.Bytes(bench.RangeBytes)
	}
	return strings.ToUpper(string(r.op)) + " " + bench.Bytes(r.size)
}

// system is a product on some nodes and disks.
type system struct {
	product string // a key of products
	shape
}

// onNodes returns a product on nodes with one disk each.
func onNodes(product string, nodes int) system { return system{product, shape{nodes: nodes}} }

// as returns another product on the same hardware.
func (s system) as(product string) system { return system{product, s.shape} }

var products = map[string]string{"ais": "ais", "aisdefault": "ais, three copies", "aisec": "ais, erasure-coded", "minio": "MinIO", "garage": "Garage", "weed": "SeaweedFS",
	"miniod": "MinIO cluster", "aisectls": "ais, coded, HTTPS", "miniodtls": "MinIO cluster, HTTPS",
	"aisplain": "ais, plain", "aisecplain": "ais, coded, plain",
	"aiscopies": "ais, three copies", "aistls": "ais, HTTPS", "miniotls": "MinIO, HTTPS",
	"bare": "the bare server", "barec": "the bare server"}

func (s system) String() string { return s.product + s.shape.String() }

func (s system) isAIS() bool { return strings.HasPrefix(s.product, "ais") }

// isPlain reports whether the system is ais with cluster.encrypt_data=false.
func (s system) isPlain() bool { return strings.HasSuffix(s.product, "plain") }

// hasDefaultPolicy reports whether the system is ais with the policy auto, which is a code on these shapes.
func (s system) hasDefaultPolicy() bool {
	return s.survivesTwo() && (s.product == "ais" || s.product == "aistls")
}

// copies returns how many replicas ais stores without the default policy. All but aisdefault survive as much as the peers.
func (s system) copies() int {
	if s.product == "aisdefault" || s.product == "aiscopies" {
		return 3
	}
	return 2
}

func (s system) isCoded() bool { return strings.HasPrefix(s.product, "aisec") || s.hasDefaultPolicy() }

func (s system) isMinIO() bool { return strings.HasPrefix(s.product, "minio") }

// isMinIOCluster reports whether the system is MinIO with a process for each node.
func (s system) isMinIOCluster() bool {
	return strings.HasPrefix(s.product, "miniod") || s.isMinIO() && s.survivesTwo() && s.nodes > 1
}

func (s system) usesTLS() bool { return strings.HasSuffix(s.product, "tls") }

func (s system) isPeer() bool { return !s.isAIS() && !s.isFloor() }

func parseSystem(name string) (system, error) {
	product := strings.TrimRight(name, "0123456789x")
	nodes, disks, _ := strings.Cut(name[len(product):], "x")
	s := system{product: product}
	s.nodes, _ = strconv.Atoi(nodes) // a malformed number does not come back from String
	s.disks, _ = strconv.Atoi(disks)
	switch {
	case products[product] == "" || s.nodes < 1 || s.nodes > nodesMax || s.String() != name:
		return s, ais.Errorf(ais.Invalid, "system %q: want ais, aisdefault, aisplain, aisec, aisecplain, aisectls, minio, miniod, miniodtls, garage, weed, bare or barec, followed by 1 to %d nodes, such as ais3; or ais, aiscopies, aistls, minio or miniotls, followed by nodes and disks, such as ais1x4", name, nodesMax)
	case !s.survivesTwo() && (s.isCoded() || s.isMinIOCluster()) && s.nodes < 3:
		return s, ais.Errorf(ais.Invalid, "system %s: ec=2+1 needs at least three nodes", name)
	}
	return s, s.checkDisks()
}

// Validate reports the first option that cannot work, with kind Invalid.
func (o *Options) Validate() error {
	_, _, err := o.parse()
	return err
}

func (o *Options) parse() (systems []system, loads []row, err error) {
	switch {
	case len(o.Systems) == 0 || len(o.Rows) == 0:
		return nil, nil, ais.Errorf(ais.Invalid, "name at least one system and one row")
	case o.Rounds < 1 || o.Duration <= 0:
		return nil, nil, ais.Errorf(ais.Invalid, "%d rounds of %s: want at least one round and a positive duration", o.Rounds, o.Duration)
	case o.Port < 1 || o.Port > 65536-Ports:
		return nil, nil, ais.Errorf(ais.Invalid, "port %d: want 1 to %d", o.Port, 65536-Ports)
	}
	for _, name := range o.Systems {
		s, err := parseSystem(name)
		if err != nil {
			return nil, nil, err
		}
		if !slices.Contains(systems, s) {
			systems = append(systems, s)
		}
	}
	for _, name := range o.Rows {
		i := slices.IndexFunc(rows, func(r row) bool { return r.name == name })
		if i < 0 {
			return nil, nil, ais.Errorf(ais.Invalid, "row %q: want one of %s", name, strings.Join(Default().Rows, ", "))
		}
		if !slices.Contains(loads, rows[i]) {
			loads = append(loads, rows[i])
		}
	}
	return systems, loads, nil
}

// Run measures all systems. If some fail, it returns the figures of the others along with the error.
func Run(ctx context.Context, o Options) (*Result, error) {
	systems, loads, err := o.parse()
	if err != nil {
		return nil, err
	}
	for _, s := range systems {
		if _, err := o.program(s); err != nil {
			return nil, err
		}
	}
	result := &Result{Cores: runtime.NumCPU(), Rounds: o.Rounds, Seconds: o.Duration.Seconds(), systems: systems, rows: loads}
	var failures []error
	for round := range o.Rounds {
		rate, err := diskRate(ctx, o.Dir, o.Duration/2)
		if err != nil {
			return nil, fmt.Errorf("measure the disk: %w", err)
		}
		result.DiskMBPerSecond = append(result.DiskMBPerSecond, rate/1e6)
		o.note("round %d: the disk writes and syncs %.0f MB/s", round+1, rate/1e6)
		for i := range systems {
			s := systems[(i+round)%len(systems)]
			err := o.measure(ctx, s, loads, result)
			if ctx.Err() != nil {
				return nil, ais.Errorf(ais.Canceled, "stopped before the end: %w", ctx.Err())
			}
			if err != nil {
				o.note("%s failed: %v", s, err)
				failures = append(failures, fmt.Errorf("%s, round %d: %w", s, round+1, err))
			}
		}
	}
	return result, errors.Join(failures...)
}

func (o *Options) note(format string, args ...any) {
	_, _ = fmt.Fprintf(o.Progress, format+"\n", args...) // progress is not part of the result
}

// measure starts a system, runs every row against it and removes it.
func (o *Options) measure(ctx context.Context, s system, loads []row, result *Result) (err error) {
	dir, err := os.MkdirTemp(o.Dir, "bench-data.")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	// The servers are killed when the thread that started them ends.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	c, err := o.newCluster(s, dir)
	if err != nil {
		return err
	}
	defer c.stop()
	if err := c.start(ctx); err != nil {
		return fmt.Errorf("start: %w\n%s", err, c.logTail())
	}
	stored := map[string]bool{}
	for _, r := range loads {
		if !s.serves(r) {
			continue
		}
		p := c.plan(r)
		if r.op != bench.Put && !stored[r.prefix] {
			if err := c.store(ctx, p); err != nil {
				return fmt.Errorf("%s: store the objects: %w", r.name, err)
			}
			stored[r.prefix] = true
		}
		syscall.Sync() // the unsynced writes of one row must not slow the next
		p.Warmup, p.Duration = min(o.Duration/4, 500*time.Millisecond), r.duration(o.Duration)
		p.Preload = r.op != bench.Put && r.op != bench.List // a warm-up of fixed length would leave a slower system with a colder cache
		report, err := bench.Run(ctx, p)
		if err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
		result.Samples = append(result.Samples, Sample{System: s.String(), Row: r.name, Report: report})
		o.note("%s %s: %s/s, %s µs of CPU each", s, r.name, number(report.OpsPerSecond), number(report.ServerCPUPerOp))
	}
	return nil
}
