package control

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// nobody replaces a principal in a policy that has no room for access.RemovedPrefix. No name is shorter or equal to it.
const nobody = "?"

// succession keeps the grants of bucket policies from passing to the next holder of a name. It compares who has a name
// before and after a command, so it covers every command that adds or removes a user, a group, a key or a provider.
//
// No other command is applied meanwhile, not even that of a new primary, and a command can affect all policies. So the work
// for a policy or a principal must not grow with the number of buckets, users or keys.
type succession struct {
	before, after               *View
	holdersBefore, holdersAfter *holderIndex
}

// runSuccession rewrites the policies of the state after a command.
func runSuccession(before, after *View, c Command) {
	s := succession{before: before, after: after, holdersBefore: &holderIndex{view: before}, holdersAfter: &holderIndex{view: after}}
	s.renameGrantees(c)
	s.keepDenials(c)
}

func (s succession) renameGrantees(c Command) {
	names := s.changedNames()
	if len(names) == 0 || s.before.level < levelPrincipals {
		return
	}
	affected := containsAny(names)
	drop := s.dropEnded(names)
	renameAffected := memoized(s.rename)
	rename := func(principal string) string {
		if !affected(principal) {
			return principal
		}
		return renameAffected(principal)
	}
	s.rewrite(c, affected, func(document string, selected policy.Selection) string {
		return renameWithinLimit([]byte(drop(document, selected)), selected, rename)
	})
}

// edit returns a policy in which some of the selected statements have changed.
type edit func(document string, selected policy.Selection) string

// dropEnded returns a function that removes from a policy those of some principals that have ended.
func (s succession) dropEnded(principals []string) edit {
	ended := map[string]bool{}
	for _, principal := range principals {
		if s.ended(principal) {
			ended[principal] = true
		}
	}
	spellsOut := containsAny(slices.Collect(maps.Keys(ended)))
	return func(document string, selected policy.Selection) string {
		mayHide := len(ended) > 0 && strings.Contains(document, `\`)
		if !mayHide && !spellsOut(document) {
			return document // which saves parsing it
		}
		return policy.DropPrincipals(document, selected, func(principal string) bool { return ended[principal] })
	}
}

// rewrite edits those policies of the later state whose text is affected. It copies the lists of buckets only once.
func (s succession) rewrite(c Command, affected func(text string) bool, change edit) {
	selective := s.before.level >= levelSelectiveRewrites
	selected := func(statement []byte) bool {
		mayHide := bytes.IndexByte(statement, '\\') >= 0
		return !selective || mayHide || affected(string(statement))
	}
	var changed []*ais.Bucket
	for _, old := range s.after.byID {
		document := old.Properties[access.PolicyProperty]
		if !affected(unescaped(document)) || s.senderGoverns(c, old) {
			continue
		}
		if selective {
			document = strings.TrimSpace(document) // as the parser does
		}
		if rewritten := change(document, selected); rewritten != document {
			changed = append(changed, s.withPolicy(old, rewritten))
		}
	}
	if len(changed) > 0 {
		s.after.replaceBuckets(changed...)
	}
}

// withPolicy returns the revision of a bucket that has another policy.
func (s succession) withPolicy(old *ais.Bucket, document string) *ais.Bucket {
	b := *old
	b.Properties = maps.Clone(old.Properties)
	b.Properties[access.PolicyProperty] = document
	if document == "" {
		delete(b.Properties, access.PolicyProperty)
	}
	if !old.Deleting { // the command that ends the delete names the revision
		b.Revision = s.after.index
	}
	return &b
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
	return len(s.holdersBefore.withID(principal)) > 0 && len(s.holdersAfter.of(principal)) == 0
}

// renameWithinLimit renames the grantees. A name can return to its holder, as when a key gets a new secret, so it is not dropped.
func renameWithinLimit(document []byte, selected policy.Selection, rename func(string) string) string {
	rewritten := policy.RenameGrantees(document, selected, rename)
	if withinLimit(rewritten) {
		return string(rewritten)
	}
	return string(policy.RenameGrantees(document, selected, func(principal string) string {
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
		if now := s.holdersAfter.of(name); len(now) == 1 && holderTag(now[0]) == tag {
			return name
		}
		return principal
	}
	earlier := s.holdersBefore.of(principal)
	now := s.holdersAfter.of(principal)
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
