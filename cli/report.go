package cli

import (
	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/internal/bugreport"
	"github.com/ais/ais/internal/plural"
)

func newReport(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "report FILE|-",
		Short: "Write an archive for a bug report",
		Long: `Write a .tar.gz with the status, map, buckets, jobs and 'ais top', and with each node's configuration, last
1000 log messages, metrics and goroutines. It works without a quorum, and lists what it could not read in
missing.txt. This needs the policy monitor.

The archive holds no secret keys, passwords, tokens or object contents. It does name hosts, clients, users,
buckets and some objects.`,
		Example: "  ais cluster report report.tar.gz",
		Args:    cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			report, err := bugreport.Collect(c.Context(), r.Client, thisBuild())
			if err != nil {
				return err
			}
			if n := len(report.Missing); n > 0 {
				notice(s.Stderr, "the report lacks %s, such as %s", plural.Of(int64(n), "part"), printable(report.Missing[0]))
			}
			if args[0] == "-" {
				_, err = s.Stdout.Write(report.Archive)
				return err
			}
			if err := replaceFile(args[0], report.Archive, 0o600); err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, map[string]any{"file": args[0], "missing": append([]string{}, report.Missing...)})
			}
			notice(s.Stdout, "report of %s saved as %s", g.units.size(int64(len(report.Archive))), args[0])
			return nil
		}),
		ValidArgsFunction: completeArgs(g, completeFiles),
	}
}
