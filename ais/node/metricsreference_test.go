package node

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

//go:generate go test -run TestMetricsReference . -update

var update = flag.Bool("update", false, "rewrite docs/reference/metrics.md")

const metricsIntro = `# Metrics

<!-- Generated from the code by "make generate". Do not edit. -->

Each node serves these metrics at ` + "`/metrics`" + ` on its admin port, together with the standard ` + "`go_*` and `process_*`" + ` metrics.
[Monitoring](../guides/monitor.md) explains scraping and alerts. [Concepts](../concepts.md) and the [glossary](glossary.md) define the terms.

A name that ends in ` + "`_total`" + ` is a counter, one in ` + "`_duration_seconds`" + ` a histogram, and any other a gauge unless noted. Labels are in braces.
Counters restart from 0 with the node. Metrics about disks, storage and rebalances exist only on targets, and ` + "`ais_bucket_*`" + ` only on
voters: the proxies that elect the primary. The label ` + "`mountpath`" + ` is the id of a disk.
A series for a bucket, an operation, a webhook or an event may appear only once there is one.
`

// metricSections groups metrics by the word after "ais_". The first section takes all that no other lists.
var metricSections = [...][2]string{
	{"Cluster", ""},
	{"Client requests", "batch client front gateway member"},
	{"Audit log and events", "audit events"},
	{"Redundancy", "bucket inspect rebalance repair replication resilver takeover"},
	{"Cached buckets", "cache"},
	{"Memory", "memory"},
	{"Disks", "mountpath"},
	{"Storage", "store"},
	{"Erasure coding", "coded"},
	{"Jobs", "jobs"},
	{"Traffic between nodes", "consensus gossip join messages transport"},
}

// TestMetricsReference compares the reference page with what a running node has registered.
func TestMetricsReference(t *testing.T) {
	n := openKeyNode(t, (*node).openAndServe)
	unsignedStatus(t, n.cfg.Listen, "/_healthz", "node", nil)
	types := map[string]string{}
	n.eventually("the metrics of disks and requests", func() bool {
		families, err := n.metrics.Gather()
		mustSucceed(t, err)
		for _, f := range families {
			types[f.GetName()] = strings.ToLower(f.GetType().String())
		}
		return types["ais_mountpath_operations_total"] != "" && types["ais_front_request_duration_seconds"] != ""
	})
	want := metricsPage(metricRows(t, n.metrics, types))
	const path = "../../docs/reference/metrics.md"
	if *update {
		mustSucceed(t, os.WriteFile(path, []byte(want), 0o644))
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s is out of date (%v): run `go test ./ais/node -run TestMetricsReference -update`", path, err)
	}
}

// metricRows returns a table row for each metric of ais, by name. A row states the type only if the name does not tell it.
func metricRows(t *testing.T, registry *prometheus.Registry, types map[string]string) map[string]string {
	descs := make(chan *prometheus.Desc, 10000)
	registry.Describe(descs)
	close(descs)
	pattern := regexp.MustCompile(`fqName: "(\w+)", help: ("(?:[^"\\]|\\.)*"),.* constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}`)
	rows := map[string]string{}
	for desc := range descs {
		m := pattern.FindStringSubmatch(desc.String())
		if m == nil {
			t.Fatalf("cannot parse %s", desc)
		}
		name := m[1]
		if !strings.HasPrefix(name, "ais_") {
			continue
		}
		help, err := strconv.Unquote(m[2])
		mustSucceed(t, err)
		if strings.HasPrefix(name, "ais_bucket_") {
			help = strings.TrimSuffix(help, " Only voters report it.") // the introduction says so
		}
		var labels []string
		for label := range strings.FieldsFuncSeq(m[3]+","+m[4], func(c rune) bool { return c == ',' }) {
			label, _, _ = strings.Cut(label, "=")
			labels = append(labels, label)
		}
		if got := types[name]; got != "" && got != typeByName(name) {
			help += " It is a " + got + "."
		}
		series := name
		if len(labels) > 0 {
			series += "{" + strings.Join(labels, ",") + "}"
		}
		rows[name] = fmt.Sprintf("| `%s` | %s |\n", series, help)
	}
	return rows
}

func typeByName(name string) string {
	switch {
	case strings.HasSuffix(name, "_total"):
		return "counter"
	case strings.HasSuffix(name, "_duration_seconds"):
		return "histogram"
	}
	return "gauge"
}

func metricsPage(rows map[string]string) string {
	var tables [len(metricSections)]string
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		word := strings.Split(name, "_")[1]
		tables[max(slices.IndexFunc(metricSections[:], func(s [2]string) bool { return slices.Contains(strings.Fields(s[1]), word) }), 0)] += rows[name]
	}
	page := metricsIntro
	for i, s := range metricSections {
		page += "\n## " + s[0] + "\n\n| metric | meaning |\n|---|---|\n" + tables[i]
	}
	return page
}
