package siteorder

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"time"

	"github.com/ais/ais"
)

// sharedGeneration begins the stamps that all sites share. No cluster reaches it, so they rank above a cluster's own.
const sharedGeneration = 0xfffe

// microsMax is the latest time in a stamp from another site. It leaves room for later ones.
const microsMax = 1 << 55

// shared returns the stamp of a time in Unix microseconds. The low 56 bits of salt tell apart the stamps of one time.
func shared(micros int64, salt uint64) (s ais.Stamp) {
	binary.BigEndian.PutUint64(s[8:], salt)
	binary.BigEndian.PutUint64(s[1:], uint64(max(micros, 0)))
	binary.BigEndian.PutUint16(s[:], sharedGeneration)
	return s
}

func isShared(s ais.Stamp) bool { return s.Generation() == sharedGeneration }

func microsOf(s ais.Stamp) int64 { return int64(binary.BigEndian.Uint64(s[1:]) << 8 >> 8) }

// after returns a stamp of the time now, or a later one if that is needed to pass last, which is shared or zero.
func after(last ais.Stamp, now time.Time, salt uint64) ais.Stamp {
	return shared(max(now.UnixMicro(), microsOf(last)+1), salt)
}

func plausible(s ais.Stamp) bool { return s.Less(shared(microsMax, 0)) }

// Kind says what a Record is. The numbers travel between sites.
type Kind uint8

// The kinds.
const (
	Absent Kind = iota
	Data
	Marker
	Tombstone
)

// Record is the state of one version id of a key.
type Record struct {
	Kind    Kind
	Version ais.VersionID
	// Created orders the versions. The tombstone of the null version has the rank of what it has deleted.
	Created      ais.Stamp
	Modified     ais.Stamp // of this cluster
	ModifiedUnix int64     // milliseconds; not of a tombstone
}

// RecordOf returns the record of a version that is no delete marker.
func RecordOf(o *ais.Object) Record {
	return Record{Kind: Data, Version: o.Version, Created: o.Created, Modified: o.Modified, ModifiedUnix: o.ModifiedUnix}
}

// Valid reports whether a site can have made the record.
func (r Record) Valid() bool {
	return r.Kind >= Data && r.Kind <= Tombstone && !r.Created.IsZero() && plausible(r.Created) && r.ModifiedUnix < microsMax/1000 &&
		(r.Version.IsNull() || r.Created == ais.Stamp(r.Version))
}

// Exists reports whether the record is a version or a delete marker.
func (r Record) Exists() bool { return r.Kind == Data || r.Kind == Marker }

// Rank orders the records of the null version over all sites. One from before the pairing ranks by its time. The rank
// is zero for a tombstone from then, and for one that has deleted nothing.
func (r Record) Rank() ais.Stamp {
	switch {
	case isShared(r.Created):
		return r.Created
	case r.Exists():
		return shared(min(r.ModifiedUnix, microsMax/1000)*1000, r.Created.Counter())
	}
	return ais.Stamp{}
}

// History is what a site has of one key.
type History struct {
	Records []Record // in no order
	Uploads []ais.WriteID
}

// Set adds a record, or replaces that of its version.
func (h *History) Set(r Record) {
	h.Records = append(slices.DeleteFunc(h.Records, func(old Record) bool { return old.Version == r.Version }), r)
}

// Of returns the record of a version.
func (h *History) Of(v ais.VersionID) Record {
	if i := slices.IndexFunc(h.Records, func(r Record) bool { return r.Version == v }); i >= 0 {
		return h.Records[i]
	}
	return Record{}
}

// Newest returns the newest version or delete marker.
func (h *History) Newest() (newest Record) {
	for _, r := range h.Records {
		if r.Exists() && newest.Created.Less(r.Created) {
			newest = r
		}
	}
	return newest
}

// Covers reports whether the key has data in another version below a record.
func (h *History) Covers(r Record) bool {
	return slices.ContainsFunc(h.Records, func(x Record) bool { return x.Kind == Data && x.Version != r.Version && x.Created.Less(r.Created) })
}

// Next returns the Created stamp for a client's write. It follows all that the site has seen of the key, whatever the
// clock says. h needs only the newest record and that of the null version. salt is random.
func (h *History) Next(now time.Time, salt uint64) ais.Stamp {
	return after(h.lastRank(), now, salt)
}

// Above returns the Created stamp for a delete marker that is meant for the newest version only, as that of an expiry
// is. It ranks directly above that version, and so below the later writes that the site has not seen. A marker that
// becomes the null version must pass the last of those too. salt is random, because an id is never used twice.
func (h *History) Above(null bool, salt uint32) ais.Stamp {
	s := h.Newest().Rank()
	if null {
		s = h.lastRank()
	}
	low, carry := bits.Add64(binary.BigEndian.Uint64(s[8:]), uint64(salt), 1)
	binary.BigEndian.PutUint64(s[8:], low)
	binary.BigEndian.PutUint64(s[:], binary.BigEndian.Uint64(s[:])+carry)
	return s
}

func (h *History) lastRank() ais.Stamp {
	last := h.Newest().Rank()
	if null := h.Of(ais.NullVersion).Rank(); last.Less(null) {
		last = null
	}
	return last
}

// Admit checks that the version of an arrival is still as Decide saw it.
func (h *History) Admit(a *ais.Arrival) error {
	if h.Of(a.Version).Modified != a.Replaces {
		return ais.NounErrorf(ais.Precondition, ais.NounArrival, "the version has changed while its copy arrived")
	}
	return nil
}
