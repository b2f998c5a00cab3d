package copyobjects

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/braces"
	"github.com/ais/ais/xact/cached"
	"github.com/ais/ais/xact/job"
)

// The parameters beside job.ParameterTo and those that select keys as for a prefetch.
const (
	ParameterPrepend    = "prepend"    // goes before each key
	ParameterExtensions = "extensions" // a JSON object from old to new extensions, without their dots
	ParameterSync       = "sync"       // "true" deletes the selected keys of the destination that the source lacks
	ParameterDryRun     = "dry_run"    // "true" only authorizes and counts

	// ParameterRequest differs between all jobs, so none becomes the duplicate of one that has passed keys which have changed since.
	ParameterRequest = "request"
)

const (
	// unfinishedMax keeps users from filling the job table, which the cluster needs for its repairs.
	unfinishedMax = 512
	// expandedMax is the most keys of a template that are tried one by one. For more, the source is listed.
	expandedMax = 10000
)

// plan is the parameters of a job.
type plan struct {
	prefix   string           // of all selected keys
	template *braces.Template // may be nil
	names    []string         // sorted; nil if the source must be listed
	required bool             // a key that the source lacks is a failure

	prepend    string
	extensions map[string]string
	sync       bool
	dryRun     bool
}

func planOf(parameters map[string]string) (p plan, err error) {
	p.prefix = parameters[job.ParameterPrefix]
	p.prepend = parameters[ParameterPrepend]
	p.sync = parameters[ParameterSync] == "true"
	p.dryRun = parameters[ParameterDryRun] == "true"
	extensions := parameters[ParameterExtensions]
	if extensions != "" && json.Unmarshal([]byte(extensions), &p.extensions) != nil {
		return p, job.Refuse(ais.Invalid, "%s: malformed extensions", Name)
	}
	if p.sync && p.renames() {
		return p, job.Refuse(ais.Invalid, "a copy that synchronizes cannot rename keys")
	}
	names, pattern := parameters[cached.ParameterNames], parameters[cached.ParameterTemplate]
	switch {
	case names != "":
		p.names = slices.Compact(slices.Sorted(strings.SplitSeq(strings.TrimSuffix(names, "\n"), "\n")))
		p.required = !p.sync
	case pattern != "":
		p.template, err = braces.Parse(pattern)
		if err != nil {
			return p, err
		}
		p.prefix = p.template.Prefix()
		if p.template.Count() <= expandedMax {
			p.names = slices.Compact(slices.Sorted(p.template.All()))
		}
	}
	return p, nil
}

func (p *plan) renames() bool { return p.prepend != "" || len(p.extensions) > 0 }

// destination returns the key of a copy.
func (p *plan) destination(key string) string {
	dot := strings.LastIndexByte(key, '.')
	extension, replaced := p.extensions[key[dot+1:]]
	if dot >= 0 && replaced {
		key = key[:dot+1] + strings.TrimLeft(extension, ".")
	}
	return p.prepend + key
}

// mayCopyOntoSource reports whether the key of a copy may be selected too.
func (p *plan) mayCopyOntoSource() bool {
	return p.names == nil || slices.ContainsFunc(p.names, func(key string) bool {
		_, selected := slices.BinarySearch(p.names, p.destination(key))
		return selected
	})
}

// Destination returns the key that a job with these parameters gives to the copy of a key. It refuses parameters that contradict each other.
func Destination(parameters map[string]string, key string) (string, error) {
	p, err := planOf(parameters)
	return p.destination(key), err
}

// Check refuses a new job that cannot work.
func Check(v *control.View, x *control.Xaction) error {
	p, err := planOf(x.Parameters)
	if err != nil {
		return err
	}
	unfinished := 0
	for _, other := range v.Xactions() {
		if other.Kind == Name && !other.State.Finished() {
			unfinished++
		}
	}
	switch {
	case job.OtherBucket(x) == x.Scope.Bucket && p.mayCopyOntoSource():
		return job.Refuse(ais.Invalid, "a copy within one bucket must select its keys by names or a template of at most %d, and rename each to a key that it does not select", expandedMax)
	case unfinished >= unfinishedMax:
		return job.Refuse(ais.Unavailable, "%d copies are waiting already", unfinished)
	}
	return nil
}
