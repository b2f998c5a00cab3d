package identity

import (
	"strconv"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"
)

// The state of an account in Active Directory.
const (
	accountControl  = "userAccountControl"
	computedControl = "msDS-User-Account-Control-Computed"
	accountExpires  = "accountExpires" // in ticks since 1601; 0 is never

	disabledFlag   = 0x2  // of accountControl
	lockoutFlag    = 0x10 // of computedControl
	ticksPerSecond = 10_000_000
	secondsTo1970  = 11_644_473_600
)

// The state of an account under OpenLDAP's password policy.
const (
	lockedTime = "pwdAccountLockedTime"
	startTime  = "pwdStartTime"
	endTime    = "pwdEndTime"

	lockedForGood = "000001010000Z" // the lockedTime that an administrator sets
)

// stateAttributes must be asked for by name. A directory ignores those that it does not know.
func stateAttributes() []string {
	return []string{accountControl, computedControl, accountExpires, lockedTime, startTime, endTime}
}

// account is a user's entry in a directory.
type account struct {
	*ldap.Entry
	name string // as the directory spells it
}

// closed reports whether the account is disabled, or outside the period in which it is valid.
func (a account) closed(now time.Time) bool {
	if a.number(accountControl)&disabledFlag != 0 || a.GetEqualFoldAttributeValue(lockedTime) == lockedForGood {
		return true
	}
	if ticks := a.number(accountExpires); ticks > 0 && now.Unix() >= ticks/ticksPerSecond-secondsTo1970 {
		return true
	}
	start, starts := a.instant(startTime)
	end, ends := a.instant(endTime)
	return starts && now.Before(start) || ends && !now.Before(end)
}

// lockedOut reports whether wrong passwords have locked the account. OpenLDAP keeps the mark of a lockout that has
// passed until the next successful bind, so a sign-in must leave this question to its bind.
func (a account) lockedOut() bool {
	return a.number(computedControl)&lockoutFlag != 0 || a.GetEqualFoldAttributeValue(lockedTime) != ""
}

func (a account) number(attribute string) int64 {
	n, _ := strconv.ParseInt(a.GetEqualFoldAttributeValue(attribute), 10, 64) // 0 if it is absent
	return n
}

func (a account) instant(attribute string) (time.Time, bool) {
	t, err := ber.ParseGeneralizedTime(a.GetEqualFoldRawAttributeValue(attribute))
	return t, err == nil
}
