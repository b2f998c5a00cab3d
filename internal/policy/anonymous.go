package policy

import (
	"encoding/json"
	"slices"
	"strings"
)

// This file finds and removes what a bucket policy allows to callers without a key. It does not subtract Denys, so it
// may report an opening that one of them closes, and never misses one.

// Opening is a statement that can allow anonymous callers something below a prefix.
type Opening struct {
	Statement Statement
	// Downloads are the prefixes below which it allows downloads without any condition.
	Downloads []string
	// More is set if it allows anything else, such as a listing or a download under a condition.
	More bool
}

// Openings returns the statements that can allow anonymous callers something with the keys that begin with a prefix.
func (p *Policy) Openings(bucket, prefix string) (all []Opening) {
	for i := range p.statements {
		s := &p.statements[i]
		if !s.admitsAnonymous() {
			continue
		}
		o := Opening{Statement: s.origin, More: s.reachesBucket(bucket, prefix)}
		for _, g := range s.objectPatterns() {
			if !s.resources.not && !g.overlaps(objectsOf(bucket)+prefix) {
				continue
			}
			folder, ok := s.downloads(g, bucket)
			if ok {
				o.Downloads = append(o.Downloads, folder)
			}
			o.More = o.More || !ok || !s.onlyReads()
		}
		if o.More || len(o.Downloads) > 0 {
			all = append(all, o)
		}
	}
	return all
}

// Obstacle is a Deny that can refuse anonymous downloads below a prefix.
type Obstacle struct {
	Statement Statement
	// Total is set if it refuses all of them, without any condition.
	Total bool
}

// Obstacles returns the statements that can deny anonymous callers the download of keys that begin with a prefix.
func (p *Policy) Obstacles(bucket, prefix string) (all []Obstacle) {
	for i := range p.statements {
		s := &p.statements[i]
		if !s.deny || !s.principals.match(anonymous()) || !s.allows("getobject") || s.needsUser() {
			continue
		}
		overlaps := func(g glob) bool { return g.overlaps(objectsOf(bucket) + prefix) }
		covers := func(g glob) bool {
			folder, ok := s.downloads(g, bucket)
			return ok && strings.HasPrefix(prefix, folder)
		}
		if globs := s.objectPatterns(); s.resources.not || slices.ContainsFunc(globs, overlaps) {
			all = append(all, Obstacle{Statement: s.origin, Total: slices.ContainsFunc(globs, covers)})
		}
	}
	return all
}

// ListsAnonymously reports whether a caller without a key may list the keys that begin with a prefix.
func (p *Policy) ListsAnonymously(bucket, prefix string) bool {
	value := func(key string) []string {
		if key == "s3:prefix" {
			return []string{prefix}
		}
		return nil
	}
	return p.Evaluate(&Request{Action: "s3:ListBucket", Resource: ResourcePrefix + bucket, Value: value}) == Allow
}

// Closed returns the statements of the policy without what they allow to everybody at and below a prefix. It keeps what
// also reaches other keys, and what depends on a condition other than s3:prefix or on a variable: that may be meant for users.
//
// For the prefix site/, a statement for the resources b/site/* and b/docs/* keeps only the second, and one for b/* stays.
func (p *Policy) Closed(bucket, prefix string) (kept []json.RawMessage, changed bool) {
	for i := range p.statements {
		s := &p.statements[i]
		text, edited := s.closed(bucket, prefix)
		changed = changed || edited
		if text != nil {
			kept = append(kept, text)
		}
	}
	return kept, changed
}

// closed returns nil if nothing is left of the statement.
func (s *statement) closed(bucket, prefix string) (text json.RawMessage, edited bool) {
	listing, isListing := s.listingCondition()
	switch {
	case s.deny || !s.principals.all || s.resources.not:
		return s.origin.Text, false
	case len(s.conditions) == 0:
		return s.withoutResources(bucket, func(g glob) bool { return !g.variables && prefix == "" || g.within(objectsOf(bucket)+prefix) })
	case isListing:
		return s.withoutListings(listing, prefix)
	}
	return s.origin.Text, false
}

func (s *statement) withoutResources(bucket string, gone func(glob) bool) (text json.RawMessage, edited bool) {
	elements := elementsOf(s.origin.Text)
	names, _ := texts(elements["Resource"].(json.RawMessage), false)
	left := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return gone(compile(name, true)) })
	if len(left) == len(names) {
		return s.origin.Text, false
	}
	elements["Resource"] = left
	text = encode(elements)
	if _, err := ParseBucket([]byte(WithStatements("", []json.RawMessage{text})), bucket, nil); err != nil {
		return nil, true // none of its actions applies to a resource that is left
	}
	return text, true
}

func (s *statement) withoutListings(c *condition, prefix string) (text json.RawMessage, edited bool) {
	var left []string
	for _, v := range c.values {
		if !v.glob.within(prefix) {
			left = append(left, v.text)
		}
	}
	if len(left) == len(c.values) {
		return s.origin.Text, false
	}
	if len(left) == 0 {
		return nil, true
	}
	name := "StringLike"
	if c.operator != operators[name] {
		name = "StringEquals"
	}
	elements := elementsOf(s.origin.Text)
	elements["Condition"] = map[string]any{name: map[string]any{"s3:prefix": left}}
	return encode(elements), true
}

func elementsOf(statement json.RawMessage) map[string]any {
	elements := map[string]any{}
	for key, value := range members(statement) {
		elements[key] = value
	}
	return elements
}

func objectsOf(bucket string) string { return ResourcePrefix + bucket + "/" }

// userKeys are the condition keys that only a user has, or that have a fixed value for an anonymous caller.
var userKeys = []string{"aws:username", "aws:userid", "aws:principalarn", "aws:principalaccount", "aws:principaltype"}

// admitsAnonymous is false for a Deny, and for an Allow whose principal or conditions require a user.
func (s *statement) admitsAnonymous() bool {
	return !s.deny && s.principals.all && !s.needsUser()
}

// needsUser reports whether the statement has a condition that no anonymous caller meets.
func (s *statement) needsUser() bool {
	return slices.ContainsFunc(s.conditions, func(c condition) bool {
		aboutUser := slices.Contains(userKeys, c.key) || strings.HasPrefix(c.key, "aws:principaltag/")
		return aboutUser && !c.holds(anonymous())
	})
}

func anonymous() *Request {
	return &Request{Value: func(key string) []string {
		if key == "aws:principaltype" {
			return []string{"Anonymous"}
		}
		return nil
	}}
}

// listingCondition returns the statement's only condition, if that confines it to listings of some prefixes.
func (s *statement) listingCondition() (*condition, bool) {
	if len(s.conditions) != 1 {
		return nil, false
	}
	c := &s.conditions[0]
	plain := c.operator == operators["StringLike"] || c.operator == operators["StringEquals"]
	return c, plain && c.key == "s3:prefix" && c.set == single && !c.ifExists
}

// objectPatterns returns the resources of a statement that has an action on objects.
func (s *statement) objectPatterns() []glob {
	if _, isListing := s.listingCondition(); isListing || !slices.ContainsFunc(objectActions, s.allows) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.resources.globs), func(g glob) bool { return !s.resources.not && g.needsUser() })
}

// allows reports whether the statement has an action, which is given in lower case and without s3:.
func (s *statement) allows(action string) bool { return s.actions.match("s3:"+action, &Request{}) }

func (s *statement) onlyReads() bool {
	return !slices.ContainsFunc(objectActions, func(action string) bool { return action != "getobject" && s.allows(action) })
}

// reachesBucket reports whether the statement allows an action on the bucket that bears on a prefix.
func (s *statement) reachesBucket(bucket, prefix string) bool {
	bears := func(action string) bool { return action != "getbucketlocation" && s.allows(action) }
	if !s.resources.match(ResourcePrefix+bucket, anonymous()) || !slices.ContainsFunc(bucketActions, bears) {
		return false
	}
	c, isListing := s.listingCondition()
	return !isListing || slices.ContainsFunc(c.values, func(v value) bool {
		start, _ := glob{text: v.glob.widest()}.start(nil) // a listing also shows the keys below the prefix that it names
		return !v.glob.needsUser() && (strings.HasPrefix(start, prefix) || strings.HasPrefix(prefix, start))
	})
}

// downloads returns the prefix of a resource BUCKET/PREFIX*, if the statement lets anyone download below it.
func (s *statement) downloads(g glob, bucket string) (prefix string, ok bool) {
	if len(s.conditions) > 0 || s.resources.not || g.variables || !s.allows("getobject") {
		return "", false
	}
	start, _ := g.start(nil)
	prefix, ok = strings.CutPrefix(start, objectsOf(bucket))
	return prefix, ok && g.text == start+string([]byte{anyText})
}

// needsUser reports whether the pattern has a variable without a value for an anonymous caller, and so matches nothing.
func (g glob) needsUser() bool {
	isUsed := func(key string) bool {
		return key != "aws:principaltype" && strings.Contains(lower(g.text), "${"+key+"}")
	}
	return g.variables && slices.ContainsFunc(userKeys, isUsed)
}

// within reports whether the pattern has no variable, and all that it matches begins with a prefix.
func (g glob) within(prefix string) bool {
	start, _ := glob{text: g.text}.start(nil)
	return !g.variables && strings.HasPrefix(start, prefix)
}

// overlaps reports whether the pattern may match a text that begins with a prefix.
func (g glob) overlaps(prefix string) bool {
	start, open := glob{text: g.widest()}.start(nil)
	return strings.HasPrefix(start, prefix) || open && strings.HasPrefix(prefix, start)
}
