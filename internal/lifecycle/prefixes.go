package lifecycle

import (
	"slices"
	"strings"
)

// Prefixes returns the key prefixes under which a rule can expire a version, in ascending order. None begins with another.
func (c *Configuration) Prefixes() []string { return c.prefixes(false) }

// ArchivePrefixes is Prefixes for a bucket with an archive: it also covers the transitions.
func (c *Configuration) ArchivePrefixes() []string { return c.prefixes(true) }

func (c *Configuration) prefixes(transitions bool) []string {
	var all, outermost []string
	for i := range c.Rules {
		if r := &c.Rules[i]; r.Status == "Enabled" && (r.Expiration != nil || r.Noncurrent != nil || transitions && r.archives()) {
			prefix := ""
			if p := r.conditions().Prefix; p != nil {
				prefix = *p
			}
			all = append(all, prefix)
		}
	}
	slices.Sort(all)
	for _, prefix := range all {
		if len(outermost) == 0 || !strings.HasPrefix(prefix, outermost[len(outermost)-1]) {
			outermost = append(outermost, prefix)
		}
	}
	return outermost
}
