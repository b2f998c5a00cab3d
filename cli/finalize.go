package cli

import "github.com/spf13/cobra"

func newFinalize(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "finalize",
		Short: "Make an upgrade final and enable all new features",
		Long: `After an upgrade, the cluster stores nothing that the previous release cannot read, so nodes can go back to
it. This command ends that for good, and enables the features that were waiting. Every node that is not out
must be upgraded first.

Without this command, the cluster finalizes by itself after upgrade.finalize_after.`,
		Args: cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			done, err := r.Finalize(c.Context())
			switch {
			case err != nil:
				return err
			case g.json:
				return printJSON(s.Stdout, done)
			case done.Changed:
				notice(s.Stdout, "the upgrade is finalized")
			default:
				notice(s.Stdout, "there is no upgrade to finalize")
			}
			return nil
		}),
		ValidArgsFunction: completeNothing,
	}
}
