package syntax

import (
	"strings"
	"time"
)

// ISODate reads an ISO 8601 date with a time. Without a zone it is in UTC.
func ISODate(s string) (time.Time, bool) {
	return first(s, time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05", "20060102T150405Z")
}

// Date reads an HTTP date (RFC 9110 §5.6.7), also with a numeric zone or a one-digit day, or what ISODate reads.
func Date(s string) (time.Time, bool) {
	if t, ok := first(s, "Mon, 2 Jan 2006 15:04:05 GMT", "Mon, 2 Jan 2006 15:04:05 -0700", "Mon, 2 Jan 2006 15:04:05 GMT-07:00",
		"Mon, 2 Jan 2006 15:04:05 MST", time.RFC850, time.ANSIC); ok {
		return t, true
	}
	return ISODate(s)
}

func first(s string, layouts ...string) (time.Time, bool) {
	for _, layout := range layouts {
		if t, err := time.Parse(layout, strings.TrimSpace(s)); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}
