package userinput

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

// check runs a parser on accepted inputs, and on refused ones with a part of the expected error.
func check[T comparable](t *testing.T, parse func(string) (T, error), accepted map[string]T, refused map[string]string) {
	t.Helper()
	for s, want := range accepted {
		if got, err := parse(s); err != nil || got != want {
			t.Errorf("%q: got %v, %v, want %v", s, got, err, want)
		}
	}
	for s, want := range refused {
		if got, err := parse(s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, %v, want an error with %q", s, got, err, want)
		}
	}
}

func TestSize(t *testing.T) {
	check(t, Size, map[string]int64{
		"0": 0, "4096": 4096, "010": 10, "1B": 1, "12 bytes": 12, "64m": 64 << 20, "64mb": 64e6, "64MiB": 64 << 20,
		"10G": 10 << 30, "10Gi": 10 << 30, "10GB": 10e9, " 10 GB\r\n": 10e9, "10\u00a0GB": 10e9, "1.1GiB": 1181116006,
		".5k": 512, "5.MiB": 5 << 20, "1e3": 1000, "1e+09": 1e9, "1EiB": 1 << 60, "1EB": 1e18, "8191PiB": 8191 << 50,
	}, map[string]string{
		"": "not a size", "MiB": "not a size", "-1": "not a size", "1..5M": "not a size", "0x10": "not a size", "1e": "not a size",
		"1e999": "not a size", "1/2": "not a size", "1XB": "not a size", "1GiBs": "not a size", "1 000": "not a size",
		"+20G": "without a sign", " +1": "without a sign",
		"1.5": "add a unit", "1,5GiB": "ambiguous", "1,000": "ambiguous", "1Gbit": "bits", "100Mbps": "bits",
		"8EiB": "too large", "9223372036854775807": "too large", "1e99": "too large", "0.0001K": "less than one byte",
	})
	check(t, Rate, map[string]int64{"100MB/s": 100e6, "1GiB": 1 << 30, "1mb": 1e6}, map[string]string{"100Mb/s": "bits", "1G/h": "not a size"})
}

func TestDuration(t *testing.T) {
	check(t, Duration, map[string]time.Duration{
		"0": 0, "90s": 90 * time.Second, "1h30m": 90 * time.Minute, "7d": 7 * day, "7D": 7 * day, "2w": 14 * day, "1.5d": 36 * time.Hour,
		"1d12h": 36 * time.Hour, " 1 day 12 hours ": 36 * time.Hour, "5 min": 5 * time.Minute, "1d1µs": day + time.Microsecond,
		"106751d": 106751 * day,
	}, map[string]string{
		"": "not a duration", "d": "not a duration", "1x": "not a duration", "1d-1h": "not a duration", "1:30": "not a duration",
		"30": "lacks a unit", "1h30": "lacks a unit", "-1d": "negative", "-1s": "negative", "1M": "ambiguous", "1y": "ambiguous",
		"1,5h": "ambiguous", "106752d": "too long", "106751d1d": "too long", "1e9h": "too long",
		"+1h": "without a sign", " +7d": "without a sign",
	})
	check(t, DurationWithPlus, map[string]time.Duration{"+1h": time.Hour, "+7d": 7 * day}, nil)
}

func TestBoolIntPercent(t *testing.T) {
	check(t, Bool, map[string]bool{"True": true, "YES": true, " on": true, "1": true, "T": true, "False": false, "off": false, "0": false},
		map[string]string{"": "true or false", "2": "true or false"})
	check(t, Int, map[string]int64{"007": 7, " -3 ": -3, "3.0": 3, "-3.0": -3, "1e6": 1e6},
		map[string]string{"": "whole", "1.5": "whole", "1k": "whole", "1,000": "ambiguous", "1.000": "ambiguous", "1e30": "too large", "9223372036854775808": "too large"})
	check(t, Percent, map[string]int{"95%": 95, "95 %": 95, "95": 95, "0": 0, "1%": 1, "100.0%": 100},
		map[string]string{"1": "ambiguous", "0.3": "ambiguous", "101%": "0% to 100%", "2.5%": "whole", "%": "percentage", "-1%": "percentage"})
}

func TestCheckJSON(t *testing.T) {
	check(t, func(s string) (bool, error) { return true, CheckJSON([]byte(s)) }, map[string]bool{`{"é": [1]}` + "\n": true}, map[string]string{
		" ":                  "line 1, column 1: unexpected end",
		"{\n \"é\": 1,\n}":   "line 3, column 1",
		"{\n// no\n}":        "line 2, column 1",
		"{'a': 1}":           "line 1, column 2",
		"{“a”: 1}":           "line 1, column 2",
		`{"a": [1`:           "line 1, column 8",
		"{\"a\": \"\xe9\"}":  "line 1, column 8: the text is not UTF-8",
		"{}\n{}":             "line 2, column 1: invalid character '{' after top-level value",
		"{\"a\": 1 \"b\":2}": "line 1, column 9",
	})
}

func TestNearest(t *testing.T) {
	known := []string{"ls", "rm", "show", "start", "stop", "bucket", "tls-cert", "volume.size", "volume.seal_at", "decommission"}
	for name, want := range map[string]string{
		"sl": "ls", "shwo": "show", "buckets": "bucket", "TLS_CERT": "tls-cert", "size": "volume.size", "volume.seal-at": "volume.seal_at",
		"decom": "decommission", "stat": "start", "x": "", "": "", "nonsense": "", strings.Repeat("a", 1<<20): "",
	} {
		if got := Nearest(name, known); got != want {
			t.Errorf("Nearest(%.20q) = %q, want %q", name, got, want)
		}
	}
}

// FuzzValues checks that no input panics, and that an accepted value reads back from its plain form.
func FuzzValues(f *testing.F) {
	for _, s := range []string{"1.1GiB", "1d 12h", "1e3", "95%", `{"a": [1,]}`, "\xff\xfea\x00"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if n, err := Size(s); err == nil {
			if again, err := Size(fmt.Sprint(n)); n < 0 || again != n || err != nil {
				t.Errorf("size %q = %d reads back as %d, %v", s, n, again, err)
			}
		}
		if d, err := Duration(s); err == nil {
			if again, err := Duration(d.String()); d < 0 || again != d || err != nil {
				t.Errorf("duration %q = %v reads back as %v, %v", s, d, again, err)
			}
		}
		if p, err := Percent(s); err == nil && (p < 0 || p > 100) {
			t.Errorf("percentage %q = %d", s, p)
		}
		if text := []byte(s); CheckJSON(text) == nil && !json.Valid(text) {
			t.Errorf("%q passes as JSON", text)
		}
	})
}
