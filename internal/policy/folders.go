package policy

import (
	"slices"
	"strings"
)

// Folders returns the prefixes of a bucket that the policy's Allow statements name for the caller of r, with their
// variables replaced. "" is the whole bucket. They say where to look, and Evaluate decides what is allowed there.
//
// Only a statement that spells out the bucket counts. In a bucket policy it must also single out the caller, by its
// principal or by a variable.
func (p *Policy) Folders(r *Request, bucket string, ofBucket bool) []string {
	var prefixes []string
	for i := range p.statements {
		s := &p.statements[i]
		if s.deny || s.resources.not || !s.principals.match(r) {
			continue
		}
		forEverybody := ofBucket && s.principals.all
		collect := func(g glob, parent string) {
			start, open := g.start(r)
			prefix, inside := strings.CutPrefix(start, parent)
			if open && inside && (g.variables || !forEverybody) {
				prefixes = append(prefixes, prefix)
			}
		}
		for _, g := range s.resources.globs {
			collect(g, ResourcePrefix+bucket+"/")
		}
		for _, g := range s.listedPrefixes(r, bucket) {
			collect(g, "")
		}
	}
	return prefixes
}

// listedPrefixes returns the patterns to which a statement confines the listings of a bucket.
func (s *statement) listedPrefixes(r *Request, bucket string) []glob {
	isBucket := func(g glob) bool {
		start, _ := g.start(r)
		return start == ResourcePrefix+bucket
	}
	if !slices.ContainsFunc(s.resources.globs, isBucket) {
		return nil
	}
	var globs []glob
	for _, c := range s.conditions {
		if c.key == "s3:prefix" && c.operator == operators["StringLike"] {
			for _, v := range c.values {
				globs = append(globs, v.glob)
			}
		}
	}
	return globs
}

// start returns the text with which every match begins, and whether a wildcard follows it.
func (g glob) start(r *Request) (text string, open bool) {
	text = g.text
	if g.variables {
		text, _ = expand(text, r) // empty if a variable has no value
	}
	for i := range len(text) {
		if text[i] == anyText || text[i] == anyRune {
			return text[:i], true
		}
	}
	return text, false
}
