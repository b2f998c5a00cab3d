package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ais/ais/internal/userinput"
)

func newKeyToken(s Surroundings, g *globals) *cobra.Command {
	var life string
	c := &cobra.Command{
		Use:   "token",
		Short: "Print a bearer token for the credentials in use",
		Long: `Print a bearer token with the permissions of the credentials in use. The ais command and AIStore's clients
read it from AIS_AUTHN_TOKEN. The token ends with its access key or sign-in.

The S3 API takes no tokens, so 'ais stat', 'ais presign' and copies between buckets need the key itself.`,
		Example: "  export AIS_AUTHN_TOKEN=$(ais key token --life 30d)",
		Args:    cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			d, err := userinput.Duration(life)
			if err != nil || d <= 0 {
				return usagef("--life %q: want a duration such as 12h or 30d", life)
			}
			token, err := r.Token(c.Context(), d)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, token)
			}
			_, err = fmt.Fprintln(s.Stdout, token.Token)
			return err
		}),
	}
	c.Flags().StringVar(&life, "life", "1h", "how long the token works, at most 365d")
	return c
}
