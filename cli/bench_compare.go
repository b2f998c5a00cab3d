//go:build linux

package cli

import (
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/internal/compare"
)

func newBenchCompare(s Surroundings, g *globals) *cobra.Command {
	o := compare.Default()
	var chart string
	c := &cobra.Command{
		Use:   "compare",
		Short: "Measure ais beside MinIO, Garage and SeaweedFS on this machine",
		Long: `Start each system in turn on loopback, run the same loads against it, and print Markdown tables of the medians.
A system is ais, aisec (ais with ec=2+1), minio, garage or weed, followed by its number of nodes.
bare and barec are a server that does only the unavoidable work, with two copies and with one.
The data needs up to 10 GB in --dir and is removed afterwards. 'make compare' installs the other servers.`,
		Example: `  ais bench compare --systems ais1,ais3 --rows get-4KiB,put-4KiB --rounds 1`,
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			if err := o.Validate(); err != nil {
				return usageError{err}
			}
			if err := thisProgram(&o.Program); err != nil {
				return err
			}
			o.Progress = s.Stderr
			result, failed := compare.Run(c.Context(), o)
			if result == nil {
				return failed
			}
			if g.json {
				err = printJSON(s.Stdout, result)
			} else {
				_, err = io.WriteString(s.Stdout, result.Markdown())
			}
			if chart != "" {
				err = errors.Join(err, os.WriteFile(chart, result.SVG(), 0o644))
			}
			return errors.Join(failed, err)
		},
	}
	f := c.Flags()
	f.StringSliceVar(&o.Systems, "systems", o.Systems, "systems to measure")
	f.StringSliceVar(&o.Rows, "rows", o.Rows, "loads to run")
	f.IntVar(&o.Rounds, "rounds", o.Rounds, "how often to measure each system")
	f.DurationVar(&o.Duration, "duration", o.Duration, "how long to measure each row")
	f.StringVar(&chart, "chart", "", "write a bar chart to this SVG file")
	f.StringVar(&o.Dir, "dir", o.Dir, "directory on the disk to measure")
	f.IntVar(&o.Port, "port", o.Port, "first port to use; each node takes ten")
	f.StringVar(&o.Peers, "peers", o.Peers, "directory with the programs minio, garage, weed and bare")
	f.StringVar(&o.Program, "ais", "", "ais binary to measure (default: this one)")
	return c
}
