package cli

import (
	"context"
	"fmt"
	"log/slog"
	"net"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/internal/rollout"
)

func newRollout(s Surroundings, g *globals) *cobra.Command {
	var address string
	c := &cobra.Command{
		Use:   "rollout STATEFULSET",
		Short: "Replace outdated Kubernetes pods one at a time (the Helm chart runs this)",
		Long: `Keep the pods of a StatefulSet at its newest revision. A pod is replaced when all others are ready and the
cluster can do without its node. The command runs in a pod of the same namespace until it is stopped.`,
		Args: cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			kubernetes, err := rollout.InPod(s.Getenv)
			if err != nil {
				return err
			}
			probes, err := new(net.ListenConfig).Listen(c.Context(), "tcp", address)
			if err != nil {
				return fmt.Errorf("--listen: %w", err)
			}
			controller := rollout.Controller{
				Kubernetes:  kubernetes,
				StatefulSet: args[0],
				MayStop:     func(ctx context.Context, pod string) error { return rollout.MayStop(ctx, r.Client, pod) },
				Log:         slog.New(slog.NewJSONHandler(s.Stderr, nil)),
			}
			return controller.Run(c.Context(), probes)
		}),
		ValidArgsFunction: completeNothing,
	}
	c.Flags().StringVar(&address, "listen", ":8083", "`address` of an HTTP probe that passes while all pods are updated and ready")
	return c
}
