package lifecycle

import "github.com/ais/ais"

// TaggedRule is an enabled rule that has a condition on tags.
type TaggedRule struct {
	Prefix string
	Tags   ais.TagFilter
	// Alone has only this rule. Given Tags as those of a version, it says whether the version's own tags are worth reading.
	Alone *Configuration
}

// TaggedRules returns the enabled rules that have a condition on tags.
func (c *Configuration) TaggedRules() (tagged []TaggedRule) {
	for i := range c.Rules {
		k := c.Rules[i].conditions()
		if c.Rules[i].Status != "Enabled" || len(k.Tags) == 0 {
			continue
		}
		r := TaggedRule{Alone: &Configuration{Rules: c.Rules[i : i+1]}}
		if k.Prefix != nil {
			r.Prefix = *k.Prefix
		}
		for _, t := range k.Tags {
			r.Tags = append(r.Tags, ais.Pair{Name: t.Key, Value: t.Value})
		}
		tagged = append(tagged, r)
	}
	return tagged
}
