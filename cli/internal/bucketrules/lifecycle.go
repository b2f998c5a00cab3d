package bucketrules

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle"
)

// Expiry is what a lifecycle rule deletes. A number of days is 0 for never.
type Expiry struct {
	Rule        string `json:"rule"`
	Prefix      string `json:"prefix"`
	Filtered    bool   `json:"filtered,omitempty"` // tags or sizes narrow it
	Days        int    `json:"days,omitempty"`
	Date        string `json:"date,omitempty"`
	VersionDays int    `json:"version_days,omitempty"` // since a version became noncurrent
}

// preempts reports whether e deletes all objects of another expiry before that does.
func (e Expiry) preempts(other Expiry) bool {
	covers := !e.Filtered && strings.HasPrefix(other.Prefix, e.Prefix)
	sooner := e.Date != "" || e.Days > 0 && (other.Days == 0 || e.Days < other.Days)
	return covers && sooner
}

// Lifecycle is the lifecycle configuration of a bucket.
type Lifecycle struct{ rules []lifecycle.Rule }

// ReadLifecycle reads a configuration, which may be empty.
func ReadLifecycle(document []byte) (*Lifecycle, error) {
	if len(document) == 0 {
		return &Lifecycle{}, nil
	}
	c, err := lifecycle.Parse(document)
	if err != nil {
		return nil, err
	}
	return &Lifecycle{rules: c.Rules}, nil
}

// Set replaces this package's rule for a prefix by Days and VersionDays, or removes it if both are 0.
// It fails if another rule would delete all these objects sooner, because of several rules the earliest applies.
func (l *Lifecycle) Set(e Expiry) error {
	rule := lifecycle.Rule{ID: "ais-expire-" + digest(e.Prefix), Status: "Enabled",
		Filter: &lifecycle.Filter{Conditions: lifecycle.Conditions{Prefix: &e.Prefix}}}
	if e.Days > 0 {
		rule.Expiration = &lifecycle.Expiration{Days: &e.Days}
	}
	if e.VersionDays > 0 {
		rule.Noncurrent = &lifecycle.NoncurrentExpiration{Days: &e.VersionDays}
	}
	isOwn := func(r lifecycle.Rule) bool { return r.ID == rule.ID }
	turnsOff := e.Days == 0 && slices.ContainsFunc(l.rules, isOwn)
	for _, other := range l.Expiries() {
		if other.Rule != rule.ID && other.preempts(e) && !turnsOff {
			return ais.Errorf(ais.Precondition, "the lifecycle rule %q, for the prefix %q, deletes these objects sooner: change that rule first", other.Rule, other.Prefix)
		}
	}
	l.rules = slices.DeleteFunc(l.rules, isOwn)
	if e.Days > 0 || e.VersionDays > 0 {
		l.rules = append(l.rules, rule)
	}
	return nil
}

// Expiries returns the enabled rules that delete objects or versions.
func (l *Lifecycle) Expiries() []Expiry {
	all := []Expiry{}
	for _, r := range l.rules {
		e := scopeOf(r)
		if r.Expiration != nil {
			e.Days = valueOf(r.Expiration.Days)
			e.Date = r.Expiration.Date
		}
		if r.Noncurrent != nil {
			e.VersionDays = valueOf(r.Noncurrent.Days)
		}
		if r.Status == "Enabled" && (e.Days > 0 || e.Date != "" || r.Noncurrent != nil) {
			all = append(all, e)
		}
	}
	return all
}

// Document returns the configuration. It is empty if no rule is left.
func (l *Lifecycle) Document() []byte {
	if len(l.rules) == 0 {
		return nil
	}
	return (&lifecycle.Configuration{Rules: l.rules}).Append(nil)
}

// scopeOf returns an Expiry with the objects that a rule applies to.
func scopeOf(r lifecycle.Rule) Expiry {
	c := lifecycle.Conditions{Prefix: r.Prefix}
	switch {
	case r.Filter != nil && r.Filter.And != nil:
		c = *r.Filter.And
	case r.Filter != nil:
		c = r.Filter.Conditions
	}
	return Expiry{Rule: r.ID, Prefix: valueOf(c.Prefix), Filtered: len(c.Tags) > 0 || c.Greater != nil || c.Less != nil}
}

func valueOf[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}

// digest stands for a prefix in an id, which is short.
func digest(prefix string) string {
	sum := sha256.Sum256([]byte(prefix))
	return hex.EncodeToString(sum[:8])
}
