package ais

import (
	"strconv"
	"strings"
	"time"
)

// PropertyObjectLock is the property of a bucket that says how it protects versions; it has the form of
// ObjectLock.String. Once it is there it stays, and versioning stays enabled.
const PropertyObjectLock = "object-lock"

// RetentionDaysMax and RetentionYearsMax bound the default retention of a bucket.
const (
	RetentionDaysMax  = 36500
	RetentionYearsMax = 100
)

// ObjectLock says which retention new versions of a bucket get that are given none: one of Days and Years is set, or
// Mode is RetentionNone.
type ObjectLock struct {
	Mode        RetentionMode
	Days, Years int
}

// ObjectLock is the object lock of a bucket; on is false where versions cannot be locked.
func (b *Bucket) ObjectLock() (l ObjectLock, on bool) {
	text, on := b.Properties[PropertyObjectLock]
	if on {
		l, _ = ParseObjectLock(text) // what cannot be read still locks what says of itself that it is locked
	}
	return l, on
}

// String is "enabled", "governance 30 days" or "compliance 2 years".
func (l ObjectLock) String() string {
	switch {
	case l.Mode == RetentionNone:
		return "enabled"
	case l.Years > 0:
		return strings.ToLower(l.Mode.String()) + " " + strconv.Itoa(l.Years) + " years"
	}
	return strings.ToLower(l.Mode.String()) + " " + strconv.Itoa(l.Days) + " days"
}

// ParseObjectLock reads what String wrote.
func ParseObjectLock(s string) (ObjectLock, error) {
	bad := Errorf(Invalid, "object lock %q: want enabled, or a mode and a period, such as governance 30 days", s)
	if s == "enabled" {
		return ObjectLock{}, nil
	}
	fields := strings.Fields(s)
	if len(fields) != 3 {
		return ObjectLock{}, bad
	}
	mode, ok := ParseRetentionMode(strings.ToUpper(fields[0]))
	n, err := strconv.Atoi(fields[1])
	l := ObjectLock{Mode: mode}
	switch {
	case !ok || err != nil || n < 1:
		return ObjectLock{}, bad
	case fields[2] == "days" && n <= RetentionDaysMax:
		l.Days = n
	case fields[2] == "years" && n <= RetentionYearsMax:
		l.Years = n
	default:
		return ObjectLock{}, bad
	}
	return l, nil
}

// Retention is what a version gets that is written now and asks for nothing else.
func (l ObjectLock) Retention(now time.Time) Retention {
	if l.Mode == RetentionNone {
		return Retention{}
	}
	return Retention{Mode: l.Mode, UntilUnix: now.AddDate(l.Years, 0, l.Days).Unix()}
}

// String is GOVERNANCE or COMPLIANCE, or nothing.
func (m RetentionMode) String() string {
	switch m {
	case RetentionGovernance:
		return "GOVERNANCE"
	case RetentionCompliance:
		return "COMPLIANCE"
	}
	return ""
}

// ParseRetentionMode reads what String wrote; not nothing.
func ParseRetentionMode(s string) (m RetentionMode, ok bool) {
	switch s {
	case "GOVERNANCE":
		return RetentionGovernance, true
	case "COMPLIANCE":
		return RetentionCompliance, true
	}
	return RetentionNone, false
}

// locked is the error for what object lock forbids.
func locked() error {
	return NounErrorf(Denied, NounLock, "Access Denied because object protected by object lock.")
}

// CheckDelete is nil if a version may be deleted now: no legal hold is on it, and its retention is over, or is one of
// governance that is bypassed.
func (a *Attributes) CheckDelete(nowUnix int64, bypass bool) error {
	if a.LegalHold == LegalHoldOn || a.Retention.holds(nowUnix) && (a.Retention.Mode != RetentionGovernance || !bypass) {
		return locked()
	}
	return nil
}

// holds reports whether the lock is still on. The whole second that it names belongs to it, as a client may
// have asked for a fraction of it.
func (r Retention) holds(nowUnix int64) bool {
	return r.Mode != RetentionNone && r.UntilUnix >= nowUnix
}

// CheckChange is nil if the retention of a version may become another now: it may always get longer in its mode; one of
// governance may be changed in any way by who bypasses it.
func (r Retention) CheckChange(to Retention, nowUnix int64, bypass bool) error {
	if !r.holds(nowUnix) || to.Mode == r.Mode && to.UntilUnix >= r.UntilUnix || r.Mode == RetentionGovernance && bypass {
		return nil
	}
	return locked()
}
