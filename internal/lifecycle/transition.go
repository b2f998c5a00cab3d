package lifecycle

import (
	"time"

	"github.com/ais/ais/internal/lifecycle/archivestate"
)

// SizeProperty is the bucket property that is set if small objects are transitioned too.
const SizeProperty = "lifecycleTransitionSize"

// SmallObject is the size in bytes below which, as in S3, a rule without a size condition transitions nothing by default.
const SmallObject = 128 << 10

// Archives returns the archive class that a version is due for, or "". Transitions to other classes have no effect.
// minSize applies to the rules that have no size condition.
func (c *Configuration) Archives(v *Version, minSize int64, now time.Time) (class string) {
	if v.DeleteMarker || v.Size == 0 {
		return ""
	}
	due := func(to string, at time.Time) {
		if archivestate.IsClass(to) && !now.Before(at) && class != archivestate.DeepArchive {
			class = to
		}
	}
	for i := range c.Rules {
		r := &c.Rules[i]
		if k := r.conditions(); r.Status != "Enabled" || !k.hold(v) || k.Greater == nil && k.Less == nil && v.Size < minSize {
			continue
		}
		for _, t := range r.Transitions {
			if date, err := parseDate(t.Date); v.Current && err == nil {
				due(t.Class, date)
			} else if v.Current && t.Days != nil {
				due(t.Class, transitionAt(v.ModifiedUnix, *t.Days))
			}
		}
		for _, t := range r.NoncurrentTransitions {
			if !v.Current && t.Days != nil && (t.Keep == nil || v.Newer >= *t.Keep) {
				due(t.Class, transitionAt(v.SucceededUnix, *t.Days))
			}
		}
	}
	return class
}

// transitionAt is after, except that a transition after 0 days is due at once.
func transitionAt(unixMilli int64, days int) time.Time {
	if days == 0 {
		return time.Time{}
	}
	return after(unixMilli, days)
}

// HasTransitions reports whether an enabled rule names an archive class.
func (c *Configuration) HasTransitions() bool {
	for i := range c.Rules {
		if r := &c.Rules[i]; r.Status == "Enabled" && r.archives() {
			return true
		}
	}
	return false
}

func (r *Rule) archives() (found bool) {
	for _, t := range r.Transitions {
		found = found || archivestate.IsClass(t.Class)
	}
	for _, t := range r.NoncurrentTransitions {
		found = found || archivestate.IsClass(t.Class)
	}
	return found
}
