package policy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"
)

// Doubts describes the parts of the document whose meaning is unclear: repeated keys, and text or condition values that
// cannot be read. A doubtful Allow grants nothing, and a doubtful Deny applies in its widest reading.
func (p *Policy) Doubts() []string { return slices.Clone(p.doubts) }

// Check refuses a doubtful document. New documents must pass it; stored ones load without it.
func (p *Policy) Check() error {
	if len(p.doubts) > 0 {
		return malformed("%s", p.doubts[0])
	}
	return nil
}

// LoadBucket reads the stored policy of a bucket. If the bucket was renamed since, the policy grants nothing and its
// Deny statements apply to the new name.
func LoadBucket(document []byte, bucket string) (*Policy, error) {
	p, err := ParseBucket(document, bucket, nil)
	if err == nil {
		return p, nil
	}
	if p, _ = ParseBucket(document, anyBucket, nil); p == nil {
		return nil, err
	}
	p.doubts = append(p.doubts, "the policy names another bucket")
	p.statements = slices.DeleteFunc(p.statements, func(s statement) bool { return !s.deny })
	for _, s := range p.statements {
		for i, g := range s.resources.globs {
			old, rest := splitResource(g.text)
			if strings.IndexByte(old, anyText) >= 0 {
				rest = string([]byte{anyText}) + rest
			}
			s.resources.globs[i].text = ResourcePrefix + bucket + rest
		}
	}
	return p, nil
}

// anyBucket stands for a bucket name that resources are not checked against.
const anyBucket = "*"

func splitResource(pattern string) (bucket, rest string) {
	path := strings.TrimPrefix(pattern, ResourcePrefix)
	if i := strings.IndexByte(path, '/'); i >= 0 {
		return path[:i], path[i:]
	}
	return path, ""
}

// EscapedByRename reports whether a Deny may cover something in a bucket that it would not cover under another name.
func (p *Policy) EscapedByRename(from, to string) bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return s.deny && slices.ContainsFunc(s.resources.globs, func(g glob) bool {
			bucket, _ := splitResource(g.text)
			before, after := matchGlob(bucket, from), matchGlob(bucket, to)
			return strings.Contains(bucket, "${") || before != after && before != s.resources.not
		})
	})
}

// add parses one statement. superseded is set if a later Statement key hides it from a JSON decoder.
func (p *Policy) add(raw json.RawMessage, number int, superseded bool, bucket string, known func(string) bool) error {
	m, err := fields(raw, "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource", "Condition")
	if err != nil {
		return err
	}
	sid, _ := text(m["Sid"])
	s := statement{origin: Statement{Number: number, Sid: sid, Text: raw}}
	if err := s.parse(m, bucket, known); err != nil {
		return err
	}
	doubts := len(p.doubts)
	s.conditions = slices.DeleteFunc(s.conditions, func(c condition) bool {
		if c.doubt != "" {
			p.doubts = append(p.doubts, fmt.Sprintf("Statement %d: %s", number, c.doubt))
		}
		return c.doubt != ""
	})
	if !utf8.Valid(raw) {
		p.doubts = append(p.doubts, fmt.Sprintf("Statement %d is not valid UTF-8", number))
		for i, g := range s.resources.globs {
			if !s.resources.not {
				s.resources.globs[i].text = strings.ReplaceAll(g.text, "\uFFFD", string([]byte{anyText}))
			}
		}
	}
	if key := repeatedKey(raw, 3); key != "" {
		p.doubts = append(p.doubts, fmt.Sprintf("Statement %d: the key %q appears twice", number, key))
		p.addHiddenDenials(s.origin, m, bucket, known)
	}
	if s.deny || !superseded && len(p.doubts) == doubts {
		p.statements = append(p.statements, s)
	}
	return nil
}

// addHiddenDenials adds the Deny statements that result from the earlier values of repeated keys.
func (p *Policy) addHiddenDenials(origin Statement, last map[string]json.RawMessage, bucket string, known func(string) bool) {
	const readingsMax = 8 // bounds the memory that a document can cost
	readings := 0
	for key, value := range members(origin.Text) {
		if bytes.Equal(last[key], value) {
			continue
		}
		if readings++; readings > readingsMax {
			return
		}
		m := maps.Clone(last)
		m[key] = value
		s := statement{origin: origin}
		if s.parse(m, bucket, known) == nil && s.deny {
			s.conditions = slices.DeleteFunc(s.conditions, func(c condition) bool { return c.doubt != "" })
			p.statements = append(p.statements, s)
		}
	}
}

// addSuperseded adds the Deny statements under all but the last Statement key.
func (p *Policy) addSuperseded(document, last json.RawMessage, bucket string, known func(string) bool) {
	key := repeatedKey(document, 1)
	if key == "" {
		return
	}
	p.doubts = append(p.doubts, fmt.Sprintf("the key %q appears twice", key))
	for key, value := range members(document) {
		if key != "Statement" || bytes.Equal(value, last) {
			continue
		}
		list, _ := statementList(value)
		for i, raw := range list {
			_ = p.add(raw, i+1, true, bucket, known) // a malformed one denies nothing, and the doubt is recorded
		}
	}
}

func statementList(raw json.RawMessage) (list []json.RawMessage, ok bool) {
	if raw[0] == '{' {
		return []json.RawMessage{raw}, true
	}
	return arrayOf(raw)
}

// repeatedKey returns a key that appears twice in an object or in those nested in it, or "".
func repeatedKey(object json.RawMessage, depth int) string {
	if depth == 0 {
		return ""
	}
	seen := map[string]bool{}
	for key, value := range members(object) {
		if seen[key] {
			return key
		}
		seen[key] = true
		if nested := repeatedKey(value, depth-1); nested != "" {
			return nested
		}
	}
	return ""
}
