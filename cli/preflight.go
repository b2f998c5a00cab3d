package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/internal/rollout"
)

func newPreflight(s Surroundings, g *globals) *cobra.Command {
	var check rollout.Preflight
	var ifReachable bool
	c := &cobra.Command{
		Use:   "preflight STATEFULSET --replicas N",
		Short: "Check a change of the Kubernetes pods before it is made (the Helm chart runs this)",
		Long: `Exit with 1 if a pod that the new number of replicas removes still holds data. The command waits for up to
four minutes for a decommission to end and, with --restart, until the last pod may stop.`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if check.Replicas < 1 {
				return usagef("--replicas: want the number of pods after the change, at least 1")
			}
			check.StatefulSet = args[0]
			err := runPreflight(c.Context(), g, check)
			if ifReachable && errors.Is(err, rollout.ErrUnasked) {
				notice(s.Stderr, "warning: nothing was checked: %v", err)
				return nil
			}
			if err == nil {
				notice(s.Stdout, "the change is safe")
			}
			return err
		},
		ValidArgsFunction: completeNothing,
	}
	c.Flags().IntVar(&check.Replicas, "replicas", 0, "`number` of pods after the change")
	c.Flags().BoolVar(&check.Restart, "restart", false, "also check that the last pod may stop")
	c.Flags().BoolVar(&ifReachable, "if-reachable", false, "exit with 0 if there is no key, or the cluster does not answer for 20 s")
	return c
}

func runPreflight(ctx context.Context, g *globals, check rollout.Preflight) error {
	r, err := g.connect()
	if err != nil { // before a first installation, the chart's Secret does not exist
		return fmt.Errorf("%w: %w", rollout.ErrUnasked, err)
	}
	check.Cluster = r.Client
	return check.Run(ctx)
}
