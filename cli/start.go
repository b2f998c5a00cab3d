package cli

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

func newStart(s Surroundings, g *globals) *cobra.Command {
	var dry, follow bool
	var key, bucket string
	var addOptions func(*job.Kind, *api.XactionStart) error
	c := &cobra.Command{
		Use:   "start KIND [ARGS]",
		Short: "Start a job",
		Long: "Start a job:\n\n" + startable() + `
The job continues after this command has returned. If an identical job is unfinished, the new one becomes its
duplicate. A rebalance resumes where a stopped one ended.`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			k, start, err := readStart(args, bucket)
			if err == nil {
				err = addOptions(k, &start)
			}
			if err != nil {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			if err := resolveTarget(c.Context(), r, start.Parameters); err != nil {
				return err
			}
			if dry {
				if k.Tracker == nil || !k.Tracker.DryRun {
					return usagef("--dry-run is only for a rebalance")
				}
				p, err := r.PlanXaction(c.Context(), start.Kind)
				if err != nil {
					return err
				}
				r.learnHosts(c.Context())
				return printPlan(s, g, p)
			}
			if start.Key = key; key == "" && k.Way != job.Fleet {
				start.Key = "cli-" + rand.Text() // so that a request may be repeated
			}
			x, err := r.StartXaction(c.Context(), start)
			if err != nil {
				return err
			}
			if follow {
				last, said, err := waitJobs(c.Context(), s, g, r, x.ID)
				if err != nil {
					return err
				}
				if !g.json {
					notice(s.Stdout, "%s", said)
					return nil
				}
				x = last
			}
			if g.json && k.Name == xact.Inspect { // released as a list, with one job for each target
				return printJSON(s.Stdout, []*api.Xaction{x})
			}
			if g.json {
				return printJSON(s.Stdout, x)
			}
			notice(s.Stdout, "Started %s %q, use 'ais show job xaction %s' to monitor the progress", x.Kind, x.ID, x.ID)
			return nil
		},
		ValidArgsFunction: func(c *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
			return completeArgs(g, startCompleters(args)...)(c, args, toComplete)
		},
	}
	addOptions = kindFlags(c.Flags())
	c.Flags().BoolVar(&dry, "dry-run", false, "for a rebalance, show what would move and start nothing")
	c.Flags().BoolVar(&follow, "progress", false, "wait for the job to end, with a progress bar on a terminal")
	c.Flags().StringVar(&bucket, "bucket", "", "limit the job to this bucket")
	c.Flags().StringVar(&key, "key", "", "idempotency key: repeating the command with the same key returns the same job")
	return c
}

// startable lists what can be started.
func startable() string {
	var b strings.Builder
	for _, k := range xact.All() {
		if k.Startable {
			fmt.Fprintf(&b, "  %s\n      %s\n", usageOf(&k), k.Says)
		}
	}
	return b.String()
}

func completeKind(context.Context, *globals, string) (names []string, _ cobra.ShellCompDirective) {
	for _, k := range xact.All() {
		if k.Startable {
			names = append(names, cobra.CompletionWithDesc(k.Name, k.Says))
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
