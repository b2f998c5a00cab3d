package control

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// keepDenials keeps a Deny from ending with the access key or the email address by which it names a user: it gets the
// user's name instead. If a policy has no room for the name, the Deny applies to everyone, because it must not end.
func (s succession) keepDenials(c Command) {
	if s.before.level < levelLastingDenials {
		return
	}
	holders := s.endedAliases()
	if len(holders) == 0 {
		return
	}
	for alias := range holders {
		if len(s.holdersAfter.of(alias)) > 0 { // it must go on denying that one
			delete(holders, alias)
		}
	}
	rename := func(principal string) string { return cmp.Or(holders[principal], principal) }
	s.rewrite(c, containsAny(slices.Collect(maps.Keys(holders))), func(document string, selected policy.Selection) string {
		rewritten := policy.RenameDenied([]byte(document), selected, rename)
		if !withinLimit(rewritten) {
			rewritten = policy.WidenDenials([]byte(document), selected, rename)
		}
		return string(rewritten)
	})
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
