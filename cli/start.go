package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais/api"
	"github.com/ais/ais/xact"
)

func newStart(s Surroundings, g *globals) *cobra.Command {
	var dry, follow bool
	var key, bucket string
	c := &cobra.Command{
		Use:   "start KIND [ARGS]",
		Short: "Start a job",
		Long: "Start a job:\n\n" + startable() + `
It goes on when this command has ended. One that does the same as another that is not finished becomes a
duplicate of it. A rebalance goes on where one that was stopped has ended. Without a node every target is
inspected, by a job of its own.`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			start, err := readStart(args)
			if err != nil {
				return err
			}
			if bucket != "" && start.Kind != xact.Inspect {
				return usagef("--bucket is of inspections: name the bucket behind the kind")
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			if start.Kind == xact.Inspect && !dry {
				all, err := startInspections(c.Context(), r, args[1:], bucket, key)
				if err != nil {
					return err
				}
				return followInspections(c.Context(), s, g, r, all, follow)
			}
			if dry {
				p, err := r.PlanXaction(c.Context(), start.Kind)
				if err != nil {
					return err
				}
				return printPlan(s, g, p)
			}
			if start.Key = key; key == "" && start.Bucket != "" {
				start.Key = "cli-" + api.NewXactionID() // so that a request may be repeated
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
			if g.json {
				return printJSON(s.Stdout, x)
			}
			notice(s.Stdout, "Started %s %q, use 'ais show job xaction %s' to monitor the progress", x.Kind, x.ID, x.ID)
			return nil
		},
		ValidArgsFunction: completeArgs(g, completeKind, completeObject, completeBucket),
	}
	c.Flags().BoolVar(&dry, "dry-run", false, "only say what would move, of a rebalance")
	c.Flags().BoolVar(&follow, "progress", false, "follow the job to its end, with a bar on a terminal")
	c.Flags().StringVar(&bucket, "bucket", "", "only what is of this bucket, of an inspection")
	c.Flags().StringVar(&key, "key", "", "a name for this request: asking again with it gives the same job")
	return c
}

// usageOf is how a kind is started.
func usageOf(k *xact.Kind) string {
	words := []string{k.Name}
	if k.Scope == xact.OfTarget {
		return k.Name + " [NODE [PATH]]"
	}
	if k.Scope == xact.OfBucket && len(k.Parameters) == 0 {
		return k.Name + " BUCKET"
	}
	for _, p := range k.Parameters {
		switch {
		case p.Name == xact.ParameterPrefix && p.Required:
			words = append(words, "BUCKET/PREFIX")
		case p.Name == xact.ParameterPrefix:
			words = append(words, "BUCKET[/PREFIX]")
		}
	}
	for _, p := range k.Parameters {
		if p.Required && p.Name != xact.ParameterPrefix {
			words = append(words, strings.ToUpper(p.Name))
		}
	}
	return strings.Join(words, " ")
}

// startable lists what can be started.
func startable() string {
	var b strings.Builder
	for _, k := range xact.Kinds() {
		if k.Startable {
			fmt.Fprintf(&b, "  %s\n      %s\n", usageOf(&k), k.Says)
		}
	}
	return b.String()
}

// readStart reads a kind with its arguments: a bucket, perhaps with a prefix, then the other parameters that it needs.
func readStart(args []string) (api.XactionStart, error) {
	start := api.XactionStart{Kind: args[0]}
	k, ok := xact.Find(args[0])
	if !ok || !k.Startable {
		return start, usagef("%q cannot be started; these can:\n%s", args[0], startable())
	}
	args = args[1:]
	wrong := usagef("usage: ais start %s", usageOf(k))
	if k.Scope == xact.OfTarget && len(args) <= 2 {
		return start, nil // which node that is only the cluster knows
	}
	if k.Scope == xact.OfBucket {
		if len(args) == 0 {
			return start, wrong
		}
		at, err := parseLocation(args[0])
		if err != nil {
			return start, err
		}
		all := strings.HasSuffix(args[0], "/") // whoever writes it out means an empty prefix
		args, start.Bucket, start.Parameters = args[1:], at.bucket, map[string]string{}
		if at.name != "" {
			start.Parameters[xact.ParameterPrefix] = at.name
		}
		for _, p := range k.Parameters {
			if !p.Required || start.Parameters[p.Name] != "" {
				continue
			}
			if p.Empty && all {
				start.Parameters[p.Name] = ""
				continue
			}
			if len(args) == 0 || p.Name == xact.ParameterPrefix {
				return start, wrong
			}
			start.Parameters[p.Name], args = args[0], args[1:]
		}
	}
	if len(args) > 0 {
		return start, wrong
	}
	return start, nil
}

func completeKind(context.Context, *globals, string) (names []string, _ cobra.ShellCompDirective) {
	for _, k := range xact.Kinds() {
		if k.Startable {
			names = append(names, cobra.CompletionWithDesc(k.Name, k.Says))
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
