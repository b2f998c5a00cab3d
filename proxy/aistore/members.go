package aistore

import (
	"cmp"
	"path"
	"regexp"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/batch"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/member"
)

// patternBytesMax bounds the time that a regular expression takes for each name.
const patternBytesMax = 1024

// matcher returns the test that archmode and archregx describe.
func matcher(mode, pattern string) (func(name string) bool, error) {
	if len(pattern) > patternBytesMax {
		return nil, ais.Errorf(ais.Invalid, "archregx: at most %d bytes", patternBytesMax)
	}
	if pattern == "*" {
		return func(string) bool { return true }, nil
	}
	switch cmp.Or(mode, "regexp") {
	case "regexp":
		expression, err := regexp.Compile(pattern)
		if err != nil {
			return nil, ais.Errorf(ais.Invalid, "archregx: %w", err)
		}
		return expression.MatchString, nil
	case "prefix":
		return func(name string) bool { return strings.HasPrefix(name, pattern) }, nil
	case "suffix":
		return func(name string) bool { return strings.HasSuffix(name, pattern) }, nil
	case "substr":
		return func(name string) bool { return strings.Contains(name, pattern) }, nil
	case "wdskey":
		return func(name string) bool {
			return strings.TrimPrefix(strings.TrimSuffix(name, path.Ext(name)), "/") == pattern
		}, nil
	}
	return nil, ais.Errorf(ais.Invalid, "archmode %.32q: want regexp, prefix, suffix, substr or wdskey", mode)
}

// getMembers sends the matching members of a shard as a tar, in the shard's order.
func (r *request) getMembers(shard gate.Resource) error {
	if r.query.Get("archpath") != "" || len(r.ctx.Request.Header.Peek("Range")) > 0 {
		return ais.Errorf(ais.Invalid, "archregx cannot be combined with archpath or a range")
	}
	matches, err := matcher(r.query.Get("archmode"), r.query.Get("archregx"))
	if err != nil {
		return err
	}
	table, err := r.Members.List(r.context(), r.caller, shard)
	if err != nil {
		return err
	}
	var entries []batch.Entry
	for m := range table.All() {
		if !matches(m.Name) {
			continue
		}
		if len(entries) == batch.EntriesMax {
			return ais.Errorf(ais.Invalid, "archregx matches more than %d members", batch.EntriesMax)
		}
		entries = append(entries, batch.Entry{Bucket: shard.Bucket.RequestName(), Key: shard.Key, Member: m.Name})
	}
	if len(entries) == 0 {
		return ais.NounErrorf(ais.NotFound, member.Noun, "no member matches")
	}
	options := batch.Options{Name: func(i int, _ bool) string { return entries[i].Member }}
	b, err := r.Batches.Start(r.context(), r.caller, entries, options)
	if err != nil {
		return err
	}
	r.stream(&archive{Batch: b})
	return nil
}
