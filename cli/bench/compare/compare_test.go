package compare

import (
	"encoding/xml"
	"net"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/test/testport"
)

func exampleResult(t *testing.T) *Result {
	o := Default()
	o.Systems, o.Rows = []string{"ais1", "ais3", "aisec3", "minio3", "weed3"}, []string{"get-4KiB", "put-1MiB"}
	r := &Result{Cores: 2, Rounds: 3, Seconds: 3, DiskMBPerSecond: []float64{300, 500, 400}}
	var err error
	if r.systems, r.rows, err = o.parse(); err != nil {
		t.Fatal(err)
	}
	add := func(system, row string, cpu float64, rates ...float64) {
		for _, rate := range rates {
			r.Samples = append(r.Samples, Sample{system, row, &bench.Report{OpsPerSecond: rate, ServerCPUPerOp: cpu, Latency: bench.Latency{P99: 2500}}})
		}
	}
	add("ais1", "get-4KiB", 20, 40000)
	add("ais3", "get-4KiB", 30, 9000, 50000, 12000)
	add("aisec3", "get-4KiB", 60, 6000)
	add("minio3", "get-4KiB", 400, 2000)
	add("weed3", "get-4KiB", 300, 3000)
	add("ais3", "put-1MiB", 5000, 100)
	add("minio3", "put-1MiB", 9000, 125)
	return r
}

func TestTables(t *testing.T) {
	got := exampleResult(t).Markdown()
	for _, want := range []string{
		"400 MB/s of synced writes (300 to 500)",
		"| GET 4 KiB | 40,000 | – | – | 2.5 ms | – | 20 µs | – |\n",
		"| GET 4 KiB | 12,000 | 3,000 SeaweedFS | 4.00 | 2.5 ms | 2.5 ms | 30 µs | 300 µs | 1.50 |\n",
		"| PUT 1 MiB | 100 | 125 MinIO | **0.80** (slower) | 2.5 ms | 2.5 ms | 5.0 ms | 9.0 ms | – |\n",
		"| PUT 1 MiB | 105 | 210 | 52 % |\n",
		"| GET 4 KiB | 6,000 | 12,000 | 60 µs | 30 µs | 2.00 |\n",
		"| GET 4 KiB | ais3 | 12,000 | 9,000 to 50,000 |",
		"| PUT 1 MiB | weed3 | – | – | – | – | the run |\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from\n%s", want, got)
		}
	}
}

func TestHTTPSIsComparedWithHTTPS(t *testing.T) {
	r := exampleResult(t)
	for product, rate := range map[string]float64{"miniod": 1500, "aisectls": 5000, "miniodtls": 4000} {
		r.systems = append(r.systems, onNodes(product, 3))
		r.Samples = append(r.Samples, Sample{product + "3", "get-4KiB", &bench.Report{OpsPerSecond: rate}})
	}
	for _, want := range []string{"| 6,000 | 1,500 | 4.00 |", "| 5,000 | 4,000 | 1.25 |", "| 12,000 | 3,000 SeaweedFS |"} {
		if got := r.Markdown(); !strings.Contains(got, want) {
			t.Errorf("%q is missing from\n%s", want, got)
		}
	}
}

func TestPlainDataHasTablesOfItsOwn(t *testing.T) {
	r := exampleResult(t)
	for product, rate := range map[string]float64{"miniod": 1500, "aisplain": 15000, "aisecplain": 7500} {
		r.systems = append(r.systems, onNodes(product, 3))
		r.Samples = append(r.Samples, Sample{product + "3", "get-4KiB", &bench.Report{OpsPerSecond: rate}})
	}
	for _, want := range []string{"3 nodes, plain data", "| 15,000 | 3,000 SeaweedFS |", "| 7,500 | 1,500 | 5.00 |", "| 12,000 | 3,000 SeaweedFS |"} {
		if got := r.Markdown(); !strings.Contains(got, want) {
			t.Errorf("%q is missing from\n%s", want, got)
		}
	}
}

func TestShapesAreComparedWithTheirLike(t *testing.T) {
	r := exampleResult(t)
	rates := map[string]float64{"ais1x4": 9000, "minio1x4": 1500, "aiscopies1x4": 10000, "aistls1x4": 8000, "miniotls1x4": 1000,
		"ais4x1": 6000, "minio4x1": 500}
	for name, rate := range rates {
		s, err := parseSystem(name)
		if err != nil {
			t.Fatal(err)
		}
		r.systems = append(r.systems, s)
		r.Samples = append(r.Samples, Sample{name, "get-4KiB", &bench.Report{OpsPerSecond: rate}})
	}
	got := r.Markdown() + string(r.SVG())
	for _, want := range []string{
		"| 9,000 | 1,500 | 6.00 |", "| 9,000 | 10,000 | 0.90 |", "| 8,000 | 1,000 | 8.00 |", "| 6,000 | 500 | 12.00 |",
		"| GET 4 KiB | 40,000 | – | – |", // minio1x4 is no peer of ais1
		"### 1 node × 4 disks, the default policy against `copies=3`", ">4 nodes × 1 disk: operations per second<",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from\n%s", want, got)
		}
	}
}

func TestFloorTables(t *testing.T) {
	r := exampleResult(t)
	chart := r.SVG()
	r.systems = append(r.systems, onNodes("bare", 1), onNodes("bare", 3), onNodes("barec", 3))
	for name, cpu := range map[string]float64{"bare1": 5, "bare3": 10, "barec3": 16} {
		r.Samples = append(r.Samples, Sample{name, "get-4KiB", &bench.Report{OpsPerSecond: 24000, ServerCPUPerOp: cpu}})
	}
	got := r.Markdown()
	for _, want := range []string{
		"| GET 4 KiB | 12,000 | 3,000 SeaweedFS | 4.00 |", // the bare server is no peer
		"| GET 4 KiB | 24,000 | 8.00 | 0.50 | 10 µs | 5 µs | 2.00 | 1.25 |\n",
		"| GET 4 KiB | 16 µs | 10 µs | 1.60 | 1.20 |\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from\n%s", want, got)
		}
	}
	if !slices.Equal(r.SVG(), chart) {
		t.Error("the chart shows the bare server")
	}
}

func TestChartScalesBarsToTheFastest(t *testing.T) {
	var chart struct {
		Bars []struct {
			Width int `xml:"width,attr"`
		} `xml:"rect"`
	}
	if err := xml.Unmarshal(exampleResult(t).SVG(), &chart); err != nil {
		t.Fatal(err)
	}
	var got []int
	for _, bar := range chart.Bars {
		got = append(got, bar.Width)
	}
	if want := []int{240, 0, 240, 120, 40, 60, 192, 0, 240, 0}; !slices.Equal(got, want) {
		t.Errorf("got widths %v, want %v", got, want)
	}
}

func TestInvalidOptions(t *testing.T) {
	for name, change := range map[string]func(*Options){
		"unknown product": func(o *Options) { o.Systems = []string{"ceph3"} },
		"no node count":   func(o *Options) { o.Systems = []string{"ais"} },
		"too few to code": func(o *Options) { o.Systems = []string{"aisec2"} },
		"too few disks":   func(o *Options) { o.Systems = []string{"ais1x3"} },
		"no disk":         func(o *Options) { o.Systems = []string{"ais4x0"} },
		"nodes and disks": func(o *Options) { o.Systems = []string{"minio2x2"} },
		"needless disks":  func(o *Options) { o.Systems = []string{"garage4x1"} },
		"unnamed disks":   func(o *Options) { o.Systems = []string{"aiscopies4"} },
		"no system":       func(o *Options) { o.Systems = nil },
		"unknown row":     func(o *Options) { o.Rows = []string{"get-2KiB"} },
		"no round":        func(o *Options) { o.Rounds = 0 },
		"last port":       func(o *Options) { o.Port = 65535 },
	} {
		o := Default()
		change(&o)
		if err := o.Validate(); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%s: got %v, want Invalid", name, err)
		}
	}
}

func TestPortInUseIsRefused(t *testing.T) {
	o := Default()
	o.Program, o.Port = os.Args[0], testport.Take(t, 10)
	l, err := net.Listen("tcp", (&cluster{host: net.IPv4(127, 0, 0, 1), port: o.Port}).address(3))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	if _, err := o.newCluster(onNodes("ais", 1), t.TempDir()); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("got %v, want Unavailable", err)
	}
}
