package identity

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

const (
	groupsClaim        = "groups" // the names and DNs of the groups below the group base
	defaultGroupFilter = "(|(member={dn})(uniqueMember={dn})(memberUid={name}))"
)

func checkLDAPSettings(p *control.Provider, address *url.URL, secret string) error {
	switch {
	case address.Scheme != "ldaps" && address.Scheme != "ldap", strings.Trim(address.Path, "/") != "":
		return invalid("the URL of a directory is ldaps://HOST[:PORT], or ldap://HOST[:PORT] for StartTLS")
	case p.UserBase == "":
		return invalid("an ldap provider needs a user base")
	case (p.BindDN == "") != (secret == ""):
		return invalid("give both the bind DN and its password, or neither for anonymous searches")
	case p.GroupFilter != "" && (p.GroupBase == "" || !strings.Contains(p.GroupFilter, "{dn}") && !strings.Contains(p.GroupFilter, "{name}")):
		return invalid("a group filter needs a group base, and must contain {dn} or {name}")
	case p.GroupBase == "" && slices.Contains(claimsOf(p), groupsClaim):
		return invalid("the claim groups needs a group base")
	case p.ClientID != "" || p.NameClaim != "" || len(p.Audiences)+len(p.Scopes) > 0:
		return invalid("an ldap provider takes no client id, audiences, scopes or name claim")
	}
	for _, filter := range []string{userFilter(p, "name"), groupFilter(p, "dn", "name")} {
		if _, err := ldap.CompileFilter(filter); err != nil {
			return invalid("filter %.300q: %w", filter, err)
		}
	}
	return nil
}

func userAttribute(p *control.Provider) string { return cmp.Or(p.UserAttribute, "uid") }

func userFilter(p *control.Provider, name string) string {
	return "(&(" + userAttribute(p) + "=" + ldap.EscapeFilter(name) + ")" + p.UserFilter + ")"
}

func groupFilter(p *control.Provider, dn, name string) string {
	return strings.NewReplacer("{dn}", ldap.EscapeFilter(dn), "{name}", ldap.EscapeFilter(name)).Replace(cmp.Or(p.GroupFilter, defaultGroupFilter))
}

// claimsOf returns the claims that a provider's rules and variables use.
func claimsOf(p *control.Provider) []string {
	names := slices.Collect(maps.Values(p.Variables))
	for _, rule := range p.Rules {
		names = slices.AppendSeq(names, maps.Keys(rule.Match))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// directory is an encrypted connection, bound as the search account.
type directory struct {
	*ldap.Conn
	provider *control.Provider
	now      func() time.Time
}

// withDirectory connects for the duration of use, or until ctx ends.
func (l *link) withDirectory(ctx context.Context, use func(directory) error) error {
	address, err := url.Parse(l.URL)
	if err != nil {
		return unavailable("parse the URL", err)
	}
	implicit, port := address.Scheme == "ldaps", ldap.DefaultLdapPort
	if implicit {
		port = ldap.DefaultLdapsPort
	}
	raw, err := l.network.Dial(ctx, net.Dialer{Timeout: callMax}, "tcp", net.JoinHostPort(address.Hostname(), cmp.Or(address.Port(), port)))
	if err != nil {
		return unavailable("connect", err)
	}
	defer func() { _ = raw.Close() }()                         // nothing is written to a directory
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })() // the library takes no context
	config, wire := &tls.Config{RootCAs: l.roots, ServerName: address.Hostname()}, raw
	if implicit {
		encrypted := tls.Client(raw, config)
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return unavailable("connect with TLS", err)
		}
		wire = encrypted
	}
	conn := ldap.NewConn(wire, implicit)
	conn.SetTimeout(callMax)
	conn.Start()
	defer func() { _ = conn.Close() }() // as above
	if !implicit {
		if err := conn.StartTLS(config); err != nil {
			return unavailable("StartTLS", err)
		}
	}
	if l.BindDN != "" {
		if err := conn.Bind(l.BindDN, l.secret); err != nil {
			return unavailable("bind as "+l.BindDN, err)
		}
	}
	return use(directory{conn, l.Provider, l.now})
}

func (l *link) tryLDAP(ctx context.Context) error {
	return l.withDirectory(ctx, func(d directory) error {
		for _, base := range []string{l.UserBase, cmp.Or(l.GroupBase, l.UserBase)} {
			found, err := d.Search(&ldap.SearchRequest{BaseDN: base, Scope: ldap.ScopeBaseObject, Filter: "(objectClass=*)", Attributes: []string{"1.1"}})
			if err == nil && len(found.Entries) == 0 {
				err = errors.New("the search account cannot read it")
			}
			if err != nil {
				return unavailable("search "+base, err)
			}
		}
		return nil
	})
}

// checkPassword gives the same answer for an unknown user as for a wrong password.
func (l *link) checkPassword(ctx context.Context, name, password string) (who person, err error) {
	wrong := denied("the user name or the password is wrong")
	if !validName(name) || password == "" { // a bind without a password succeeds as anonymous: RFC 4513, section 5.1.2
		return who, wrong
	}
	err = l.withDirectory(ctx, func(d directory) error {
		found, err := d.account(name)
		if ais.IsKind(err, ais.NotFound) {
			found, err = d.accountByLogonName(name)
		}
		if ais.IsKind(err, ais.NotFound) || err == nil && found.closed(d.now()) {
			return wrong
		} else if err != nil {
			return err
		}
		who, err = d.describe(found)
		if err != nil {
			return err
		}
		err = d.Bind(found.DN, password)
		if reply, ok := errors.AsType[*ldap.Error](err); ok && reply.ResultCode < ldap.ErrorNetwork &&
			reply.ResultCode != ldap.LDAPResultBusy && reply.ResultCode != ldap.LDAPResultUnavailable {
			return wrong // also a locked account or an expired password
		} else if err != nil {
			return unavailable("bind as the user", err)
		}
		return nil
	})
	return who, err
}

// find looks a signed-in user up again. The error is of kind NotFound if the account is gone or closed.
func (d directory) find(name string) (person, error) {
	found, err := d.account(name)
	if err != nil {
		return person{}, err
	}
	if found.closed(d.now()) {
		return person{}, ais.Errorf(ais.NotFound, "the account is disabled or expired")
	}
	return d.describe(found)
}

// account finds a user by name. The error is of kind NotFound unless exactly one entry has the name.
func (d directory) account(name string) (account, error) {
	p := d.provider
	naming := []string{userAttribute(p), "displayName", "cn", objectSID, primaryGroupID}
	entry, err := d.searchOne(p.UserBase, userFilter(p, name), slices.Concat(naming, stateAttributes(), attributeClaims(p))...)
	if err != nil {
		return account{}, err
	}
	// The directory's spelling is the user's name. Of several values, only the one that was found is known to be unique.
	names := entry.GetEqualFoldAttributeValues(userAttribute(p))
	at := slices.IndexFunc(names, func(value string) bool { return strings.EqualFold(value, strings.TrimSpace(name)) })
	if at < 0 {
		return account{}, noEntry()
	}
	return account{entry, names[at]}, nil
}

func attributeClaims(p *control.Provider) []string {
	return slices.DeleteFunc(claimsOf(p), func(claim string) bool { return claim == groupsClaim })
}

// searchOne returns an error of kind NotFound unless exactly one entry matches.
func (d directory) searchOne(base, filter string, attributes ...string) (*ldap.Entry, error) {
	found, err := d.Search(&ldap.SearchRequest{BaseDN: base, Scope: ldap.ScopeWholeSubtree, SizeLimit: 2, Filter: filter, Attributes: attributes})
	if err != nil && !ldap.IsErrorWithCode(err, ldap.LDAPResultSizeLimitExceeded) {
		return nil, unavailable("search "+base, err)
	}
	if err != nil || len(found.Entries) != 1 {
		return nil, noEntry()
	}
	return found.Entries[0], nil
}

func noEntry() error { return ais.Errorf(ais.NotFound, "no single entry has the name") }

// describe collects the claims of an account.
func (d directory) describe(a account) (person, error) {
	who := person{name: a.name, claims: control.Claims{}, lockedOut: a.lockedOut(),
		displayName: cmp.Or(a.GetEqualFoldAttributeValue("displayName"), a.GetEqualFoldAttributeValue("cn"))}
	for _, name := range a.GetEqualFoldAttributeValues(userAttribute(d.provider)) {
		if name != a.name {
			who.aliases = append(who.aliases, name)
		}
	}
	for _, claim := range attributeClaims(d.provider) {
		for _, value := range a.GetEqualFoldAttributeValues(claim) {
			who.claims[claim] = append(who.claims[claim], strings.ToValidUTF8(value, "\uFFFD"))
		}
	}
	groups, err := d.groups(groupFilter(d.provider, a.DN, a.name))
	if err != nil {
		return person{}, err
	}
	who.claims[groupsClaim] = groups
	return who, d.addPrimaryGroup(a, who.claims)
}

// groups returns the DNs and names of the groups below the group base that match a filter.
func (d directory) groups(filter string) (names []string, _ error) {
	if d.provider.GroupBase == "" {
		return nil, nil
	}
	found, err := d.Search(&ldap.SearchRequest{BaseDN: d.provider.GroupBase, Scope: ldap.ScopeWholeSubtree, Filter: filter, Attributes: []string{"cn"}})
	if err != nil {
		return nil, unavailable("search for the user's groups", err)
	}
	for _, group := range found.Entries {
		names = append(names, group.DN)
		names = append(names, group.GetEqualFoldAttributeValues("cn")...)
	}
	return names, nil
}
