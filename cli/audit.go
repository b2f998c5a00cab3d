package cli

import (
	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

func newAudit(s Surroundings, g *globals) *cobra.Command {
	var deep bool
	c := &cobra.Command{
		Use:   "audit",
		Short: "Verify that every object is on all its replicas and nowhere else",
		Long: `Compare the contents of every target with the cluster map. The audit checks that the newest map is settled
(all replicas are in sync), that each slot is identical on all targets of its replica set and absent
elsewhere, that released data has been removed, and that every mountpath is in service.

The command prints a line for each finding, and fails if a check failed or could not be completed.`,
		Args: cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			a, err := r.Audit(c.Context(), deep)
			if err != nil {
				return err
			}
			if g.json {
				err = printJSON(s.Stdout, a)
			} else {
				r.learnHosts(c.Context())
				printAudit(s, g, a)
				err = printTolerances(s, a.Buckets)
			}
			if err != nil || a.Proven {
				return err
			}
			bad := 0
			for _, f := range a.Findings {
				if f.Severity != "remark" {
					bad++
				}
			}
			return ais.Errorf(ais.Corrupt, "the audit did not pass: %s", plural.Of(int64(bad), "finding"))
		}),
	}
	c.Flags().BoolVar(&deep, "deep", false, "also read and verify every record, as a job that continues if this command is interrupted")
	return c
}

func printAudit(s Surroundings, g *globals, a *api.Audit) {
	if !g.noHeaders {
		notice(s.Stdout, "map      %s", describeMap(a.Map))
		notice(s.Stdout, "checked  %s: %s in %s, %s", plural.Of(int64(a.Targets), "target"), plural.Of(int64(a.Slots), "slot"),
			plural.Of(int64(a.Copies), "replica"), plural.Of(int64(a.Entries), "index record"))
		if a.Compared > 0 {
			notice(s.Stdout, "compared the replicas of %s key by key", plural.Of(int64(a.Compared), "slot"))
		}
		if a.Deep {
			notice(s.Stdout, "read     %s in %s, %s", plural.Of(int64(a.Records), "record"), plural.Of(int64(a.Volumes), "volume"), g.units.size(a.Bytes))
		}
	}
	for _, f := range a.Findings {
		notice(s.Stdout, "%-8s %s: %s", f.Severity, f.Rule, g.hosts.annotate(printable(f.Text)))
	}
	if a.Proven {
		notice(s.Stdout, "proven   in %.1fs: all checks passed", a.Ended.Sub(a.Began).Seconds())
	}
}
