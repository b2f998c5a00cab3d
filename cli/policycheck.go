package cli

import (
	"bytes"
	"encoding/json"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func newPolicyCheck(s Surroundings, g *globals) *cobra.Command {
	var conditions []string
	c := &cobra.Command{
		Use:   "check USER ACTION [BUCKET[/KEY]]",
		Short: "Check whether a user has a permission, and show what decides it",
		Long: `Evaluate a request without sending it. Exit with 0 if it is allowed, with 1 if it is denied, and with 2 if the
user, action or bucket is unknown. USER is a name, an access key, or anonymous. For a listing, KEY is the prefix.

The answer lists the condition keys that it depends on. Unless --context sets them, the request is assumed
to come now, over this command's connection, without optional headers.`,
		Example: `  ais policy check alice s3:GetObject reports/2026/q1.txt
  ais policy check anonymous s3:ListBucket reports --context aws:SourceIp=10.1.2.3`,
		Args:              cobra.RangeArgs(2, 3),
		ValidArgsFunction: completeArgs(g, completeUser, completeNone, completeObject),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			query, err := parseAccessQuery(args, conditions)
			if err != nil {
				return err
			}
			check, err := r.CheckAccess(c.Context(), query)
			if ais.IsKind(err, ais.Invalid) || ais.IsKind(err, ais.NotFound) {
				return usageError{err} // a script must not take a typo for a denial
			}
			if err != nil {
				return err
			}
			if err := printAccessCheck(s, g, check); err != nil || check.Allowed {
				return err
			}
			return ais.Errorf(ais.Precondition, "%s is denied %s", check.User, check.Action)
		}),
	}
	c.Flags().StringArrayVar(&conditions, "context", nil, "set a condition key, as `KEY=VALUE`; an empty value makes it absent")
	return c
}

func parseAccessQuery(args, conditions []string) (api.AccessQuery, error) {
	query := api.AccessQuery{User: args[0], Action: args[1], Context: url.Values{}}
	for _, pair := range conditions {
		key, value, ok := strings.Cut(pair, "=")
		if !ok {
			return query, usagef("--context %q: want KEY=VALUE, such as aws:SourceIp=10.1.2.3", pair)
		}
		query.Context.Add(key, value)
	}
	if len(args) == 2 {
		return query, nil
	}
	l, err := parseLocation(args[2])
	query.Bucket = l.bucket
	query.Key = l.name
	return query, err
}

func printAccessCheck(s Surroundings, g *globals, check *api.AccessCheck) error {
	if g.json {
		return printJSON(s.Stdout, check)
	}
	verdict := "deny"
	if check.Allowed {
		verdict = "allow"
	}
	notice(s.Stdout, "%s, by %s", verdict, printable(check.By))
	var statement bytes.Buffer
	if json.Indent(&statement, check.Statement, "", "    ") == nil {
		notice(s.Stdout, "%s", &statement)
	}
	for _, c := range check.Conditions {
		text := c.Key + " is absent"
		if len(c.Values) > 0 {
			text = c.Key + "=" + strings.Join(c.Values, ",")
		}
		if c.Assumed {
			text += " (assumed; set it with --context)"
		}
		notice(s.Stdout, "condition: %s", printable(text))
	}
	return nil
}
