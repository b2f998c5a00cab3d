package cli

import (
	"cmp"
	"context"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/textfile"
)

func (r *remote) identity() api.Identity { return api.Identity{Client: r.Client} }

func newIdentity(s Surroundings, g *globals) *cobra.Command {
	help := func(c *cobra.Command, _ []string) error { return c.Help() }
	add := &cobra.Command{Use: "add", Short: "Define an identity provider", Args: cobra.NoArgs, RunE: help}
	add.AddCommand(newOIDCAdd(s, g), newLDAPAdd(s, g))
	remove := &cobra.Command{Use: "rm NAME…", Short: "Remove identity providers and sign their users out; buckets stay", Args: cobra.MinimumNArgs(1),
		RunE:              removeEach(s, g, func(ctx context.Context, r *remote, name string) error { return r.identity().Delete(ctx, name) }),
		ValidArgsFunction: completeArgs(g, completeProvider)}
	c := &cobra.Command{Use: "identity", Short: "Manage the OpenID Connect providers and LDAP directories that people sign in with", Args: cobra.NoArgs, RunE: help}
	c.AddCommand(add, newIdentityList(s, g), remove, newIdentityRevoke(s, g))
	return c
}

const ruleHelp = `

Each --map is a rule: 'CLAIM=PATTERN [&& CLAIM=PATTERN…] -> policy:NAME group:NAME…'. In a pattern,
* is any text. A user gets the policies and groups of all rules that match, and cannot sign in if none does.

--force replaces all settings. The stored secret stays unless the URL or the account changes.`

func newOIDCAdd(s Surroundings, g *globals) *cobra.Command {
	create := &api.IdentityProviderCreate{IdentitySettings: api.IdentitySettings{Kind: "oidc"}}
	c := &cobra.Command{
		Use:   "oidc NAME ISSUER",
		Short: "Define an OpenID Connect provider",
		Long: `Define an OpenID Connect provider. All nodes must be able to reach ISSUER.

With --client-id, people sign in to the console and with 'ais login'. The secret of a confidential
client comes from AIS_IDENTITY_SECRET or AIS_IDENTITY_SECRET_FILE. With --audience, workloads
exchange their tokens by AssumeRoleWithWebIdentity.` + ruleHelp,
		Example: `  ais identity add oidc corp https://sso.example.com/realms/corp --client-id ais --map 'groups=storage -> policy:admin'
  ais identity add oidc ci https://token.actions.githubusercontent.com --audience ais \
      --map 'repository=example/app && ref=refs/heads/main -> policy:writeonly'`,
	}
	f := c.Flags()
	f.StringVar(&create.ClientID, "client-id", "", "the cluster's client `ID` at the provider")
	f.StringArrayVar(&create.Audiences, "audience", nil, "also accept tokens for this `AUDIENCE`; repeatable")
	f.StringSliceVar(&create.Scopes, "scopes", nil, "comma-separated `SCOPES` to request (default openid,profile,email)")
	f.StringVar(&create.NameClaim, "name-claim", "", "the `CLAIM` that names a user; it must be unique, and users must not be able to change it (default sub)")
	return withProviderAdd(s, g, c, create)
}

func newLDAPAdd(s Surroundings, g *globals) *cobra.Command {
	create := &api.IdentityProviderCreate{IdentitySettings: api.IdentitySettings{Kind: "ldap"}}
	c := &cobra.Command{
		Use:   "ldap NAME URL",
		Short: "Define an LDAP directory",
		Long: `Define an LDAP directory. URL is ldaps://HOST, or ldap://HOST for StartTLS; all nodes must be able to reach it.

The password of --bind-dn comes from AIS_IDENTITY_SECRET or AIS_IDENTITY_SECRET_FILE, or from a prompt.
A user's claims are the attributes of its entry, and 'groups': the cn and the DN of each of its groups.` + ruleHelp,
		Example: `  ais identity add ldap staff ldaps://ldap.example.com --bind-dn cn=ais,dc=example,dc=com \
      --user-base ou=people,dc=example,dc=com --group-base ou=groups,dc=example,dc=com \
      --map 'groups=analysts -> policy:readonly'`,
	}
	f := c.Flags()
	f.StringVar(&create.BindDN, "bind-dn", "", "`DN` of the account that searches the directory (default: anonymous)")
	f.StringVar(&create.UserBase, "user-base", "", "`DN` below which users are searched (required)")
	f.StringVar(&create.UserAttribute, "user-attribute", "", "the `ATTRIBUTE` that names a user (default uid)")
	f.StringVar(&create.UserFilter, "user-filter", "", "`FILTER` that a user's entry must also match, for example to exclude disabled accounts")
	f.StringVar(&create.GroupBase, "group-base", "", "`DN` below which groups are searched")
	f.StringVar(&create.GroupFilter, "group-filter", "", "`FILTER` for a user's groups, with {dn} or {name} (default: member, uniqueMember or memberUid)")
	f.StringVar(&create.Recheck, "recheck", "", "`PERIOD` after which signed-in users are looked up again, 1s to 1h (default 1m)")
	return withProviderAdd(s, g, c, create)
}

// withProviderAdd completes a command with what all kinds of providers share.
func withProviderAdd(s Surroundings, g *globals, c *cobra.Command, create *api.IdentityProviderCreate) *cobra.Command {
	var caFile string
	var rules []string
	f := c.Flags()
	f.StringArrayVar(&rules, "map", nil, "give policies and groups to the users that a `RULE` matches; repeatable")
	f.StringToStringVar(&create.Variables, "variable", nil, "`NAME=CLAIM` makes a claim the policy variable ${aws:PrincipalTag/NAME}; repeatable")
	f.StringVar(&create.KeyMax, "key-max", "", "longest `LIFE` of the access keys that people create, 1h to 365d (default: that of their sign-in)")
	f.StringVar(&create.SessionMax, "session-max", "", "longest `LIFE` of a sign-in, 15m to 12h (default 12h)")
	f.String("quota-bytes", "", "limit on the `SIZE` of all buckets that one user owns, such as 1Ti")
	f.String("quota-objects", "", "limit on the `NUMBER` of objects in all buckets that one user owns")
	f.StringVar(&caFile, "ca-file", "", "PEM `FILE` with the CA certificates of the provider (default: those of each node's system)")
	f.BoolVar(&create.Force, "force", false, "replace a provider of this name")
	c.Args, c.ValidArgsFunction = cobra.ExactArgs(2), completeNothing
	c.RunE = g.connected(func(c *cobra.Command, args []string, r *remote) (err error) {
		create.Name, create.URL = args[0], args[1]
		for _, text := range rules {
			rule, err := parseRule(text)
			if err != nil {
				return err
			}
			create.Rules = append(create.Rules, rule)
		}
		bytes, objects, err := userQuotaFlags(c)
		if err != nil {
			return err
		}
		create.QuotaBytes, create.QuotaObjects = *cmp.Or(bytes, new(int64)), *cmp.Or(objects, new(int64))
		if f.Changed("ca-file") {
			text, err := os.ReadFile(caFile)
			if err != nil {
				return err
			}
			if create.CA = string(textfile.Decode(text)); create.CA == "" {
				return usagef("%s is empty", caFile)
			}
		}
		if err := askProviderSecret(c.Context(), s, g, r, create); err != nil {
			return err
		}
		added, err := r.identity().Create(c.Context(), *create)
		if err != nil {
			return err
		}
		if g.json {
			return printJSON(s.Stdout, added)
		}
		notice(s.Stdout, "added identity provider %q at %s", added.Name, added.URL)
		return nil
	})
	return c
}

// askProviderSecret prompts only for a bind password that the cluster does not have.
func askProviderSecret(ctx context.Context, s Surroundings, g *globals, r *remote, create *api.IdentityProviderCreate) (err error) {
	const variable = "AIS_IDENTITY_SECRET"
	if create.Secret, err = g.secretVariable(variable); err != nil || create.BindDN == "" {
		return err
	}
	all, err := r.identity().Providers(ctx)
	if err != nil || slices.ContainsFunc(all, func(p api.IdentityProvider) bool {
		return p.Name == create.Name && p.URL == create.URL && p.BindDN == create.BindDN
	}) {
		return err
	}
	return promptFor(s, question{label: "bind password", variable: variable, answer: &create.Secret, hidden: true})
}

func parseRule(text string) (api.IdentityRule, error) {
	rule := api.IdentityRule{Match: map[string]string{}}
	malformed := usagef("--map %q: want 'CLAIM=PATTERN [&& CLAIM=PATTERN…] -> policy:NAME group:NAME…', with each claim once", text)
	conditions, grants, _ := strings.Cut(text, "->")
	for condition := range strings.SplitSeq(conditions, "&&") {
		claim, pattern, _ := strings.Cut(condition, "=")
		if claim, pattern = strings.TrimSpace(claim), strings.TrimSpace(pattern); claim == "" || pattern == "" || rule.Match[claim] != "" {
			return rule, malformed
		}
		rule.Match[claim] = pattern
	}
	for grant := range strings.FieldsSeq(grants) {
		switch kind, name, _ := strings.Cut(grant, ":"); {
		case kind == "policy" && name != "":
			rule.Policies = append(rule.Policies, name)
		case kind == "group" && name != "":
			rule.Groups = append(rule.Groups, name)
		default:
			return rule, malformed
		}
	}
	if len(rule.Policies)+len(rule.Groups) == 0 {
		return rule, malformed
	}
	return rule, nil
}

// formatRule is the inverse of parseRule.
func formatRule(rule api.IdentityRule) string {
	var conditions []string
	for _, claim := range slices.Sorted(maps.Keys(rule.Match)) {
		conditions = append(conditions, claim+"="+rule.Match[claim])
	}
	words := []string{strings.Join(conditions, " && "), "->"}
	for _, name := range rule.Policies {
		words = append(words, "policy:"+name)
	}
	for _, name := range rule.Groups {
		words = append(words, "group:"+name)
	}
	return strings.Join(words, " ")
}

func newIdentityList(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "ls",
		Short: "List identity providers with their rules; --json shows all settings except secrets",
		Args:  cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			all, err := r.identity().Providers(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, all)
			}
			t := table{headers: []string{"NAME", "KIND", "URL", "SIGNED IN", "RULE"}}
			for _, p := range all {
				if len(p.Rules) == 0 {
					t.add(p.Name, p.Kind, p.URL, strconv.Itoa(p.SignedIn), "-")
				}
				for _, rule := range p.Rules {
					t.add(p.Name, p.Kind, p.URL, strconv.Itoa(p.SignedIn), formatRule(rule))
				}
			}
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
}

func newIdentityRevoke(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:               "revoke PROVIDER[:USER]",
		Short:             "End the credentials of one user, or of all users of a provider",
		Long:              "End the temporary credentials and access keys of one user, or of all users of a provider. Whoever the provider still accepts can sign in again;\n'ais user disable' prevents that.",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeProvider),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			provider, user, named := strings.Cut(args[0], ":")
			if named && user == "" {
				return usagef("%q names no user", args[0])
			}
			if err := r.identity().Revoke(c.Context(), provider, user); err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, map[string]string{"revoked": args[0]})
			}
			notice(s.Stdout, "revoked the credentials of %s", args[0])
			return nil
		}),
	}
}

func completeProvider(ctx context.Context, g *globals, _ string) (names []string, _ cobra.ShellCompDirective) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		all, err := r.identity().Providers(ctx)
		for _, p := range all {
			names = append(names, p.Name)
		}
		return err
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}
