package lifecycle

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Limits of AWS.
const (
	RulesMax = 1000
	idMax    = 255 // bytes
	keepMax  = 100 // noncurrent versions that a rule can leave
)

// Fault is what kind of mistake a configuration has.
type Fault uint8

const (
	Malformed Fault = iota // it is no lifecycle configuration
	Argument               // a value is out of bounds
	Conflict               // its parts do not go together
)

// Error is a mistake in a configuration.
type Error struct {
	Fault   Fault
	Message string // in the words of AWS
}

func (e *Error) Error() string { return e.Message }

func mistake(f Fault, format string, args ...any) error {
	return &Error{f, fmt.Sprintf(format, args...)}
}

// Check holds a configuration that was just read to the rules of AWS, gives names to rules without one and brings
// dates into one form. The error is an *Error.
func (c *Configuration) Check() error {
	if len(c.Rules) == 0 || len(c.Rules) > RulesMax {
		return mistake(Malformed, "%d rules: want 1 to %d", len(c.Rules), RulesMax)
	}
	seen := make(map[string]bool, len(c.Rules))
	for i := range c.Rules {
		r := &c.Rules[i]
		if err := r.check(); err != nil {
			return err
		}
		if r.ID == "" {
			r.ID = r.name(i)
		}
		if seen[r.ID] {
			return mistake(Argument, "Rule ID must be unique. Found same ID for more than one rule")
		}
		seen[r.ID] = true
	}
	return nil
}

// name makes an ID from what the rule says and where it stands, so that the same configuration gets the same.
func (r *Rule) name(place int) string {
	sum := sha256.Sum256(fmt.Appendf(marshal(r), "%d", place))
	return hex.EncodeToString(sum[:16])
}

func (r *Rule) check() error {
	if len(r.ID) > idMax {
		return mistake(Argument, "ID length should not exceed allowed limit of %d", idMax)
	}
	if r.Status != "Enabled" && r.Status != "Disabled" {
		return mistake(Malformed, "Status is %q: want Enabled or Disabled", r.Status)
	}
	if (r.Prefix == nil) == (r.Filter == nil) {
		return mistake(Malformed, "rule %q: want exactly one of Filter and Prefix", r.ID)
	}
	if r.Filter != nil {
		if err := r.Filter.check(); err != nil {
			return err
		}
	}
	if r.Expiration == nil && r.Noncurrent == nil && r.Abort == nil && len(r.Transitions) == 0 && len(r.NoncurrentTransitions) == 0 {
		return mistake(Conflict, "At least one action needs to be specified in a rule")
	}
	for _, check := range []func() error{r.checkPeriods, r.checkExpiration, r.checkNoncurrent, r.checkAbort, r.checkTransitions} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

func (f *Filter) check() error {
	alone := f.Conditions.count()
	if f.Prefix != nil && *f.Prefix == "" && alone > 1 {
		alone-- // says nothing, and clients send it beside what they mean
	}
	if alone > 1 || alone > 0 && f.And != nil {
		return mistake(Malformed, "a Filter with several conditions needs And")
	}
	if f.And != nil && f.And.count() < 2 {
		return mistake(Malformed, "And requires at least two conditions")
	}
	for _, c := range []*Conditions{&f.Conditions, f.And} {
		if c == nil {
			continue
		}
		if err := c.check(); err != nil {
			return err
		}
	}
	return nil
}

// count is how many conditions there are.
func (c *Conditions) count() int {
	n := len(c.Tags)
	for _, set := range []bool{c.Prefix != nil, c.Greater != nil, c.Less != nil} {
		if set {
			n++
		}
	}
	return n
}

func (c *Conditions) check() error {
	for i, t := range c.Tags {
		if t.Key == "" || len([]rune(t.Key)) > 128 || len([]rune(t.Value)) > 256 {
			return mistake(Argument, "The TagKey or TagValue you have provided is invalid")
		}
		if slices.ContainsFunc(c.Tags[:i], func(u Tag) bool { return u.Key == t.Key }) {
			return mistake(Conflict, "Duplicate Tag Keys are not allowed.")
		}
	}
	if c.Greater != nil && *c.Greater < 0 {
		return mistake(Argument, "'ObjectSizeGreaterThan' must be a non-negative integer")
	}
	if c.Less != nil && *c.Less <= 0 {
		return mistake(Argument, "'ObjectSizeLessThan' must be a positive integer")
	}
	if c.Greater != nil && c.Less != nil && *c.Less <= *c.Greater {
		return mistake(Conflict, "'ObjectSizeLessThan' has to be a value greater than 'ObjectSizeGreaterThan'.")
	}
	return nil
}

func (r *Rule) checkExpiration() error {
	e := r.Expiration
	if e == nil {
		return nil
	}
	given := 0
	for _, set := range []bool{e.Days != nil, e.Date != "", e.Marker != nil} {
		if set {
			given++
		}
	}
	if given != 1 {
		return mistake(Malformed, "Expiration: want one of Days, Date and ExpiredObjectDeleteMarker")
	}
	if e.Marker != nil && len(r.conditions().Tags) > 0 {
		return mistake(Conflict, "ExpiredObjectDeleteMarker cannot be specified with Tags.")
	}
	if e.Days != nil && *e.Days <= 0 {
		return mistake(Argument, "'Days' for Expiration action must be a positive integer")
	}
	if e.Date == "" {
		return nil
	}
	at, err := parseDate(e.Date)
	if err != nil {
		return err
	}
	e.date, e.Date = at.Unix(), formatDate(at)
	return nil
}

func (r *Rule) checkNoncurrent() error {
	n := r.Noncurrent
	if n == nil {
		return nil
	}
	if n.Days == nil {
		return mistake(Malformed, "NoncurrentVersionExpiration without NoncurrentDays")
	}
	if *n.Days <= 0 {
		return mistake(Argument, "'NoncurrentDays' for NoncurrentVersionExpiration action must be a positive integer")
	}
	return checkKeep(n.Keep, "NoncurrentVersionExpiration")
}

func checkKeep(keep *int, action string) error {
	if keep != nil && (*keep <= 0 || *keep > keepMax) {
		return mistake(Argument, "'NewerNoncurrentVersions' for %s action must be a positive integer of at most %d", action, keepMax)
	}
	return nil
}

func (r *Rule) checkAbort() error {
	switch {
	case r.Abort == nil:
	case r.Abort.Days == nil:
		return mistake(Malformed, "AbortIncompleteMultipartUpload without DaysAfterInitiation")
	case *r.Abort.Days <= 0:
		return mistake(Argument, "'DaysAfterInitiation' for AbortIncompleteMultipartUpload action must be a positive integer")
	case len(r.conditions().Tags) > 0:
		return mistake(Conflict, "AbortIncompleteMultipartUpload cannot be specified with Tags.")
	case r.conditions().Greater != nil || r.conditions().Less != nil:
		return mistake(Conflict, "AbortIncompleteMultipartUpload cannot be specified with Object Size.")
	}
	return nil
}

// classes are the storage classes that a transition may name.
var classes = [...]string{"STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "GLACIER", "GLACIER_IR", "DEEP_ARCHIVE"}

func (r *Rule) checkTransitions() error {
	named := func(class string) error {
		if !slices.Contains(classes[:], class) {
			return mistake(Malformed, "unknown StorageClass %q", class)
		}
		return nil
	}
	for i := range r.Transitions {
		t := &r.Transitions[i]
		if err := named(t.Class); err != nil {
			return err
		}
		if (t.Days == nil) == (t.Date == "") {
			return mistake(Malformed, "Transition: want one of Days and Date")
		}
		if t.Days != nil && *t.Days < 0 {
			return mistake(Argument, "'Days' for Transition action must be nonnegative")
		}
		if t.Date != "" {
			at, err := parseDate(t.Date)
			if err != nil {
				return err
			}
			t.Date = formatDate(at)
		}
		if e := r.Expiration; e != nil && e.Days != nil && t.Days != nil && *e.Days <= *t.Days {
			return mistake(Argument, "'Days' in the Expiration action for filter '%s' must be greater than 'Days' in the Transition action", r.describe())
		}
	}
	for _, t := range r.NoncurrentTransitions {
		if err := named(t.Class); err != nil {
			return err
		}
		if t.Days == nil {
			return mistake(Malformed, "NoncurrentVersionTransition without NoncurrentDays")
		}
		if *t.Days < 0 {
			return mistake(Argument, "'NoncurrentDays' for NoncurrentVersionTransition action must be nonnegative")
		}
		if err := checkKeep(t.Keep, "NoncurrentVersionTransition"); err != nil {
			return err
		}
	}
	return nil
}

// describe is the filter as a message names it.
func (r *Rule) describe() string {
	c := r.conditions()
	if c.Prefix == nil {
		return "(prefix=)"
	}
	return "(prefix=" + *c.Prefix + ")"
}

// parseDate reads a date of ISO 8601, which must be midnight UTC.
func parseDate(text string) (time.Time, error) {
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02"} {
		at, err := time.Parse(layout, strings.TrimSpace(text))
		if err != nil {
			continue
		}
		if at = at.UTC(); !at.Equal(at.Truncate(day)) {
			return at, mistake(Argument, "'Date' must be at midnight GMT")
		}
		return at, nil
	}
	return time.Time{}, mistake(Malformed, "Date %q is not an ISO 8601 date", text)
}

func formatDate(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.000Z") }
