package cached

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/braces"
	"github.com/ais/ais/xact/job"
)

// With job.ParameterPrefix, the parameters that select keys. A job has at most one, and without any it covers the bucket.
const (
	ParameterTemplate = "template"
	ParameterNames    = "names" // one key on each line
)

func selecting(more ...job.Parameter) []job.Parameter {
	return append([]job.Parameter{
		{Name: job.ParameterPrefix, Says: "only the keys with this prefix", Option: "PREFIX"},
		{Name: ParameterTemplate, Says: "only the keys of a template such as 'shard-{000..999}.tar'", Option: "TEMPLATE"},
		{Name: ParameterNames, Says: "only these keys", Option: "KEY,…", List: true},
	}, more...)
}

// selection is the keys of a job. Only a prefix needs a listing.
type selection struct {
	prefix   string // of all its keys
	template *braces.Template
	names    []string // sorted
}

func selectionOf(x *control.Xaction) (s selection, err error) {
	prefix, pattern, names := x.Parameters[job.ParameterPrefix], x.Parameters[ParameterTemplate], x.Parameters[ParameterNames]
	switch {
	case prefix+pattern+names != cmp.Or(prefix, pattern, names):
		return s, job.Refuse(ais.Invalid, "%s takes only one of prefix, template and names", x.Kind)
	case pattern != "":
		if s.template, err = braces.Parse(pattern); err == nil {
			s.prefix = s.template.Prefix()
		}
		return s, err
	case names == "":
		return selection{prefix: prefix}, nil
	}
	s.names = slices.Compact(slices.Sorted(strings.SplitSeq(strings.TrimSuffix(names, "\n"), "\n")))
	for _, name := range s.names {
		if err := ais.CheckName(name); err != nil {
			return s, err
		}
	}
	first, last := s.names[0], s.names[len(s.names)-1]
	for s.prefix = first; !strings.HasPrefix(last, s.prefix); {
		s.prefix = strings.ToValidUTF8(s.prefix[:len(s.prefix)-1], "")
	}
	return s, nil
}

// count returns the number of keys, or 0 if only a listing can tell.
func (s selection) count() int64 {
	if s.template != nil {
		return s.template.Count()
	}
	return int64(len(s.names))
}

func (s selection) at(i int64) string {
	if s.template != nil {
		return s.template.At(i)
	}
	return s.names[i]
}

// has needs a key that starts with s.prefix.
func (s selection) has(key string) bool {
	if s.template != nil {
		return s.template.Match(key)
	}
	_, found := slices.BinarySearch(s.names, key)
	return found || s.names == nil
}

func check(s job.Start) error {
	if b, _ := s.View.BucketByID(s.Job.Scope.Bucket); !b.Cached() {
		return notCached(b)
	}
	_, err := selectionOf(s.Job)
	return err
}

func notCached(b *ais.Bucket) error {
	return job.Refuse(ais.Precondition, "bucket %q is not cached: it has no backend", b.Name)
}
