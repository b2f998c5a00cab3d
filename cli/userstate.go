package cli

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

func newUserSwitch(s Surroundings, g *globals, verb, short string, disabled bool) *cobra.Command {
	change := api.UserChange{Disabled: &disabled}
	c := &cobra.Command{
		Use:               verb + " NAME…",
		Short:             short,
		Example:           "  ais user " + verb + " alice corp:bob",
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeArgs(g, completeUser),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			var changed []*api.User
			for _, name := range args {
				u, err := r.ChangeUser(c.Context(), name, change)
				if err != nil {
					return err
				}
				changed = append(changed, u)
				if !g.json {
					notice(s.Stdout, "%q %sd", u.Name, verb)
				}
			}
			if g.json {
				return printJSON(s.Stdout, changed)
			}
			return nil
		}),
	}
	c.Flags().BoolVar(&change.Force, "force", false, "take PROVIDER:NAME as it is, also if nobody has signed in under it")
	return c
}

func userState(u *api.User) string {
	switch {
	case u.Disabled:
		return "disabled"
	case u.SignedIn:
		return "signed-in"
	}
	return "enabled"
}

// userList has the last two columns only where they tell users apart.
func userList(users []api.User) table {
	t := table{headers: []string{"NAME", "CANONICAL ID", "GROUPS", "POLICIES", "KEYS"}}
	if slices.ContainsFunc(users, func(u api.User) bool { return u.Disabled || u.Provider != "" }) {
		t.headers = append(t.headers, "STATE", "DISPLAY NAME")
	}
	for _, u := range users {
		row := []string{u.Name, u.ID, orDash(strings.Join(u.Groups, ",")), policyNames(u.Policies, u.Inline),
			orDash(strings.Join(u.Keys, ",")), userState(&u), orDash(u.DisplayName)}
		t.add(row[:len(t.headers)]...)
	}
	return t
}

func policyNames(named []string, inline map[string]json.RawMessage) string {
	names := slices.Clone(named)
	for _, name := range slices.Sorted(maps.Keys(inline)) {
		names = append(names, "inline:"+name)
	}
	return orDash(strings.Join(names, ","))
}

// addUserRights adds what applies to a user besides its own named policies.
func addUserRights(t *table, u *api.User) {
	for _, p := range u.Applied {
		text := p.Name
		if p.Group != "" {
			text += " of group " + p.Group
		}
		if p.Inline {
			var document bytes.Buffer
			_ = json.Compact(&document, p.Document) // it was decoded as JSON
			t.add("inline policy", text+": "+document.String())
		} else if p.Group != "" {
			t.add("policy", text)
		}
	}
	if len(u.Buckets) > 0 {
		t.add("owns buckets", strings.Join(u.Buckets, ","))
	}
	if len(u.NamedBy) > 0 {
		t.add("named by buckets", strings.Join(u.NamedBy, ","))
	}
}
