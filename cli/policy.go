package cli

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/spf13/cobra"
)

func newPolicy(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "policy", Short: "Manage the access policies of users and groups", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	remove := &cobra.Command{Use: "rm NAME…", Short: "Remove policies that are not attached to a user or group", Args: cobra.MinimumNArgs(1),
		RunE: removeEach(s, g, func(ctx context.Context, r *remote, name string) error { return r.DeletePolicy(ctx, name) })}
	remove.ValidArgsFunction = completeArgs(g, completePolicy)
	c.AddCommand(newPolicySet(s, g), newPolicyList(s, g), newPolicyShow(s, g), newPolicyCheck(s, g), remove)
	return c
}

func newPolicySet(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:     "set NAME FILE|-",
		Short:   "Create or replace a policy from an AWS IAM policy document",
		Example: "  ais policy set reports reports.json\n  ais user set alice --policy ownbuckets,reports",
		Args:    cobra.ExactArgs(2),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			document, err := readPolicyFile(s, args[1])
			if err != nil {
				return err
			}
			p, err := r.PutPolicy(c.Context(), args[0], document)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, p)
			}
			notice(s.Stdout, "%q set", p.Name)
			return nil
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completePolicy, completeFiles)
	return c
}

func newPolicyList(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "ls",
		Short: "List policies",
		Args:  cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			policies, err := r.Policies(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, policies)
			}
			t := table{headers: []string{"NAME", "MADE BY"}}
			for _, p := range policies {
				by := "users"
				if p.Canned {
					by = "ais"
				}
				t.add(p.Name, by)
			}
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
}

func newPolicyShow(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "show NAME",
		Short: "Print the document of a policy",
		Args:  cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			p, err := r.Policy(c.Context(), args[0])
			if err != nil {
				return err
			}
			var b bytes.Buffer
			if err := json.Indent(&b, p.Document, "", "    "); err != nil {
				return err
			}
			b.WriteByte('\n')
			_, err = b.WriteTo(s.Stdout)
			return err
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completePolicy)
	return c
}

func completePolicy(ctx context.Context, g *globals, _ string) (names []string, _ cobra.ShellCompDirective) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		policies, err := r.Policies(ctx)
		for _, p := range policies {
			names = append(names, p.Name)
		}
		return err
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}
