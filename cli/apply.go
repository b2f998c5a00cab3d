package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/apply"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/plural"
)

// applyTries is how many plans one run makes at most, if others change what it is about to write.
const applyTries = 20

func newApply(s Surroundings, g *globals) *cobra.Command {
	var name string
	var dryRun bool
	var wait time.Duration
	var o apply.Options
	c := &cobra.Command{
		Use:   "apply -f FILE",
		Short: "Bring buckets, users, policies and configuration to what a YAML file says",
		Long: `Bring the cluster to what a YAML file says. Its top-level keys are config, policies, groups, users, identity,
remotes and buckets. 'ais export' writes such a file.

The whole file is checked before anything changes. What the file leaves out stays as it is, unless you give
--prune. A secret is written as {env: VARIABLE} or {file: PATH}, and is never printed.`,
		Example: "  ais apply -f cluster.yaml --dry-run\n  ais apply -f cluster.yaml",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			source, err := readManifest(s, name)
			if err != nil {
				return err
			}
			file, err := apply.Parse(source)
			if err != nil {
				return explainManifest(err)
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			if err := awaitPrimary(c.Context(), r, wait); err != nil {
				return err
			}
			plan, err := apply.NewPlan(c.Context(), r.Client, file, o)
			if err != nil {
				return explainManifest(err)
			}
			report := applyReport{DryRun: dryRun, Changes: []apply.Change{}, Notes: append([]string{}, plan.Notes...)}
			done := func(change apply.Change) {
				if report.Changes = append(report.Changes, change); !g.json {
					notice(s.Stdout, "%s", escapeMessage(strings.Join(change.Lines(), "\n")))
				}
			}
			if dryRun {
				for _, change := range plan.Changes() {
					done(change)
				}
				return report.print(s, g, true)
			}
			total := len(plan.Changes())
			err = plan.Apply(c.Context(), done)
			for try := 1; api.IsConflict(err) && try < applyTries; try++ {
				if plan, err = planAgain(c.Context(), r, source, o); err == nil {
					total = len(report.Changes) + len(plan.Changes())
					err = plan.Apply(c.Context(), done)
				}
			}
			if err != nil {
				err = fmt.Errorf("stopped after %d of %d changes: %w", len(report.Changes), total, err)
			}
			return errors.Join(err, report.print(s, g, err == nil))
		},
		ValidArgsFunction: completeNothing,
	}
	c.Flags().StringVarP(&name, "file", "f", "", "the YAML `FILE`, or - for standard input")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "show the changes, and make none")
	c.Flags().BoolVar(&o.Prune, "prune", false, "remove what the file's sections do not list, except buckets with data")
	c.Flags().BoolVar(&o.ResendSecrets, "resend-secrets", false, "also send the secrets that cannot be compared, such as the keys of remotes")
	c.Flags().DurationVar(&wait, "wait", 0, "wait this long for a cluster that is still starting")
	return c
}

// awaitPrimary returns when the cluster takes changes, or at once if longest is 0.
func awaitPrimary(ctx context.Context, r *remote, longest time.Duration) error {
	for end := time.Now().Add(longest); longest > 0; {
		cluster, err := r.Cluster(ctx)
		if err == nil && cluster.Term.State != "serving" {
			err = ais.Errorf(ais.Unavailable, "the cluster has no primary after %s", longest)
		}
		if !ais.IsKind(err, ais.Unavailable) || time.Now().After(end) {
			return err
		}
		if err := flow.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	return nil
}

// planAgain parses the file again, because a plan completes it with what the cluster has.
func planAgain(ctx context.Context, r *remote, source apply.Source, o apply.Options) (*apply.Plan, error) {
	file, err := apply.Parse(source)
	if err != nil {
		return nil, err
	}
	return apply.NewPlan(ctx, r.Client, file, o)
}

func readManifest(s Surroundings, name string) (source apply.Source, err error) {
	source = apply.Source{Name: name, Dir: filepath.Dir(name), Getenv: s.Getenv}
	switch name {
	case "":
		return source, usagef("name the file with -f FILE")
	case "-":
		source.Name = "stdin"
		source.Text, err = io.ReadAll(s.Stdin)
	default:
		source.Text, err = os.ReadFile(name)
	}
	return source, err
}

func explainManifest(err error) error {
	if e, ok := errors.AsType[*apply.Error](err); ok {
		return fmt.Errorf("nothing was changed, because the file has %s:\n%w", plural.Of(len(e.Lines), "error"), e)
	}
	return err
}

// applyReport is the output of 'ais apply --json'.
type applyReport struct {
	DryRun  bool           `json:"dry_run"`
	Changes []apply.Change `json:"changes"`
	Notes   []string       `json:"notes"`
}

func (r *applyReport) print(s Surroundings, g *globals, complete bool) error {
	if g.json {
		return printJSON(s.Stdout, r)
	}
	for _, note := range r.Notes {
		notice(s.Stderr, "note: %s", escapeMessage(note))
	}
	switch changes := plural.Of(len(r.Changes), "change"); {
	case !complete:
	case len(r.Changes) == 0:
		notice(s.Stdout, "no changes")
	case r.DryRun:
		notice(s.Stdout, "%s would be made (dry run)", changes)
	default:
		notice(s.Stdout, "%s made", changes)
	}
	return nil
}

func newExportManifest(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "export",
		Short: "Print buckets, users, policies and configuration as a file for 'ais apply'",
		Long: `Print the settings of the cluster as a YAML file for 'ais apply'. It contains no objects and no secrets: in
place of each secret it names a variable. For a backup with secrets, see 'ais cluster export'.`,
		Example: "  ais export > cluster.yaml",
		Args:    cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			text, err := apply.Export(c.Context(), r.Client, g.json)
			if err == nil {
				_, err = s.Stdout.Write(text)
			}
			return err
		}),
		ValidArgsFunction: completeNothing,
	}
}
