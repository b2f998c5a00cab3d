package expire

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact/job"
)

// tagPageMin is the smallest page of a tag search. The rules of a bucket share one full page, to bound their memory.
const tagPageMin = 8

// tagSearch follows a sweep through the keys whose current version has the tags of one rule.
type tagSearch struct {
	lifecycle.TaggedRule
	limit int

	keys    []string // the last page
	covered string   // the last key that it has examined
	ended   bool
	failed  bool // as it does while the tag index is being built
}

func newTagSearches(rules *lifecycle.Configuration) (searches []*tagSearch) {
	tagged := rules.TaggedRules()
	for _, r := range tagged {
		searches = append(searches, &tagSearch{TaggedRule: r, limit: max(ais.ListLimitMax/len(tagged), tagPageMin)})
	}
	return searches
}

// excludes reports whether the index shows that the current version of a key lacks the tags. Keys must ascend.
func (q *tagSearch) excludes(ctx context.Context, scan *job.Scan, key string) (bool, error) {
	for q.covered < key && !q.ended && !q.failed {
		if err := q.advance(ctx, scan); err != nil {
			return false, err
		}
	}
	_, found := slices.BinarySearch(q.keys, key)
	return !found && !q.failed, nil
}

func (q *tagSearch) advance(ctx context.Context, scan *job.Scan) error {
	page, err := scan.Tagged(ctx, q.Tags, q.Prefix, max(q.covered, scan.After), q.limit)
	if ais.IsKind(err, ais.StaleMap) { // the scan says only once that slots have left it
		return err
	}
	if err != nil {
		q.failed = true // the versions are read instead
		return nil
	}
	q.keys = q.keys[:0]
	for i := range page.Entries {
		q.keys = append(q.keys, page.Entries[i].Name)
	}
	q.covered = page.Next
	q.ended = !page.Truncated
	return nil
}

// needsTags reports whether a rule with tags may be due for the held version. It reads no object.
func (s *sweep) needsTags(ctx context.Context) (bool, error) {
	if s.held.DeleteMarker {
		return false, nil
	}
	for _, q := range s.searches {
		assumed := s.facts
		assumed.Tags = q.Tags
		verdict, _ := q.Alone.Judge(&assumed, s.now)
		if verdict == lifecycle.Keep && s.archiveClass(q.Alone, &assumed) == "" {
			continue
		}
		if !s.facts.Current { // a search finds only current versions
			return true, nil
		}
		if excluded, err := q.excludes(ctx, s.scan, s.held.Name); err != nil || !excluded {
			return true, err
		}
	}
	return false, nil
}

// attributes reads those of a listed version. Only a task that covers the keys of other homes has to open it.
func (n Needs) attributes(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket, e *ais.ListEntry) (ais.Attributes, error) {
	t.Pulse()
	if n.Metadata != nil && t.AtHome() {
		o, err := n.Metadata.Stat(ctx, b, e.Name, &e.Version)
		if err != nil {
			return ais.Attributes{}, err
		}
		return o.Attributes, nil
	}
	r, err := env.Objects.Open(ctx, b, e.Name, &e.Version)
	if err != nil {
		return ais.Attributes{}, err
	}
	a := r.Object().Attributes
	return a, r.Close()
}
