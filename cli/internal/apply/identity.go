package apply

import (
	"cmp"
	"context"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/proxy/identity"
)

// rule is api.IdentityRule as a file has it.
type rule struct {
	Match    map[string]string `yaml:"match,flow" json:"match"`
	Groups   []string          `yaml:"groups,flow,omitempty" json:"groups,omitempty"`
	Policies []string          `yaml:"policies,flow,omitempty" json:"policies,omitempty"`
}

// namesInRules returns the groups or the policies that rules give.
func namesInRules(section string, value any) (names []string) {
	rules, _ := value.([]rule)
	for _, r := range rules {
		names = append(names, map[string][]string{sectionGroups: r.Groups, sectionPolicies: r.Policies}[section]...)
	}
	return names
}

func identityKind() *kind {
	text := func(name string) field { return field{name: name, parse: scalar(verbatim), zero: "", prune: true} }
	return &kind{section: sectionIdentity, noun: "provider", read: readProviders, check: checkProvider, write: writeProvider,
		checkName: func(name string) error {
			return control.Check(control.ProviderPut{Provider: control.Provider{Name: name, ProviderSettings: control.ProviderSettings{Kind: control.ProviderOIDC}}})
		},
		fields: append([]field{
			{name: "kind", parse: scalar(verbatim), zero: ""},
			{name: "url", parse: scalar(verbatim), zero: ""},
			{name: "ca", parse: parseCertificates, zero: "", prune: true},
			text("client_id"), text("name_claim"),
			{name: "audiences", parse: parseNames, zero: []string{}, prune: true},
			{name: "scopes", parse: parseNames, zero: []string{}, prune: true},
			text("bind_dn"), text("user_base"), text("user_attribute"), text("user_filter"), text("group_base"), text("group_filter"),
			{name: "recheck", parse: scalar(parsePeriod), zero: "", prune: true},
			{name: "session_max", parse: scalar(parsePeriod), zero: "", prune: true},
			{name: "key_max", parse: scalar(parsePeriod), zero: "", prune: true},
			{name: disabledUsers, parse: parseNames, zero: []string{}},
			{name: "secret", parse: parseSecret},
			{name: "variables", parse: structured[map[string]string](), zero: map[string]string{}, prune: true},
			{name: "rules", parse: structured[[]rule](), zero: []rule{}, prune: true, names: []string{sectionGroups, sectionPolicies}},
		}, quotaFields()...),
		keep: func(_ context.Context, p *planner, have *resource) string {
			if have.name == p.caller.provider() {
				return "this command is signed in through it"
			}
			return ""
		},
		remove: func(ctx context.Context, c *api.Client, name string) error {
			return api.Identity{Client: c}.Delete(ctx, name)
		},
	}
}

func parsePeriod(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	d, err := userinput.Duration(text)
	return control.FormatDuration(d), err
}

func readProviders(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
	providers, err := api.Identity{Client: c}.Providers(ctx)
	if err != nil || len(providers) == 0 {
		return nil, err
	}
	users, err := c.AllUsers(ctx)
	for _, p := range providers {
		rules := []rule{}
		for _, r := range p.Rules {
			rules = append(rules, rule(r))
		}
		recheck, _ := parsePeriod(p.Recheck) // the cluster has checked these
		sessionMax, _ := parsePeriod(p.SessionMax)
		keyMax, _ := parsePeriod(p.KeyMax)
		known := newPeople(&p, users)
		r := &resource{name: p.Name, values: map[string]any{"kind": p.Kind, "url": p.URL, "ca": p.CA, "client_id": p.ClientID,
			"name_claim": p.NameClaim, "audiences": nameSet(p.Audiences), "scopes": nameSet(p.Scopes), "bind_dn": p.BindDN,
			"user_base": p.UserBase, "user_attribute": p.UserAttribute, "user_filter": p.UserFilter, "group_base": p.GroupBase,
			"group_filter": p.GroupFilter, "recheck": recheck, "session_max": sessionMax, "variables": p.Variables, "rules": rules,
			"quota_bytes": size(p.QuotaBytes), "quota_objects": p.QuotaObjects, "audiences" + shownSuffix: p.Audiences,
			"key_max": keyMax, disabledUsers: nameSet(known.disabled), knownUsers: known}}
		if p.HasSecret {
			r.values["secret"] = secret{}
		}
		all = append(all, r)
	}
	return all, err
}

func checkProvider(ctx context.Context, p *planner, want, have *resource) bool {
	checkDisabledUsers(ctx, p, want)
	for _, f := range p.kind.fields {
		if p.Prune && f.prune && have != nil && !want.has(f.name) {
			want.values[f.name] = f.zero
		}
	}
	final := control.Provider{Name: want.name}
	err := toWire((&step{want: want, have: have}).merged(), &final.ProviderSettings)
	if err = cmp.Or(err, control.Check(control.ProviderPut{Provider: final})); err != nil {
		p.refuse("", "%v", err)
		return true
	}
	// The cluster keeps a stored secret only for the same server and account.
	stored := have != nil && have.has("secret")
	same := have != nil && have.text("url") == final.URL && have.text("client_id") == final.ClientID && have.text("bind_dn") == final.BindDN
	s := want.secret("secret")
	if s.value == "" && stored && same {
		s.value = "stored"
	}
	if s.value == "" && !same && (s.missing != "" || final.BindDN != "" || stored && !want.has("secret")) {
		p.refuse("secret", "it needs its secret: %s", cmp.Or(s.missing, "add the key secret"))
	} else if err := identity.CheckSettings(&final, s.value); err != nil {
		p.refuse("", "%v", err)
	}
	return true
}

// writeProvider switches the users of an existing provider first, which works while that provider is down.
func writeProvider(ctx context.Context, c *api.Client, s *step) error {
	if s.have == nil {
		if err := defineProvider(ctx, c, s); err != nil {
			return err
		}
		return writeDisabledUsers(ctx, c, s)
	}
	onlyUsers := len(s.changed) == 1 && s.changes(disabledUsers)
	if err := writeDisabledUsers(ctx, c, s); err != nil || onlyUsers {
		return err
	}
	return defineProvider(ctx, c, s)
}

func defineProvider(ctx context.Context, c *api.Client, s *step) error {
	create := api.IdentityProviderCreate{Name: s.want.name, Force: s.have != nil}
	if err := toWire(s.merged(), &create); err != nil {
		return err
	}
	if s.have != nil && !s.changes("audiences") { // another order would sign all users out
		create.Audiences = nameList(s.have.values["audiences"+shownSuffix])
	}
	_, err := api.Identity{Client: c}.Create(ctx, create)
	return err
}
