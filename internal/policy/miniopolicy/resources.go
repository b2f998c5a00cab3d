package miniopolicy

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ais/ais/internal/policy"
)

const userVariable = "${aws:username}"

var (
	variable = regexp.MustCompile(`\$\{[^}]*\}`)
	// special matches what is not plain text in a pattern, apart from '*'.
	special = regexp.MustCompile(`\$\{[^}]*\}|\$\{|\?`)
)

// widest replaces by '*' what ais cannot match as MinIO does: any variable but the user's name, and '?', which in MinIO
// is one byte and not one character.
func (t *translation) widest(pattern string) string {
	return special.ReplaceAllStringFunc(pattern, func(part string) string {
		if part == userVariable && !t.OfRoot {
			return part
		}
		return "*"
	})
}

// isBucket reports whether a translated resource can match a bucket.
func isBucket(resource string) bool { return !strings.Contains(resource, "/") }

// splitByBucket returns as implied the resources such as b/* that match a bucket in MinIO which no other one names.
func splitByBucket(resources texts) (named, implied texts) {
	for _, r := range resources {
		bucket, key, hasKey := strings.Cut(r, "/")
		namesBucket := func(other string) bool {
			stem, open := strings.CutSuffix(other, "*")
			return other == bucket || open && strings.HasPrefix(bucket, stem)
		}
		if hasKey && strings.Trim(key, "*") == "" && !slices.ContainsFunc(resources, namesBucket) {
			implied = append(implied, r)
		} else {
			named = append(named, r)
		}
	}
	return named, implied
}

func (s *statement) matchesBuckets() bool {
	return len(s.NotResource) > 0 || slices.ContainsFunc(s.Resource, isBucket)
}

// allActions handles the action "*" in a user's policy. MinIO takes it for administration, and so ignores the resources.
func (t *translation) allActions(s *statement) {
	everywhere := slices.Contains(s.Resource, "*") || slices.Contains(s.Resource, policy.ResourcePrefix+"*")
	switch {
	case t.anonymous, everywhere, !slices.Contains(s.Action, "*"):
	case s.denies():
		t.lose("it denies without its list of resources, which MinIO ignores for the action *")
		s.Resource = texts{"*"}
		s.NotResource = nil
	default:
		t.lose("dropped outside its list of resources, which MinIO ignores for the action *")
	}
}

// resources rewrites the resources of a statement, and reports whether an Allow has any left.
func (t *translation) resources(s *statement, onBuckets bool) bool {
	list := &s.Resource
	widen := s.denies()
	if len(s.NotResource) > 0 {
		list = &s.NotResource
		widen = !widen
	}
	var kept []string
	for _, r := range *list {
		kept = append(kept, t.resource(r, widen, onBuckets)...)
	}
	*list = sorted(kept)
	if len(kept) == 0 && s.denies() {
		s.Resource = texts{"*"}
	}
	return len(kept) > 0
}

// resource returns patterns that match at least what r does in MinIO if widen is set, and otherwise at most that.
//
// In a user's policy, MinIO compares a request for a bucket as "bucket/", and ais as "bucket". MinIO also accepts a pattern
// that equals the name without its final slash. So "b/*" matches the bucket b, "b/dir" the object "dir/", and "*s" no bucket.
func (t *translation) resource(r string, widen, onBuckets bool) []string {
	if wide := t.widest(r); wide != r {
		if !widen {
			t.lose("%s is dropped, because ais cannot evaluate its variable or question mark", r)
			return nil
		}
		t.lose("%s matches more in ais, which cannot evaluate its variable or question mark", r)
		r = wide
	}
	bucket, key, hasKey := strings.Cut(r, "/")
	if strings.Trim(key, "*") != "" {
		if strings.Contains(r, "*") || strings.HasSuffix(r, "/") {
			return []string{r}
		}
		return []string{r, r + "/"}
	}
	open := strings.HasSuffix(bucket, "*")
	inexact := strings.Contains(variable.ReplaceAllString(bucket, ""), "*") && !open
	if hasKey && key == "" && open { // without the slash it would match objects
		inexact = true
	}
	switch {
	case !onBuckets, t.anonymous:
	case inexact && widen:
		t.lose("%s matches more in ais than in MinIO", r)
		return []string{r, bucket}
	case inexact && hasKey:
		t.lose("%s does not match buckets in ais: name them", r)
	case inexact:
		t.lose("%s is dropped, because it would match buckets in ais and does not in MinIO", r)
		return nil
	default:
		return []string{r, bucket}
	}
	return []string{r}
}

// onWholeBuckets returns a translated Deny for all objects of the buckets that it matches.
func (s statement) onWholeBuckets() statement {
	whole := func(resources texts) (all texts) {
		for _, r := range resources {
			switch {
			case !isBucket(r):
			case strings.HasSuffix(r, "*"):
				all = append(all, r)
			default:
				all = append(all, r+"/*")
			}
		}
		return all
	}
	excludes := len(s.NotResource) > 0
	s.Resource = whole(s.Resource)
	s.NotResource = whole(s.NotResource)
	if excludes && len(s.NotResource) == 0 {
		s.Resource = texts{"*"}
	}
	return s
}
