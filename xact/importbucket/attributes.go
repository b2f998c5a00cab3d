package importbucket

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// details are the attributes of a version that can change without a new modification time.
type details struct {
	tags      []ais.Pair
	retention ais.Retention
	hold      ais.LegalHold
}

func detailsOf(a *ais.Attributes) details { return details{a.Tags, a.Retention, a.LegalHold} }

func (d details) apply(a *ais.Attributes) {
	a.Tags, a.Retention, a.LegalHold = d.tags, d.retention, d.hold
}

// fingerprint is equal for details that have the same effect.
func (d details) fingerprint() string {
	tags := slices.SortedFunc(slices.Values(d.tags), func(a, b ais.Pair) int { return cmp.Compare(a.Name, b.Name) })
	return string(digest(fmt.Sprintf("%q %d %d %t", tags, d.retention.Mode, d.retention.UntilUnix, d.hold == ais.LegalHoldOn)))
}

func pairs(m map[string]string) (all []ais.Pair) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		all = append(all, ais.Pair{Name: name, Value: m[name]})
	}
	return all
}

func lockIn(h http.Header) (d details, err error) {
	if d.retention, err = readRetention(h.Get("X-Amz-Object-Lock-Mode"), h.Get("X-Amz-Object-Lock-Retain-Until-Date")); err != nil {
		return d, err
	}
	d.hold = readHold(h.Get("X-Amz-Object-Lock-Legal-Hold"))
	if hasUnknownLock(h) {
		d.hold = ais.LegalHoldOn
	}
	return d, nil
}

// hasUnknownLock reports whether a version has a lock that ais does not understand, such as an event hold. Nobody knows
// here when that ends, so the version gets a legal hold.
func hasUnknownLock(h http.Header) bool {
	for name, values := range h {
		part, isLock := strings.CutPrefix(strings.ToLower(name), "x-amz-object-lock-")
		known := part == "mode" || part == "retain-until-date" || part == "legal-hold"
		if isLock && !known && !strings.EqualFold(strings.Join(values, ""), "OFF") {
			return true
		}
	}
	return false
}

func readRetention(mode, until string) (ais.Retention, error) {
	if mode == "" {
		return ais.Retention{}, nil
	}
	m, ok := ais.ParseRetentionMode(strings.ToUpper(mode))
	date, err := time.Parse(time.RFC3339, until)
	if !ok || err != nil {
		return ais.Retention{}, ais.Errorf(ais.Invalid, "its retention is not readable: mode %.40q, until %.40q", mode, until)
	}
	return ais.Retention{Mode: m, UntilUnix: date.Unix()}, nil
}

func readHold(status string) ais.LegalHold {
	switch strings.ToUpper(status) {
	case "ON":
		return ais.LegalHoldOn
	case "OFF":
		return ais.LegalHoldOff
	}
	return ais.LegalHoldNone
}

// details completes what the headers of a read say. S3 omits the lock headers if the keys lack a permission, so their
// absence is confirmed by requests that would be denied.
func (o *object) details(ctx context.Context, h http.Header) (details, error) {
	d, err := lockIn(h)
	if err != nil {
		return d, err
	}
	if count := h.Get("X-Amz-Tagging-Count"); count != "" && count != "0" && !o.noTags {
		tags, err := o.remote.Tags(ctx, o.key, o.ID)
		if err != nil {
			return d, fmt.Errorf("read its tags: %w", listedError(err))
		}
		d.tags = pairs(tags)
	}
	if o.locks && d.retention.Mode == ais.RetentionNone {
		retention, err := o.remote.Retention(ctx, o.key, o.ID)
		if err != nil {
			return d, fmt.Errorf("read its retention: %w", listedError(err))
		}
		if d.retention, err = readRetention(retention.Mode, retention.Until); err != nil {
			return d, err
		}
		if retention.Unknown {
			d.hold = ais.LegalHoldOn
		}
	}
	if o.locks && d.hold == ais.LegalHoldNone {
		if held, err := o.remote.LegalHold(ctx, o.key, o.ID); err != nil {
			return d, fmt.Errorf("read its legal hold: %w", listedError(err))
		} else if held {
			d.hold = ais.LegalHoldOn
		}
	}
	return d, nil
}

// attributes returns all that is stored with the version, except its digests and encryption.
func (o *object) attributes(ctx context.Context, h http.Header) (ais.Attributes, error) {
	a := remote.Attributes(h)
	a.Imported = newMark(o.at, o.key, o.version)
	d, err := o.details(ctx, h)
	d.apply(&a)
	return a, err
}
