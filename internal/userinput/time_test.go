package userinput

import (
	"strings"
	"testing"
	"time"
)

func TestPast(t *testing.T) {
	now := time.Date(2026, 3, 2, 12, 0, 0, 0, time.FixedZone("CET", 3600))
	for text, want := range map[string]string{
		"2h": "03-02 09:00:00", "1d ago": "03-01 11:00:00", "2 hours ago": "03-02 09:00:00",
		"Yesterday": "03-01 11:00:00", "yesterday 14:00": "03-01 13:00:00", "today 09:30 utc": "03-02 09:30:00",
		"2026-03-01": "02-28 23:00:00", "2026-03-01 14:00": "03-01 13:00:00", "2026-03-01T14:00:05": "03-01 13:00:05",
		"2026-03-01T14:00:05.25Z": "03-01 14:00:05.25", "2026-03-01 14:00:00-02:00": "03-01 16:00:00",
		"[2026-03-01 14:00:05 CET]":      "03-01 13:00:05",     // mc ls
		"2026-03-01 14:00:05 UTC":        "03-01 14:00:05",     // mc ls
		"2026-03-01 14:00:05 +03":        "03-01 11:00:05",     // mc ls, in a zone without a name
		"Sun Mar 1 14:00:05 2026 -0500":  "03-01 19:00:05",     // git log
		"2026-03-01 14:00:05 +0000":      "03-01 14:00:05",     // git log --date=iso
		"Sun, 1 Mar 2026 14:00:05 +0200": "03-01 12:00:05",     // git log --date=rfc
		"Sun, 01 Mar 2026 14:00:05 GMT":  "03-01 14:00:05",     // Last-Modified
		"2026/03/01 14:00:05":            "03-01 13:00:05",     // the log of rclone
		"2026-03-01 14:00:05.123000000":  "03-01 13:00:05.123", // rclone lsl
		"Sun Mar  1 14:00:05 CET 2026":   "03-01 13:00:05",     // date
		"2026-03-01 14:00:05 -0500 EST":  "03-01 19:00:05",     // Go
	} {
		if got, err := Past(text, now); err != nil || got.UTC().Format("2006-01-02 15:04:05.999") != "2026-"+want {
			t.Errorf("%q: got %v, %v, want %s", text, got, err, want)
		}
	}
	for text, says := range map[string]string{
		"2": "want an age", "0s": "want an age", "-2h": "want an age", "today": "want an age", "01/03/2026": "want an age",
		"2026-02-30": "want an age", "yesterday noon": "want a date", "2026-03-01 14:00:05 IST": "ambiguous", "2026-03-01 14:00:05 GMT+3": "ambiguous",
	} {
		if got, err := Past(text, now); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: got %v, %v, want %q", text, got, err, says)
		}
	}
}

func TestFutureIsInUTC(t *testing.T) {
	now := time.Date(2026, 3, 2, 12, 0, 0, 0, time.FixedZone("CET", 3600))
	for text, want := range map[string]string{"1d": "2026-03-03 11:00:00", "2030-01-31": "2030-01-31 00:00:00", "2030-01-31 12:00": "2030-01-31 12:00:00"} {
		if got, err := Future(text, now); err != nil || got.UTC().Format(time.DateTime) != want {
			t.Errorf("%q: got %v, %v, want %s", text, got, err, want)
		}
	}
}
