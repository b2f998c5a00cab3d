package control

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// keepDenials keeps a Deny from ending with the access key or the email address by which it names a user: it gets the
// user's name instead. A policy that has no room for the name stays as it is, and the status reports it.
func (s succession) keepDenials(c Command) {
	if s.before.level < feature.LastingDenials {
		return
	}
	holders := s.endedAliases()
	if len(holders) == 0 {
		return
	}
	aliases := slices.Collect(maps.Keys(holders))
	rename := memoized(func(principal string) string {
		if holders[principal] == "" || len(holdersOf(s.after, principal)) > 0 { // it must go on denying that one
			return principal
		}
		return holders[principal]
	})
	for _, old := range s.after.byID {
		document := old.Properties[access.PolicyProperty]
		plain := unescaped(document)
		if !slices.ContainsFunc(aliases, func(alias string) bool { return strings.Contains(plain, alias) }) || s.senderGoverns(c, old) {
			continue
		}
		if rewritten := policy.RenameDenied([]byte(document), rename); withinLimit(rewritten) {
			s.store(old, string(rewritten))
		}
	}
}

// endedAliases returns the keys and email addresses that remaining users have lost, each with the name of its user.
func (s succession) endedAliases() map[string]string {
	holders := map[string]string{}
	for u := range changes(s.before.users, s.after.users) {
		old, was := s.before.User(u.Name)
		now, is := s.after.User(u.Name)
		if was && is && old.Email != "" && old.Email != now.Email {
			holders[old.Email] = u.Name
		}
	}
	for k := range changes(s.before.keys, s.after.keys) {
		_, keyStays := s.after.Key(k.AccessKey)
		_, userStays := s.after.User(k.User)
		if !keyStays && (userStays || k.Root) {
			holders[k.AccessKey] = cmp.Or(k.User, access.RootName)
		}
	}
	return holders
}
