package holding

import (
	"cmp"
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
)

// Counts is a set of copy counts: bit c stands for the buckets with c copies.
type Counts uint32

// All contains every copy count.
const All Counts = 1<<(ais.CopiesMax+1) - 2

// Above returns the copy counts whose replica sets include a place.
func Above(place int) Counts { return All &^ (2<<min(place, ais.CopiesMax) - 1) }

// Has reports whether the set contains a copy count.
func (c Counts) Has(copies int) bool { return c&(1<<copies) != 0 }

// Forever ends the span of a disk that gets writes now.
const Forever = replica.Moment(math.MaxUint64)

// Span says that a disk holds the writes that its node acknowledged under the maps From to To, inclusive. A complete span
// begins at 0 and also covers the writes of replica sets that the node was not in.
type Span struct {
	Counts   Counts
	Complete bool
	From, To replica.Moment
}

// Claim is what one disk states about one slot. Its methods return a new claim.
type Claim struct {
	// Current are the counts whose records may be used. Other records are outdated: the disk has missed deletes whose
	// tombstones may be gone. Only current counts have spans that count.
	Current Counts
	Spans   []Span
	Damage  ais.LSN // the last damage that the spans allow for
}

// Open returns the counts for which the disk must get every write.
func (c Claim) Open() Counts { return c.counts(func(s Span) bool { return s.To == Forever }) }

func (c Claim) counts(of func(Span) bool) (counts Counts) {
	for _, s := range c.Spans {
		if of(s) {
			counts |= s.Counts
		}
	}
	return counts
}

func (c Claim) spanned() Counts { return c.counts(func(Span) bool { return true }) }

// with adds spans, and brings the claim into its one canonical form.
func (c Claim) with(more ...Span) Claim {
	all := slices.Concat(c.Spans, more)
	slices.SortFunc(all, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	c.Spans = nil
	for left := (Claim{Spans: all}).spanned(); left != 0; {
		copies, alike := bits.TrailingZeros32(uint32(left)), left // the counts that have the same spans
		for _, s := range all {
			if s.Counts.Has(copies) {
				alike &= s.Counts
			} else {
				alike &^= s.Counts
			}
		}
		left &^= alike
		for _, s := range merge(all, copies) {
			i := slices.IndexFunc(c.Spans, func(x Span) bool { return x.Complete == s.Complete && x.From == s.From && x.To == s.To })
			if i < 0 {
				i, c.Spans = len(c.Spans), append(c.Spans, s)
			}
			c.Spans[i].Counts |= alike
		}
	}
	return c
}

// merge returns the disjoint spans of one copy count.
func merge(sorted []Span, copies int) []Span {
	merged := append(make([]Span, 0, 4), Span{Complete: true})
	for _, s := range sorted {
		if s.Complete && s.Counts.Has(copies) {
			merged[0].To = max(merged[0].To, s.To)
		}
	}
	for _, s := range sorted {
		switch last := &merged[len(merged)-1]; {
		case s.Complete || !s.Counts.Has(copies) || s.To < s.From || s.To <= last.To:
		case !last.Complete && s.From <= last.To+1:
			last.To = s.To
		default:
			merged = append(merged, Span{From: max(s.From, last.To+1), To: s.To})
		}
	}
	if merged[0].To == 0 {
		return merged[1:]
	}
	return merged
}

// within keeps, of the spans of some counts, the part between two maps.
func (c Claim) within(counts Counts, from, to replica.Moment) Claim {
	if counts&c.spanned() == 0 {
		return c
	}
	spans := make([]Span, 0, 2*len(c.Spans))
	for _, s := range c.Spans {
		spans = append(spans, Span{s.Counts &^ counts, s.Complete, s.From, s.To})
		if !s.Complete || from == 0 {
			spans = append(spans, Span{s.Counts & counts, s.Complete, max(s.From, from), min(s.To, to)})
		}
	}
	c.Spans = nil
	return c.with(spans...)
}

// withdrawn claims nothing for some counts, and declares their records outdated.
func (c Claim) withdrawn(counts Counts) Claim {
	c.Current &^= counts
	return c.within(counts, Forever, 0)
}

// Damaged allows for damage that may have hidden keys. The remaining records stay usable.
func (c Claim) Damaged(damage ais.LSN, intactFrom replica.Moment) Claim {
	if damage <= c.Damage {
		return c
	}
	c.Damage = damage
	return c.within(All, max(intactFrom, 1), Forever)
}

// Doubted no longer claims the writes of one map for some counts.
func (c Claim) Doubted(counts Counts, at replica.Moment) Claim {
	var later []Span
	for _, s := range c.Spans {
		later = append(later, Span{Counts: s.Counts & counts, From: max(s.From, at+1), To: s.To})
	}
	return c.within(counts, 0, at-1).with(later...)
}

// Returned is the claim of a disk that was out of service. If its node has needed it ever since the loss, no tombstone
// of the slot can have been purged, and the disk holds what it held. In every other case its records are outdated.
func (c Claim) Returned(needed bool, lostAt replica.Moment) Claim {
	if !needed {
		return c.withdrawn(All)
	}
	return c.within(All, 0, lostAt)
}

// Copied adds the claim of a source whose records for some counts have all been copied to this disk. The disk must get
// the slot's writes from before the end of the copy on.
func (c Claim) Copied(source Claim, counts Counts) Claim {
	c.Current |= counts & source.Current
	return c.with(source.withdrawn(All &^ (counts & source.Current)).Spans...)
}

// Checked declares outdated records usable: those that a witness lacks have been removed, or no witness is left.
func (c Claim) Checked(counts Counts) Claim {
	c.Current |= counts
	return c
}

// claimFormat is the first byte of an encoded claim.
const claimFormat = 1

// Encode returns the bytes that a store keeps. Equal claims have equal bytes.
func (c Claim) Encode() string {
	b := binary.AppendUvarint([]byte{claimFormat}, uint64(c.Current))
	b = binary.AppendUvarint(b, uint64(c.Damage))
	for _, s := range c.Spans {
		counts := uint64(s.Counts)
		if s.Complete {
			counts |= 1
		}
		b = binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(b, counts), uint64(s.From)), uint64(s.To+1))
	}
	return string(b)
}

// Decode reads what Encode returns. Anything else claims nothing.
func Decode(text string) Claim {
	if text == "" || text[0] != claimFormat {
		return Claim{}
	}
	var fields []uint64
	for b := []byte(text[1:]); len(b) > 0; {
		x, n := binary.Uvarint(b)
		if n <= 0 {
			return Claim{}
		}
		fields, b = append(fields, x), b[n:]
	}
	if len(fields)%3 != 2 {
		return Claim{}
	}
	c := Claim{Current: Counts(fields[0]) & All, Damage: ais.LSN(fields[1])}
	for f := range slices.Chunk(fields[2:], 3) {
		c.Spans = append(c.Spans, Span{Counts(f[0]) & All, f[0]&1 != 0, replica.Moment(f[1]), replica.Moment(f[2] - 1)})
	}
	return c
}
