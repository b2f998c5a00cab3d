package extract

import (
	"slices"
	"strings"

	"github.com/ais/ais"
)

// Selection says which objects are wanted. The zero value is all current ones.
type Selection struct {
	Buckets    []string
	Prefixes   []string // of keys, in any of the buckets
	Versions   bool     // old versions too
	Attributes bool     // each result has those of its object
}

// disjointPrefixes returns the prefixes in order, without those that begin with another.
func (s *Selection) disjointPrefixes() (disjoint []string) {
	if len(s.Prefixes) == 0 {
		return []string{""}
	}
	for _, prefix := range slices.Sorted(slices.Values(s.Prefixes)) {
		if len(disjoint) == 0 || !strings.HasPrefix(prefix, disjoint[len(disjoint)-1]) {
			disjoint = append(disjoint, prefix)
		}
	}
	return disjoint
}

// noteMatch is called with x.mu held.
func (x *extraction) noteMatch(key string) {
	for _, prefix := range x.Prefixes {
		if strings.HasPrefix(key, prefix) && !slices.Contains(x.matched, prefix) {
			x.matched = append(x.matched, prefix)
		}
	}
}

// checkMatched fails if a prefix, or the whole selection, has found no object.
func (x *extraction) checkMatched() error {
	for _, prefix := range x.Prefixes {
		if !slices.Contains(x.matched, prefix) {
			return ais.Errorf(ais.NotFound, "no key begins with %q: a prefix has no bucket name and no wildcards; --list shows the objects as BUCKET/KEY", prefix)
		}
	}
	if x.summary.Objects+x.summary.Existed+x.summary.Failed == 0 {
		return ais.Errorf(ais.NotFound, "no object was found on these disks, or in the selected buckets")
	}
	return nil
}
