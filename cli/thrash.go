//go:build linux

package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/thrash"
)

func newThrash(s Surroundings, g *globals) *cobra.Command {
	o := thrash.Default()
	nemeses := strings.Join(o.Nemeses, ",")
	c := &cobra.Command{
		Use:   "thrash",
		Short: "Test a local cluster under load and faults, and verify every response",
		Long: `Run a cluster on this machine under client load while nodes are killed, paused, partitioned and run out of
space. Every response is verified: the content, the history of each key, and each listing. At the end, all
faults are healed, all objects are read from every node, and 'ais audit' runs. The seed determines the
operations and faults, but not their timing. The exit code is 1 if a check fails.

With --disk-size, it runs the space cycle instead: on small filesystems it fills the cluster, restarts it, deletes,
converts, replaces a disk and fills it again. That needs root.

With --two-sites, two clusters replicate to each other while clients write at both, nodes are killed and the link
breaks. They must end equal.

Progress goes to stderr every ten seconds, and the result to stdout.`,
		Example: `  ais thrash --seed 7
  ais thrash --seed 7 --duration 2h --nemeses kill,partition --dir /data/thrash --keep
  ais thrash --nodes 3 --disk-size 256MiB --policy ec=4+2`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.Progress = s.Stderr
			o.Nemeses = strings.FieldsFunc(nemeses, func(r rune) bool { return r == ',' || r == ' ' })
			if err := thisProgram(&o.Program); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return usageError{err}
			}
			r, err := thrash.Run(c.Context(), o)
			if r == nil {
				return err
			}
			if g.json {
				err = joinErrors(err, json.NewEncoder(s.Stdout).Encode(r))
			} else {
				err = joinErrors(err, r.Print(s.Stdout))
			}
			if err == nil && r.Failed() {
				err = ais.Errorf(ais.Corrupt, "seed %d: %s", o.Seed, r.Summary())
			}
			return err
		},
	}
	f := c.Flags()
	f.DurationVar(&o.Think, "think", 0, "pause of each client between requests, to limit the load of a long run")
	f.IntVar(&o.Faults, "faults", 0, "continue past --duration until this many faults have been injected")
	f.IntVar(&o.DataFaults, "data-faults", 0, "continue past --duration until this many faults have damaged or removed data")
	f.DurationVar(&o.Span, "span", 0, "longest time for which a fault is held (default 20s)")
	f.DurationVar(&o.Gap, "gap", 0, "longest pause between two attempts at a fault (default 6s, or 1m with --two-sites)")
	f.DurationVar(&o.Settle, "settle", 0, "if no map has settled for this long, pause the faults until one does (default: never)")
	f.IntVar(&o.Port, "port", 0, "first of the 120 ports that the nodes use (default: any free range)")
	f.Uint64Var(&o.Seed, "seed", o.Seed, "random seed for keys, sizes, requests and faults")
	f.DurationVar(&o.Duration, "duration", o.Duration, "how long to run load and faults, excluding recovery and the final checks")
	f.IntVar(&o.Nodes, "nodes", o.Nodes, "initial number of nodes")
	f.IntVar(&o.Clients, "clients", o.Clients, "number of clients, each with one request in flight")
	f.IntVar(&o.Devices, "devices", 0, "number of block devices that iSCSI initiators write, discard, snapshot and verify")
	f.IntVar(&o.Disks, "mountpaths", 0, "mountpaths of each node (default: as many as the faults need)")
	f.Var(bytesFlag{&o.DiskSize}, "disk-size", "run the space cycle on filesystems of this size, in place of the load and faults")
	f.StringVar(&o.Policy, "policy", "", "bucket policy of the space cycle (default copies=2)")
	f.BoolVar(&o.TwoSites, "two-sites", false, "run two clusters of --nodes each that replicate to each other")
	f.StringVar(&nemeses, "nemeses", nemeses, "comma-separated faults to inject: "+strings.Join(thrash.Nemeses(), ", ")+", all; \"\" is none")
	f.StringVar(&o.Dir, "dir", "", "directory for data and logs, kept after the run (default: a temporary directory, kept if a check fails)")
	f.BoolVar(&o.Keep, "keep", false, "keep the temporary directory even if the run passes")
	f.StringVar(&o.Program, "ais", "", "the ais binary that runs the nodes (default: this one)")
	return c
}

// thisProgram makes the program that runs the nodes this one, unless another was named.
func thisProgram(program *string) (err error) {
	if *program == "" {
		*program, err = os.Executable()
	}
	return err
}

// joinErrors is the first error.
func joinErrors(first, second error) error {
	if first != nil {
		return first
	}
	if second != nil {
		return fmt.Errorf("print the report: %w", second)
	}
	return nil
}
