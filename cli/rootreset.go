package cli

import "github.com/spf13/cobra"

func newKeyResetRoot(s Surroundings, g *globals) *cobra.Command {
	var yes bool
	c := &cobra.Command{
		Use:   "reset-root DIR",
		Short: "Replace a lost root key, with access to a node's directory",
		Long: `Generate a new root key, and leave it in the directory of any one node, which may be running. At its next start
that node adds the key, removes all other root keys, and writes the change to its audit log. This needs a majority of
the voters. Users, their keys and the data stay as they are.

DIR is the --dir of 'ais node', or the directory of 'ais server', which also keeps the key of its variables.
Any later start of 'ais server' with those variables removes the new key; with peers, only one that changes them.`,
		Example:           "  sudo ais key reset-root /var/lib/ais && sudo systemctl restart ais",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeFiles),
		RunE: func(c *cobra.Command, args []string) error {
			return resetRoot(c, s, g, args[0], yes)
		},
	}
	c.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return c
}
