package control

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// nobody replaces a principal in a policy that has no room for access.RemovedPrefix. No name is shorter or equal to it.
const nobody = "?"

// succession keeps the grants of bucket policies from passing to the next holder of a name. It compares who has a name
// before and after a command, so it covers every command that adds or removes a user, a group, a key or a provider.
type succession struct{ before, after *View }

// run rewrites the policies of the later state.
func (s succession) run(c Command) {
	s.renameGrantees(c)
	s.keepDenials(c)
}

func (s succession) renameGrantees(c Command) {
	names := s.changedNames()
	if len(names) == 0 || s.before.level < levelPrincipals {
		return
	}
	affected := func(text string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(text, name) })
	}
	// Finding a holder takes a pass over all users, during which the node applies no other command.
	ended := memoized(func(principal string) bool { return affected(principal) && s.ended(principal) })
	rename := memoized(func(principal string) string {
		if !affected(principal) {
			return principal
		}
		return s.rename(principal)
	})
	for _, old := range s.after.byID {
		document := old.Properties[access.PolicyProperty]
		if !affected(unescaped(document)) || s.senderGoverns(c, old) {
			continue
		}
		s.store(old, renameWithinLimit([]byte(policy.DropPrincipals(document, ended)), rename))
	}
}

// store gives a bucket of the later state another policy.
func (s succession) store(old *ais.Bucket, rewritten string) {
	if rewritten == old.Properties[access.PolicyProperty] {
		return
	}
	b := *old
	b.Properties = maps.Clone(old.Properties)
	b.Properties[access.PolicyProperty] = rewritten
	if rewritten == "" {
		delete(b.Properties, access.PolicyProperty)
	}
	revision := s.after.index
	if old.Deleting {
		revision = old.Revision // the command that ends the delete names it
	}
	s.after.put(&b, revision)
}

func memoized[T any](compute func(string) T) func(string) T {
	results := map[string]T{}
	return func(text string) T {
		result, ok := results[text]
		if !ok {
			result = compute(text)
			results[text] = result
		}
		return result
	}
}

// unescaped resolves the escapes of JSON that can hide an ASCII name. It is much cheaper than parsing.
func unescaped(document string) string {
	var plain strings.Builder
	for {
		i := strings.IndexByte(document, '\\')
		if i < 0 {
			return plain.String() + document
		}
		plain.WriteString(document[:i])
		r, _, rest, err := strconv.UnquoteChar(document[i:], '"')
		if err != nil { // Go has no \/
			document = document[i+1:]
			continue
		}
		plain.WriteRune(r)
		document = rest
	}
}

// changedNames returns texts of which each principal with another holder contains one, in any order.
func (s succession) changedNames() (names []string) {
	for u := range changes(s.before.users, s.after.users) {
		old, was := s.before.User(u.Name)
		now, is := s.after.User(u.Name)
		if !was || !is || old.ID != now.ID {
			names = append(names, u.Name, u.ID)
		}
	}
	for g := range changes(s.before.groups, s.after.groups) {
		if name := access.GroupPrefix + g.Name; s.ended(name) {
			names = append(names, name)
		}
	}
	for k := range changes(s.before.keys, s.after.keys) {
		old, was := s.before.Key(k.AccessKey)
		now, is := s.after.Key(k.AccessKey)
		sameHolder := was && is && old.User == now.User && old.Root == now.Root
		if !sameHolder && k.Login == "" { // the key of a login is no principal
			names = append(names, k.AccessKey)
		}
	}
	for g := range changes(s.before.generations, s.after.generations) {
		provider, _, _ := strings.Cut(g.Name, ":")
		names = append(names, provider)
	}
	return names
}

// senderGoverns reports whether a command comes from the site that also sends a bucket's policy. That site has
// rewritten it, and would take a change here for a conflict.
func (s succession) senderGoverns(c Command, b *ais.Bucket) bool {
	change, ok := c.(SiteChange)
	return ok && s.after.Site(change.Cluster).Digest("bucket/"+b.Name+"/access") != ""
}

// ended reports whether a principal leaves all statements: the canonical id of a removed user, or a group that is removed or new.
func (s succession) ended(principal string) bool {
	if group, ok := strings.CutPrefix(principal, access.GroupPrefix); ok {
		_, was := s.before.Group(group)
		_, is := s.after.Group(group)
		return was != is
	}
	hasID := func(u *User) bool { return u.ID == principal && u.Name != access.RootName }
	return slices.ContainsFunc(s.before.users, hasID) && len(holdersOf(s.after, principal)) == 0
}

// renameWithinLimit renames the grantees. A name can return to its holder, as when a key gets a new secret, so it is not dropped.
func renameWithinLimit(document []byte, rename func(string) string) string {
	rewritten := policy.RenameGrantees(document, rename)
	if withinLimit(rewritten) {
		return string(rewritten)
	}
	return string(policy.RenameGrantees(document, func(principal string) string {
		if rename(principal) != principal {
			return nobody
		}
		return principal
	}))
}

func withinLimit(document []byte) bool {
	var compact bytes.Buffer
	return json.Compact(&compact, document) == nil && compact.Len() <= policy.DocumentMax
}

// rename returns the principal that means, after the command, nobody whom the given one did not mean before.
func (s succession) rename(principal string) string {
	if rest, removed := strings.CutPrefix(principal, access.RemovedPrefix); removed {
		tag, name, _ := strings.Cut(rest, "/")
		if now := holdersOf(s.after, name); len(now) == 1 && holderTag(now[0]) == tag {
			return name
		}
		return principal
	}
	earlier := holdersOf(s.before, principal)
	now := holdersOf(s.after, principal)
	staying := slices.DeleteFunc(slices.Clone(now), func(id string) bool { return !slices.Contains(earlier, id) })
	switch {
	case len(earlier)+len(now) == 0, len(now) > 0 && len(staying) == len(now):
		return principal
	case len(staying) > 0: // a second user has got the name, as that of a key for example
		return staying[0]
	case len(earlier) > 0:
		return access.RemovedPrefix + holderTag(earlier[0]) + "/" + principal
	}
	return access.RemovedPrefix + "unknown/" + principal // an earlier release has removed its holder
}

func holderTag(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:8])
}

// holdersOf returns the canonical ids of the users whom a principal means. Root, whose id can change, goes by its name.
func holdersOf(v *View, principal string) (ids []string) {
	name := access.NameOf(principal)
	names := []string{name}
	if k, ok := v.Key(principal); ok && k.Root {
		names = append(names, access.RootName)
	} else if ok {
		names = append(names, k.User)
	}
	if slices.Contains(names, access.RootName) || principal == RootUser(v).ID {
		ids = append(ids, access.RootName)
	}
	for _, u := range v.users {
		if u.Name != access.RootName && (u.ID == principal || slices.Contains(names, u.Name)) {
			ids = append(ids, u.ID)
		}
	}
	if u, ok := ExternalUser(v, name); ok {
		ids = append(ids, u.ID)
	}
	return ids
}
