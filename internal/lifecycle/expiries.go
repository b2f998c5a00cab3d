package lifecycle

import (
	"slices"
	"strings"
	"time"
)

// Expiry says when a rule expires the objects that match it.
type Expiry struct {
	Rule string // its ID
	At   time.Time
}

// Expiries returns the rules that can expire objects written now under a prefix, the earliest first.
func (c *Configuration) Expiries(prefix string, now time.Time) (all []Expiry) {
	for i := range c.Rules {
		r := &c.Rules[i]
		if r.Status != "Enabled" || r.Expiration == nil || r.Expiration.Marker != nil {
			continue
		}
		if where := r.conditions(); where.named(prefix) || strings.HasPrefix(*where.Prefix, prefix) {
			all = append(all, Expiry{Rule: r.ID, At: r.Expiration.due(now.UnixMilli())})
		}
	}
	slices.SortStableFunc(all, func(a, b Expiry) int { return a.At.Compare(b.At) })
	return all
}
