package cli

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

func newShowPerformance(s Surroundings, g *globals) *cobra.Command {
	var interval time.Duration
	var refresh bool
	c := &cobra.Command{
		Use:   "performance [NODE]",
		Short: "Show request rates, throughput, latency and errors",
		Long: `Measure the client requests of each node over an interval. This needs the policy monitor.

A request counts when it finishes, on the node that the client connected to. IN/S and OUT/S are bytes from and to
clients. Latency includes the transfer of the body; P50 and P99 are estimates. 4XX and 5XX count the failed requests
of the interval.`,
		Example: "  ais show performance --interval 10s\n  ais show performance --refresh --json",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if interval <= 0 {
				return usagef("--interval %s: use a positive duration, such as 5s", interval)
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			view := performanceView{s: s, g: g, r: r, interval: interval, refresh: refresh}
			if len(args) == 1 {
				n, err := r.node(c.Context(), args[0])
				if err != nil {
					return err
				}
				view.node = n.ID
			}
			if !g.json && !g.noHeaders {
				r.learnHosts(c.Context())
			}
			return view.run(c.Context())
		},
	}
	c.Flags().DurationVar(&interval, "interval", 2*time.Second, "how long to measure")
	c.Flags().BoolVar(&refresh, "refresh", false, "print a report after every interval until interrupted")
	c.ValidArgsFunction = completeArgs(g, completeNode)
	return c
}

// performanceView samples the counters of the cluster and prints their differences.
type performanceView struct {
	s        Surroundings
	g        *globals
	r        *remote
	node     string // "": all
	interval time.Duration
	refresh  bool
}

func (v *performanceView) run(ctx context.Context) error {
	before, err := v.r.Performance(ctx)
	if err != nil {
		return err
	}
	for flow.Sleep(ctx, v.interval) == nil {
		after, err := v.r.Performance(ctx)
		switch {
		case ctx.Err() != nil:
		case v.refresh && ais.IsKind(err, ais.Unavailable):
			notice(v.s.Stderr, "no sample: %s", printable(err.Error()))
		case err != nil:
			return err
		default:
			if err := v.print(comparePerformance(before, after, v.node)); err != nil || !v.refresh {
				return err
			}
			before = after
		}
	}
	if v.refresh {
		return nil
	}
	return ctx.Err()
}

func (v *performanceView) print(report performanceReport) error {
	report.Time = time.Now().UTC()
	if v.g.json {
		return printJSON(v.s.Stdout, report)
	}
	if v.refresh && !v.g.noHeaders {
		notice(v.s.Stdout, "\n%s", moment(report.Time))
	}
	t := table{headers: []string{"NODE", "OPS/S", "IN/S", "OUT/S", "MEAN", "P50", "P99", "4XX", "5XX"}}
	row := func(name string, r *rates) {
		t.add(name, strconv.FormatFloat(r.Operations, 'f', 1, 64), v.g.units.size(int64(r.Received)), v.g.units.size(int64(r.Sent)),
			formatLatency(r.Mean), formatLatency(r.P50), formatLatency(r.P99), fmt.Sprint(r.ClientErrors), fmt.Sprint(r.ServerErrors))
	}
	for _, n := range report.Nodes {
		if n.rates != nil {
			row(n.Node, n.rates)
			continue
		}
		t.add(n.Node, "-", "-", "-", "-", "-", "-", "-", "-")
		notice(v.s.Stderr, "node %s: %s", v.g.hosts.annotate(printable(n.Node)), printable(n.Error))
	}
	if v.node == "" {
		row("TOTAL", &report.Total)
	}
	v.g.addHosts(&t, "NODE")
	return t.print(v.s.Stdout, !v.g.noHeaders)
}

func formatLatency(seconds float64) string {
	switch {
	case seconds == 0:
		return "-"
	case seconds < 1:
		return strconv.FormatFloat(seconds*1000, 'f', 2, 64) + "ms"
	}
	return strconv.FormatFloat(seconds, 'f', 2, 64) + "s"
}

// performanceReport is the output of one interval.
type performanceReport struct {
	Time  time.Time   `json:"time"`
	Nodes []nodeRates `json:"nodes"`
	Total rates       `json:"total"`
}

// nodeRates has either rates or an error.
type nodeRates struct {
	Node  string `json:"node"`
	Error string `json:"error,omitempty"`
	*rates
}

type rates struct {
	Requests     uint64  `json:"requests"`
	Operations   float64 `json:"operations_per_second"`
	Received     float64 `json:"received_bytes_per_second"`
	Sent         float64 `json:"sent_bytes_per_second"`
	Mean         float64 `json:"latency_mean_seconds"`
	P50          float64 `json:"latency_p50_seconds"`
	P99          float64 `json:"latency_p99_seconds"`
	ClientErrors uint64  `json:"client_errors"`
	ServerErrors uint64  `json:"server_errors"`

	seconds float64
	buckets map[float64]uint64 // by upper bound
}

// comparePerformance computes what happened between two samples, on one node or on all ("").
func comparePerformance(before, after *api.Performance, node string) performanceReport {
	report := performanceReport{Nodes: []nodeRates{}}
	for _, now := range after.Nodes {
		if node != "" && now.Node != node {
			continue
		}
		row := nodeRates{Node: now.Node, Error: now.Error}
		i := slices.IndexFunc(before.Nodes, func(c api.NodeCounters) bool {
			return c.Node == now.Node && c.Started.Equal(now.Started) && c.UptimeSeconds < now.UptimeSeconds && len(c.Latency) == len(now.Latency)
		})
		switch {
		case now.Error != "":
		case i < 0:
			row.Error = "it was restarted or unreachable during the interval"
		default:
			row.rates = &rates{}
			row.add(&before.Nodes[i], &now)
			report.Total.add(&before.Nodes[i], &now)
		}
		report.Nodes = append(report.Nodes, row)
	}
	return report
}

// add includes the difference between two samples of one node, timed by that node's clock.
func (r *rates) add(before, after *api.NodeCounters) {
	elapsed := after.UptimeSeconds - before.UptimeSeconds
	r.Requests += after.Requests - before.Requests
	r.Operations += float64(after.Requests-before.Requests) / elapsed
	r.Received += float64(after.ReceivedBytes-before.ReceivedBytes) / elapsed
	r.Sent += float64(after.SentBytes-before.SentBytes) / elapsed
	r.ClientErrors += after.ClientErrors - before.ClientErrors
	r.ServerErrors += after.ServerErrors - before.ServerErrors
	r.seconds += after.LatencySeconds - before.LatencySeconds
	if r.buckets == nil {
		r.buckets = map[float64]uint64{}
	}
	for i, b := range after.Latency {
		r.buckets[b.UpToSeconds] += b.Requests - before.Latency[i].Requests
	}
	if r.Requests > 0 {
		r.Mean, r.P50, r.P99 = r.seconds/float64(r.Requests), r.quantile(0.5), r.quantile(0.99)
	}
}

// quantile interpolates within the bucket that holds the request of that rank.
func (r *rates) quantile(q float64) float64 {
	rank, lower := q*float64(r.Requests), 0.0
	for _, upper := range slices.Sorted(maps.Keys(r.buckets)) {
		n := float64(r.buckets[upper])
		if rank <= n {
			return lower + (upper-lower)*rank/n
		}
		rank, lower = rank-n, upper
	}
	return lower
}
