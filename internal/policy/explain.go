package policy

import (
	"encoding/json"
	"slices"
	"strings"
)

// Statement identifies a statement for people.
type Statement struct {
	Number int // in its document, from 1
	Sid    string
	Text   json.RawMessage // as it was written; nobody changes it
}

// Named returns the same policy under a name, such as "policy readonly of group staff". A nil policy stays nil.
func (p *Policy) Named(name string) *Policy {
	if p == nil {
		return nil
	}
	named := *p
	named.name = name
	return &named
}

// Name returns what Named was given.
func (p *Policy) Name() string { return p.name }

// Addresses reports whether an Allow whose Sid has a prefix names one of the principals that is accepts.
func (p *Policy) Addresses(sidPrefix string, is func(principal string) bool) bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return !s.deny && strings.HasPrefix(s.origin.Sid, sidPrefix) && slices.ContainsFunc(s.principals.names, is)
	})
}

// CouldAllow reports whether an Allow matches r, apart from its conditions.
func (p *Policy) CouldAllow(r *Request) bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		s.conditions = nil
		return !s.deny && s.match(r)
	})
}

// SampleKeys returns one matching key for each resource in a bucket that an Allow names. The wildcards are left in as
// ordinary characters. value gives the values of variables, as in Request.
func (p *Policy) SampleKeys(bucket string, value func(key string) []string) (keys []string) {
	wildcards := strings.NewReplacer(string([]byte{anyText}), "*", string([]byte{anyRune}), "?")
	for _, s := range p.statements {
		if s.deny || s.resources.not {
			continue
		}
		for _, g := range s.resources.globs {
			pattern := g.text
			if g.variables {
				pattern, _ = expand(pattern, &Request{Value: value}) // empty without a value
			}
			buckets, rest := splitResource(pattern)
			if len(rest) > 1 && matchGlob(buckets, bucket) {
				keys = append(keys, wildcards.Replace(rest[1:]))
			}
		}
	}
	return keys
}

// KnownKey reports whether a lower-case condition key exists.
func KnownKey(key string) bool {
	_, known := actionsOfKey(key)
	return known || strings.HasPrefix(key, "s3:x-amz-")
}

// BucketActions returns the S3 actions that apply to a bucket, as AWS spells them.
func BucketActions() []string { return qualified(bucketActionNames) }

// ObjectActions returns the S3 actions that apply to an object, as AWS spells them.
func ObjectActions() []string { return qualified(objectActionNames) }

func qualified(names string) (actions []string) {
	for name := range strings.FieldsSeq(names) {
		actions = append(actions, "s3:"+name)
	}
	return actions
}
