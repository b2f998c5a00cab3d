package identity

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

const (
	objectSID      = "objectSid"
	primaryGroupID = "primaryGroupID"
	downLevelName  = "msDS-PrincipalName"      // CORP\alice; it cannot be searched for
	inChainRule    = "1.2.840.113556.1.4.1941" // makes a filter follow nested groups
)

// accountByLogonName finds a user by the other names that Windows accepts: CORP\alice and alice@corp.test.
func (d directory) accountByLogonName(name string) (account, error) {
	entry, err := d.logonEntry(strings.TrimSpace(name))
	if err != nil {
		return account{}, err
	}
	// The user keeps one name, which must pass the user filter and be unique.
	own := entry.GetEqualFoldAttributeValue(userAttribute(d.provider))
	if own == "" {
		return account{}, noEntry()
	}
	found, err := d.account(own)
	if err == nil && found.DN != entry.DN {
		return account{}, noEntry()
	}
	return found, err
}

func (d directory) logonEntry(name string) (*ldap.Entry, error) {
	search := func(attribute, value string) (*ldap.Entry, error) {
		return d.searchOne(d.provider.UserBase, "("+attribute+"="+ldap.EscapeFilter(value)+")", userAttribute(d.provider), downLevelName)
	}
	if _, short, _ := strings.Cut(name, `\`); short != "" {
		entry, err := search("sAMAccountName", short)
		if err != nil {
			return nil, err
		}
		if full := entry.GetEqualFoldAttributeValue(downLevelName); full != "" && !strings.EqualFold(full, name) {
			return nil, noEntry()
		}
		return entry, nil
	}
	short, domain, _ := strings.Cut(name, "@")
	if short == "" || domain == "" {
		return nil, noEntry()
	}
	entry, err := search("userPrincipalName", name)
	if !ais.IsKind(err, ais.NotFound) {
		return entry, err
	}
	entry, err = search("sAMAccountName", short) // each account also has this name in its own domain
	if err == nil && !strings.EqualFold(strings.Join(domainLabels(entry.DN), "."), domain) {
		return nil, noEntry()
	}
	return entry, err
}

// domainLabels returns the values of the DC components of a DN.
func domainLabels(dn string) (labels []string) {
	parsed, err := ldap.ParseDN(dn)
	if err != nil {
		return nil
	}
	for _, component := range parsed.RDNs {
		for _, part := range component.Attributes {
			if strings.EqualFold(part.Type, "dc") {
				labels = append(labels, part.Value)
			}
		}
	}
	return labels
}

// addPrimaryGroup adds the membership that neither member nor memberOf shows, usually that of Domain Users. It adds
// only what a rule names in full: a pattern such as groups=* must not admit the whole domain.
func (d directory) addPrimaryGroup(a account, claims control.Claims) error {
	dn, groups, err := d.primaryGroup(a)
	if ais.IsKind(err, ais.NotFound) {
		return nil
	} else if err != nil {
		return err
	}
	values := control.Claims{"memberof": {dn}, groupsClaim: groups}
	for _, rule := range d.provider.Rules {
		for claim, pattern := range rule.Match {
			for _, value := range values[strings.ToLower(claim)] {
				if strings.EqualFold(value, pattern) {
					claims[claim] = append(claims[claim], value)
				}
			}
		}
	}
	return nil
}

// primaryGroup returns the DN of an account's primary group, and what that group adds to the claim groups.
func (d directory) primaryGroup(a account) (dn string, groups []string, _ error) {
	const relativeIDBytes = 4 // they end a SID; the rest names the domain
	own := a.GetEqualFoldRawAttributeValue(objectSID)
	labels := domainLabels(a.DN)
	if len(own) <= relativeIDBytes || a.number(primaryGroupID) == 0 || len(labels) == 0 {
		return "", nil, noEntry()
	}
	domainSID := slices.Clone(own[:len(own)-relativeIDBytes])
	sid := binary.LittleEndian.AppendUint32(domainSID, uint32(a.number(primaryGroupID)))
	filter := "(" + objectSID + "=" + ldap.EscapeFilter(string(sid)) + ")"
	group, err := d.searchOne("dc="+strings.Join(labels, ",dc="), filter, "cn")
	if ldap.IsErrorAnyOf(err, ldap.LDAPResultNoSuchObject, ldap.LDAPResultInsufficientAccessRights, ldap.LDAPResultReferral) {
		return "", nil, noEntry() // the search account sees only a part of the domain
	} else if err != nil {
		return "", nil, err
	}
	if strings.Contains(d.provider.GroupFilter, inChainRule) {
		filter = "(|" + filter + groupFilter(d.provider, group.DN, a.name) + ")"
	}
	groups, err = d.groups(filter)
	return group.DN, groups, err
}
