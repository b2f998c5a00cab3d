package aistore

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/braces"
	"github.com/ais/ais/xact/cutoff"
)

// expandedMax is the most names of a template that a delete tries one by one. For more, it lists the bucket.
const expandedMax = 10000

// selection is the keys of an action on many objects: names, or else those of a template, or else those with a prefix.
type selection struct {
	names    []string
	template *braces.Template
	text     string // the template or the prefix
}

func readSelection(value []byte) (s selection, err error) {
	var m struct {
		Names    []string `json:"objnames"`
		Template *string  `json:"template"`
		Shallow  bool     `json:"non-recurs"`
	}
	if err := decode(value, &m); err != nil {
		return s, err
	}
	if m.Template != nil {
		s.text = *m.Template
	}
	switch s.names = m.Names; {
	case m.Shallow:
		return s, unsupported("the field non-recurs")
	case len(s.names) > 0 && s.text != "":
		return s, ais.Errorf(ais.Invalid, "give objnames or template, not both")
	case len(s.names) == 0 && s.text == "" && (m.Names != nil || m.Template == nil): // an empty list must not select everything
		return s, ais.Errorf(ais.Invalid, "no objects are selected: give objnames, or a template, which may be empty to select all")
	case strings.Contains(s.text, "{"):
		if s.template, err = braces.Parse(s.text); err != nil {
			return s, err
		}
	default:
		s.text = strings.TrimSuffix(s.text, "*")
	}
	for _, name := range s.names {
		if err := ais.CheckName(name); err != nil {
			return s, err
		}
	}
	return s, nil
}

// deleteMany deletes within the request, and so with the caller's permissions. The job that it returns has ended.
func (r *request) deleteMany(b *ais.Bucket, value []byte) error {
	s, err := readSelection(value)
	if err != nil {
		return err
	}
	if record := auditlog.From(r.ctx); record != nil {
		record.SetParam("template", []byte(s.text))
	}
	if s.template != nil && s.template.Count() <= expandedMax {
		s.names = slices.Collect(s.template.All())
	}
	if len(s.names) > 0 {
		err = r.deleteKeys(b, s.names)
	} else {
		err = r.deleteListed(b, s)
	}
	if err == nil {
		r.sendJobID(finishedID(verbDeleted, r.ctx.Time(), time.Now()))
	}
	return err
}

// deleteListed leaves what is written while it runs.
func (r *request) deleteListed(b *ais.Bucket, s selection) error {
	q := &ais.ListRequest{Bucket: b, Prefix: s.text, Limit: ais.ListLimitMax}
	if s.template != nil {
		q.Prefix = s.template.Prefix()
	}
	if err := r.allowList(q); err != nil {
		return err
	}
	existing, err := r.Cutoffs.Take(r.context(), b)
	if err != nil {
		return err
	}
	for {
		found, err := r.list(q)
		if err != nil {
			return err
		}
		selected := slices.DeleteFunc(found.Entries, func(e ais.ListEntry) bool { return s.template != nil && !s.template.Match(e.Name) })
		if err := r.deleteExisting(b, selected, existing); err != nil || !found.Truncated {
			return err
		}
		q.After = found.Next
	}
}

// deleteExisting deletes the entries that a cutoff includes. In a cached bucket their listed times decide, because a
// condition on the time needs the right to read.
func (r *request) deleteExisting(b *ais.Bucket, entries []ais.ListEntry, existing cutoff.Cutoff) error {
	var keys []string
	for i := range entries {
		if !b.Cached() || existing.Includes(b, &ais.Object{ModifiedUnix: entries[i].ModifiedUnix}) {
			keys = append(keys, entries[i].Name)
		}
	}
	if b.Cached() {
		return r.deleteKeys(b, keys)
	}
	for i, err := range existing.Delete(r.context(), cutoff.Store{Open: r.Cutoffs.Open, DeleteAll: r.caller.DeleteAll}, b, keys) {
		if err != nil && !errors.Is(err, cutoff.ErrLater) {
			r.subject += "/" + keys[i]
			return err
		}
	}
	return nil
}

// deleteKeys stops after the first group of keys in which a delete fails.
func (r *request) deleteKeys(b *ais.Bucket, keys []string) error {
	for group := range slices.Chunk(keys, ais.ListLimitMax) {
		requests := make([]*ais.DeleteRequest, len(group))
		for i, key := range group {
			if err := ais.CheckName(key); err != nil {
				return err
			}
			requests[i] = &ais.DeleteRequest{Bucket: b, Name: key}
		}
		for i, outcome := range r.caller.DeleteAll(requests) {
			if outcome.Err != nil {
				r.subject += "/" + group[i]
				return outcome.Err
			}
		}
	}
	return nil
}
