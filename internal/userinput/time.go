package userinput

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// clockLayouts are dates with a time of day. Each may have a fraction of a second, and be followed by a zone.
var clockLayouts = [...]string{
	"2006-01-02T15:04:05", "2006-01-02T15:04", "20060102T150405", // ISO 8601
	"2006-01-02 15:04:05", "2006-01-02 15:04", // mc, aws, restic, rclone lsl, git --date=iso
	"2006/01/02 15:04:05", "2006/01/02 15:04", // the log of rclone
	"Mon, 2 Jan 2006 15:04:05", // HTTP and mail
	"Mon Jan 2 15:04:05 2006",  // git
}

// offsetLayouts are the zones that need no table of names.
var offsetLayouts = [...]string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " Z07", " -0700 MST"}

// Time reads a date, or a date with a time as common tools print it. Without a zone, it is in the given one. Names of
// zones are not unique, so only UTC, GMT and those of the given zone are accepted. Dates such as 01/03/2026 are refused.
func Time(s string, zone *time.Location) (time.Time, error) {
	text := strings.Join(strings.Fields(strings.Trim(strings.TrimSpace(s), "[]")), " ") // mc ls prints brackets
	plain, named := []string{time.DateOnly, "2006/01/02"}, []string{time.UnixDate}
	for _, clock := range clockLayouts {
		for _, offset := range offsetLayouts {
			plain = append(plain, clock+offset)
		}
		named = append(named, clock+" MST")
	}
	for _, layout := range plain {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return t, nil
		}
	}
	for _, layout := range named {
		t, err := time.ParseInLocation(layout, text, zone)
		if err != nil {
			continue
		}
		if name, _ := t.Zone(); name != "UTC" && name != "GMT" && t.Location() != zone {
			return time.Time{}, fmt.Errorf("%.100q is ambiguous: replace the zone %s by its offset, such as +01:00", s, name)
		}
		return t, nil
	}
	return time.Time{}, &notATime{s, "a date such as 2026-03-01, or a time such as '2026-03-01 14:00' or 2026-03-01T14:00:00Z"}
}

// Past reads a Time in the zone of now, an age such as 2h or "3 days ago", "yesterday", which is 24 hours ago as in git,
// or a time of day after "yesterday" or "today".
func Past(s string, now time.Time) (time.Time, error) {
	text := strings.ToLower(strings.TrimSpace(s))
	switch word, clock, _ := strings.Cut(text, " "); {
	case text == "yesterday":
		return now.Add(-day), nil
	case word == "yesterday":
		return Time(now.AddDate(0, 0, -1).Format(time.DateOnly)+" "+strings.ToUpper(clock), now.Location())
	case word == "today" && clock != "":
		return Time(now.Format(time.DateOnly)+" "+strings.ToUpper(clock), now.Location())
	}
	if age, err := Duration(strings.TrimSuffix(strings.TrimSpace(s), " ago")); err == nil && age > 0 {
		return now.Add(-age), nil
	}
	t, err := Time(s, now.Location())
	return t, alsoWanting(err, "an age such as 2h")
}

// Future reads a Time in UTC, or a duration from now.
func Future(s string, now time.Time) (time.Time, error) {
	if life, err := DurationWithPlus(s); err == nil && life > 0 {
		return now.Add(life), nil
	}
	t, err := Time(s, time.UTC)
	return t, alsoWanting(err, "a duration such as 30d")
}

// notATime is the error for a text of no known form.
type notATime struct{ text, want string }

func (e *notATime) Error() string { return fmt.Sprintf("%.100q: want %s", e.text, e.want) }

func alsoWanting(err error, form string) error {
	if e, ok := errors.AsType[*notATime](err); ok {
		return &notATime{e.text, form + ", " + e.want}
	}
	return err
}
