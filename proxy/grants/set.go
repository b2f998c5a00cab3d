package grants

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// Rights is Read, Write or both.
type Rights uint8

// The rights of a grant.
const (
	Read Rights = 1 << iota
	Write
)

// Grant gives a principal rights on the keys that begin with a prefix.
type Grant struct {
	Principal string
	Prefix    string
	Rights    Rights
}

// Set is the policy of a bucket, divided into grants and other statements.
type Set struct {
	bucket   *ais.Bucket
	grants   []Grant
	others   []json.RawMessage
	outdated bool // a grant was read without scope.untags
}

// Of reads the policy of a bucket.
func Of(b *ais.Bucket) (*Set, error) {
	set := &Set{bucket: b}
	document := b.Properties[access.PolicyProperty]
	if _, err := editablePolicy(b); err != nil {
		return nil, err
	}
	for list := policy.Statements(document); len(list) > 0; {
		s, principals := readPair(list, b.Name)
		if len(principals) == 0 || slices.Contains(principals, "*") {
			set.others = append(set.others, list[0])
			list = list[1:]
			continue
		}
		for _, principal := range principals {
			if !strings.HasPrefix(principal, access.RemovedPrefix) {
				set.Allow(Grant{Principal: principal, Prefix: s.prefix, Rights: s.rights})
			}
		}
		if !s.untags && s.rights&Write != 0 {
			set.outdated = true
		}
		list = list[2:]
	}
	return set, nil
}

// Grants returns the grants.
func (s *Set) Grants() []Grant { return slices.Clone(s.grants) }

// Outdated reports whether a grant has the form of an earlier release, which Bucket replaces.
func (s *Set) Outdated() bool { return s.outdated }

// Allow adds rights, and returns those that are new.
func (s *Set) Allow(g Grant) (added []Grant) {
	i := slices.IndexFunc(s.grants, func(old Grant) bool { return old.Principal == g.Principal && old.Prefix == g.Prefix })
	if i < 0 {
		s.grants = append(s.grants, g)
		return []Grant{g}
	}
	g.Rights &^= s.grants[i].Rights
	if g.Rights == 0 {
		return nil
	}
	s.grants[i].Rights |= g.Rights
	return []Grant{g}
}

// Revoke takes rights from the grants of some principals at and below a prefix, and returns what it took.
func (s *Set) Revoke(is func(principal string) bool, prefix string, rights Rights) (taken []Grant) {
	for i, g := range s.grants {
		g.Rights &= rights
		if g.Rights != 0 && is(g.Principal) && strings.HasPrefix(g.Prefix, prefix) {
			s.grants[i].Rights &^= rights
			taken = append(taken, g)
		}
	}
	s.grants = slices.DeleteFunc(s.grants, func(g Grant) bool { return g.Rights == 0 })
	return taken
}

// Bucket returns the bucket with the changed policy, at the revision that Of has read.
func (s *Set) Bucket() (ais.Bucket, error) {
	list, err := s.statements()
	if err != nil {
		return *s.bucket, err
	}
	return withStatements(s.bucket, list)
}

func (s *Set) statements() (_ []json.RawMessage, err error) {
	var scopes []scope
	principals := map[scope][]string{}
	for _, g := range s.grants {
		one := scope{prefix: g.Prefix, rights: g.Rights, untags: true}
		if principals[one] == nil {
			scopes = append(scopes, one)
		}
		principals[one] = append(principals[one], g.Principal)
	}
	list := slices.Clone(s.others)
	for _, one := range scopes {
		list, err = one.appendPair(list, s.bucket.Name, principals[one])
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}
