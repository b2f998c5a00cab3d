//go:build linux

package cli

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/thrash"
)

func newBenchCluster(s Surroundings, g *globals) *cobra.Command {
	o := thrash.DefaultFigures()
	c := &cobra.Command{
		Use:   "cluster",
		Short: "Measure how a local cluster handles a join, a removal, a failure and a restart",
		Long: `Run a cluster on this machine, store objects in it, and measure four changes: a target joins while the
cluster is idle; a target is decommissioned under light load; a target is killed under light load and
marked out; all nodes are killed and restarted. After each change, 'ais audit' must pass.

Progress goes to stderr, and the result to stdout as a Markdown table.`,
		Example: `  ais bench cluster
  ais bench cluster --objects 10000 --size 64KiB --dir /data/figures --set rebalance.multiplier=4`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.Progress = s.Stderr
			if err := thisProgram(&o.Program); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return usageError{err}
			}
			r, err := thrash.Measure(c.Context(), o)
			if r == nil {
				return err
			}
			if g.json {
				return joinErrors(err, json.NewEncoder(s.Stdout).Encode(r))
			}
			return joinErrors(err, r.Print(s.Stdout))
		},
	}
	f := c.Flags()
	f.IntVar(&o.Nodes, "nodes", o.Nodes, "initial number of targets, in addition to one proxy that is the primary")
	f.IntVar(&o.Objects, "objects", o.Objects, "number of objects to store first")
	f.Var(bytesFlag{&o.Size}, "size", "size of an object")
	f.IntVar(&o.Copies, "copies", o.Copies, "copies of each object")
	f.IntVar(&o.Conns, "conns", o.Conns, "concurrent requests while storing the objects")
	f.IntVar(&o.Rate, "rate", o.Rate, "requests per second of the light load")
	f.DurationVar(&o.Idle, "idle", o.Idle, "how long to run the light load on the unchanged cluster, as a baseline")
	f.DurationVar(&o.OutAfter, "out-after", o.OutAfter, "value of cluster.out_after during the run")
	f.StringArrayVar(&o.Settings, "set", nil, "cluster configuration as KEY=VALUE; may be repeated")
	f.StringVar(&o.Dir, "dir", "", "directory for data and logs, kept after the run (default: a temporary directory)")
	f.StringVar(&o.Program, "ais", "", "the ais binary that runs the nodes (default: this one)")
	return c
}
