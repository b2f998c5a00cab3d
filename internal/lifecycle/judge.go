package lifecycle

import (
	"strings"
	"time"

	"github.com/ais/ais"
)

const day = 24 * time.Hour

// Version is what a rule may ask of one version of an object, or of a delete marker.
type Version struct {
	Name         string
	Size         int64
	Tags         []ais.Pair // needed only where Tagged says so
	ModifiedUnix int64      // milliseconds
	DeleteMarker bool
	Current      bool // the newest of its name
	Sole         bool // the only one of its name
	// SucceededUnix is when the next newer version came, in milliseconds, and Newer how many versions lie between this one
	// and the current one. Both are for versions that are not current.
	SucceededUnix int64
	Newer         int
}

// Verdict is what a rule wants of a version.
type Verdict uint8

const (
	Keep   Verdict = iota
	Expire         // delete the name, as a client does that names no version: under versioning a delete marker comes on top
	Remove         // delete this version for good
)

func (v Verdict) String() string { return [...]string{"keep", "expire", "remove"}[v] }

// Judge says what is due of a version at a time, and by which rule; nil if nothing is.
func (c *Configuration) Judge(v *Version, now time.Time) (Verdict, *Rule) {
	for i := range c.Rules {
		r := &c.Rules[i]
		if r.Status != "Enabled" || !r.conditions().hold(v) {
			continue
		}
		if verdict := r.judge(v, now); verdict != Keep {
			return verdict, r
		}
	}
	return Keep, nil
}

func (r *Rule) judge(v *Version, now time.Time) Verdict {
	if !v.Current {
		n := r.Noncurrent
		if n != nil && (n.Keep == nil || v.Newer >= *n.Keep) && !now.Before(after(v.SucceededUnix, *n.Days)) {
			return Remove
		}
		return Keep
	}
	e := r.Expiration
	switch {
	case e == nil || v.DeleteMarker && !v.Sole:
		return Keep
	case e.Marker != nil:
		if *e.Marker && v.DeleteMarker {
			return Remove
		}
		return Keep
	case now.Before(e.due(v.ModifiedUnix)):
		return Keep
	case v.DeleteMarker:
		return Remove
	}
	return Expire
}

// due is when an expiration by days or date reaches what was written at a time.
func (e *Expiration) due(modifiedUnix int64) time.Time {
	if e.Days == nil {
		return time.Unix(e.date, 0).UTC()
	}
	return after(modifiedUnix, *e.Days)
}

// after is the first midnight that is at least so many days later.
func after(unixMilli int64, days int) time.Time {
	at := time.UnixMilli(unixMilli).UTC().AddDate(0, 0, days)
	if midnight := at.Truncate(day); !midnight.Equal(at) {
		return midnight.Add(day)
	}
	return at
}

// Expires says when the current version of an object will expire, and by which rule; nil if by none.
func (c *Configuration) Expires(v *Version) (at time.Time, by *Rule) {
	for i := range c.Rules {
		r := &c.Rules[i]
		if e := r.Expiration; r.Status == "Enabled" && e != nil && e.Marker == nil && r.conditions().hold(v) {
			if due := e.due(v.ModifiedUnix); by == nil || due.Before(at) {
				at, by = due, r
			}
		}
	}
	return at, by
}

// Aborts says which rule wants an open upload to be given up by now; nil if none does.
func (c *Configuration) Aborts(name string, initiatedUnix int64, now time.Time) *Rule {
	for i := range c.Rules {
		r := &c.Rules[i]
		if r.Status == "Enabled" && r.Abort != nil && r.conditions().named(name) && !now.Before(after(initiatedUnix, *r.Abort.Days)) {
			return r
		}
	}
	return nil
}

// Tagged reports whether a rule asks for the tags of objects with a name, which a list does not tell.
func (c *Configuration) Tagged(name string) bool {
	for i := range c.Rules {
		if r := &c.Rules[i]; r.Status == "Enabled" && len(r.conditions().Tags) > 0 && r.conditions().named(name) {
			return true
		}
	}
	return false
}

// conditions are those of the rule, wherever they stand.
func (r *Rule) conditions() *Conditions {
	switch {
	case r.Filter == nil:
		return &Conditions{Prefix: r.Prefix}
	case r.Filter.And != nil:
		return r.Filter.And
	}
	return &r.Filter.Conditions
}

func (c *Conditions) named(name string) bool {
	return c.Prefix == nil || strings.HasPrefix(name, *c.Prefix)
}

func (c *Conditions) hold(v *Version) bool {
	if !c.named(v.Name) || c.Greater != nil && v.Size <= *c.Greater || c.Less != nil && v.Size >= *c.Less {
		return false
	}
	for _, want := range c.Tags {
		found := false
		for _, t := range v.Tags {
			found = found || t.Name == want.Key && t.Value == want.Value
		}
		if !found {
			return false
		}
	}
	return true
}
