package siteorder

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/ais/ais"
)

// Site identifies a bucket among those of all clusters. 0 is none.
type Site uint64

// The attributes that can change after a write. Each is merged by itself.
const (
	tags = iota
	retention
	legalHold
	acl
	fieldCount
)

func sameField(field int, a, b *ais.Attributes) bool {
	switch field {
	case tags:
		return slices.Equal(a.Tags, b.Tags)
	case retention:
		return a.Retention == b.Retention
	case legalHold:
		return a.LegalHold == b.LegalHold
	}
	return bytes.Equal(a.ACL, b.ACL)
}

func copyField(field int, to, from *ais.Attributes) {
	switch field {
	case tags:
		to.Tags = from.Tags
	case retention:
		to.Retention = from.Retention
	case legalHold:
		to.LegalHold = from.LegalHold
	default:
		to.ACL = from.ACL
	}
}

// Lineage is the content of ais.Attributes.Lineage. That of a version as a client wrote it is zero.
type Lineage struct {
	Source  Site                  // that the version came from
	EqualTo Site                  // that is known to have had these very attributes
	changed [fieldCount]ais.Stamp // zero for an attribute as it was written
	origin  Site                  // at which it was written, if it came through others
}

const lineageSize = 16 + fieldCount*len(ais.Stamp{}) + 8

// LineageOf decodes the lineage of a version.
func LineageOf(a *ais.Attributes) (l Lineage) {
	var b [lineageSize]byte
	copy(b[:], a.Lineage)
	l.Source, l.EqualTo = Site(binary.LittleEndian.Uint64(b[:])), Site(binary.LittleEndian.Uint64(b[8:]))
	for i := range l.changed {
		l.changed[i] = ais.Stamp(b[16+16*i:])
	}
	l.origin = Site(binary.LittleEndian.Uint64(b[lineageSize-8:]))
	return l
}

func (l Lineage) encode() string {
	b := binary.LittleEndian.AppendUint64(make([]byte, 0, lineageSize), uint64(l.Source))
	b = binary.LittleEndian.AppendUint64(b, uint64(l.EqualTo))
	for _, s := range l.changed {
		b = append(b, s[:]...)
	}
	b = binary.LittleEndian.AppendUint64(b, uint64(l.origin))
	return string(bytes.TrimRight(b, "\x00"))
}

// Valid reports whether a site can have made the lineage.
func (l Lineage) Valid() bool {
	return !slices.ContainsFunc(l.changed[:], func(s ais.Stamp) bool { return !s.IsZero() && (!isShared(s) || !plausible(s)) })
}

// Amended returns next with a stamp for each attribute that differs from old. salt is random.
func Amended(old *ais.Attributes, next ais.Attributes, now time.Time, salt uint64) ais.Attributes {
	l := LineageOf(old)
	for field := range fieldCount {
		if !sameField(field, old, &next) {
			l.changed[field], l.EqualTo = after(l.changed[field], now, salt), 0
		}
	}
	next.Lineage = l.encode()
	return next
}

// Arrived returns the attributes for the copy of a version. One that returns to a site that has lost it is no copy there,
// or each site would leave its expiry to another.
func Arrived(offered ais.Attributes, from, to Site) ais.Attributes {
	theirs := LineageOf(&offered)
	l := Lineage{Source: from, EqualTo: from, changed: theirs.changed, origin: cmp.Or(theirs.origin, theirs.Source)}
	if theirs.Source == to || l.origin == to {
		l.Source = 0
		l.origin = 0
	}
	offered.Lineage = l.encode()
	return offered
}

// Retained gives a copy without a retention the default of its bucket. That is a change which the sender has not
// seen, so its deletions do not pass it. The stamp is the earliest that yields to the sender's next change.
func Retained(a ais.Attributes, byDefault ais.Retention) ais.Attributes {
	next := a
	if a.Retention.Mode == ais.RetentionNone {
		next.Retention = byDefault
	}
	return Amended(&a, next, time.Unix(0, 0), 0)
}

// Merged is the result of Merge.
type Merged struct {
	ais.Attributes
	Changed bool // they differ from what the receiver has
	Differs bool // they differ from the offer
}

// Merge joins the attributes that two sites have for one version. The later change of each wins, except that a
// compliance retention gives way only to a longer one. With overwrite the offered tags and ACL always win.
func Merge(have, offered *ais.Attributes, from Site, now time.Time, overwrite bool) Merged {
	m, l, theirs := Merged{Attributes: *have}, LineageOf(have), LineageOf(offered)
	l.EqualTo = from
	for field := range fieldCount {
		same, order := sameField(field, have, offered), theirs.changed[field].Compare(l.changed[field])
		if same && order == 0 {
			continue
		}
		// Equal stamps with different values come from a change that began before the pairing.
		defaulted := field == retention && offered.Retention.Mode == ais.RetentionNone
		take := order > 0 || order == 0 && l.Source == from && !defaulted || overwrite && (field == tags || field == acl)
		if mine, other := complies(have, now), complies(offered, now); field == retention && mine != other {
			take = other > mine
		}
		if take {
			copyField(field, &m.Attributes, offered)
			l.changed[field], m.Changed = theirs.changed[field], true
		} else {
			l.EqualTo = 0
			m.Differs = m.Differs || !same && !defaulted
		}
	}
	m.Lineage = l.encode()
	return m
}

// complies returns the end of a compliance retention that still holds, or 0.
func complies(a *ais.Attributes, now time.Time) int64 {
	if r := a.Retention; r.Mode == ais.RetentionCompliance && r.UntilUnix >= now.Unix() {
		return r.UntilUnix
	}
	return 0
}

// CheckDelete returns nil if the locks of a version let another site delete or replace it. With bypass, a governance
// retention or legal hold gives way if that site has known it: it was lifted there before the deletion.
func CheckDelete(have ais.Attributes, from Site, now time.Time, bypass bool) error {
	l := LineageOf(&have)
	lifted := func(field int) bool { return bypass && (l.EqualTo == from || l.changed[field].IsZero()) }
	if lifted(legalHold) {
		have.LegalHold = ais.LegalHoldOff
	}
	return have.CheckDelete(now.Unix(), lifted(retention))
}
