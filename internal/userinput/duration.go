package userinput

import (
	"fmt"
	"math/big"
	"strings"
	"time"
	"unicode"
)

const day = 24 * time.Hour

// Duration reads a non-negative length of time, such as 90s, 1h30m, 7d, 2w or "1 day 12 hours".
// A day is 24 hours. Only 0 needs no unit. Months and years have no fixed length and are refused, and so
// is M, which may mean minutes or months.
func Duration(s string) (time.Duration, error) {
	if err := checkUnsigned(s); err != nil {
		return 0, err
	}
	return DurationWithPlus(s)
}

// DurationWithPlus is Duration with an optional leading plus. It is for a time from now, and for stored texts, on whose
// meaning all releases must agree.
func DurationWithPlus(s string) (time.Duration, error) {
	rest := strings.TrimSpace(s)
	if d, err := time.ParseDuration(rest); err == nil && d >= 0 {
		return d, nil
	}
	if strings.HasPrefix(rest, "-") {
		return 0, fmt.Errorf("%.100q is negative: use a duration such as 90s, 1h30m or 7d", s)
	}
	total := new(big.Int)
	for first := true; first || rest != ""; first = false {
		number, after := cutNumber(rest)
		if number != nil && strings.HasPrefix(after, ",") {
			return 0, commaError(s)
		}
		after = strings.TrimSpace(after)
		rest = strings.TrimLeftFunc(after, unicode.IsLetter)
		name := after[:len(after)-len(rest)]
		rest = strings.TrimSpace(rest)
		unit, variable := timeUnit(name)
		switch {
		case number != nil && variable:
			return 0, fmt.Errorf("%.100q is ambiguous: use m for minutes, and days for months or years, such as 30d", s)
		case number != nil && after == "":
			return 0, fmt.Errorf("%.100q lacks a unit: add s, m, h or d, as in 90s, 1h30m or 7d", s)
		case number == nil || unit == 0:
			return 0, fmt.Errorf("%.100q is not a duration: use a number and a unit, such as 90s, 1h30m or 7d", s)
		}
		total.Add(total, scale(number, int64(unit)))
	}
	if !total.IsInt64() {
		return 0, fmt.Errorf("%.100q is too long: a duration is at most 106751d (292 years)", s)
	}
	return time.Duration(total.Int64()), nil
}

// timeUnit returns the length of a unit, or 0 if it has none; variable is set for months and years.
func timeUnit(name string) (unit time.Duration, variable bool) {
	if name == "M" {
		return 0, true
	}
	switch strings.ToLower(name) {
	case "ns":
		return time.Nanosecond, false
	case "us", "µs", "μs":
		return time.Microsecond, false
	case "ms", "msec", "millisecond", "milliseconds":
		return time.Millisecond, false
	case "s", "sec", "secs", "second", "seconds":
		return time.Second, false
	case "m", "min", "mins", "minute", "minutes":
		return time.Minute, false
	case "h", "hr", "hrs", "hour", "hours":
		return time.Hour, false
	case "d", "day", "days":
		return day, false
	case "w", "week", "weeks":
		return 7 * day, false
	case "mo", "month", "months", "y", "yr", "year", "years":
		return 0, true
	}
	return 0, false
}
