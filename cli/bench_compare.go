//go:build linux

package cli

import (
	"errors"
	"io"
	"net"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/bench/compare"
)

func newBenchCompare(s Surroundings, g *globals) *cobra.Command {
	o := compare.Default()
	var chart string
	c := &cobra.Command{
		Use:   "compare",
		Short: "Measure ais beside MinIO, Garage and SeaweedFS on this machine",
		Long: `Start each system in turn on loopback, run the same loads against it, and print Markdown tables of the medians.
A system is ais (copies=2), aisdefault (copies=3), aisec (ec=2+1), minio (one process), miniod (distributed), garage or weed,
followed by its number of nodes. aisectls and miniodtls use HTTPS. aisplain and aisecplain
have cluster.encrypt_data=false.
bare and barec are a server that does only the unavoidable work, with two copies and with one.
With nodes and disks, as in ais1x4 or ais4x1, a system survives the loss of two disks: ais (the default policy),
aiscopies (copies=3), minio (parity 2), and aistls and miniotls, which use HTTPS.
The data needs up to 30 GB in --dir and is removed afterwards. 'make compare' installs the other servers.`,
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
			o.Certify = func(dir string, host net.IP) (string, string, error) {
				t, err := devCertificate(dir, true, time.Now(), host)
				return t.certificate, t.key, err
			}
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
	f.DurationVar(&o.Duration, "duration", o.Duration, "how long to measure each row; GETs of 64 MiB take twice as long, and PUTs four times")
	f.StringVar(&chart, "chart", "", "write a bar chart to this SVG file")
	f.StringVar(&o.Dir, "dir", o.Dir, "directory on the disk to measure")
	f.IntVar(&o.Port, "port", o.Port, "first port to use; each node takes ten")
	f.IPVar(&o.MinIOHost, "minio-host", o.MinIOHost, "address of this machine for distributed MinIO, which refuses loopback in a container")
	f.StringVar(&o.Peers, "peers", o.Peers, "directory with the programs minio, garage, weed and bare")
	f.StringVar(&o.Program, "ais", "", "ais binary to measure (default: this one)")
	return c
}
