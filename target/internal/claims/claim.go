package claims

import (
	"encoding/binary"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// Claim is what one disk states about one slot. Its methods return a new claim.
type Claim struct {
	// Current are the counts whose records may be used. Other records are outdated: the disk has missed deletes whose
	// tombstones may be gone.
	Current Counts
	// Spans prove something only for the counts in Current. Invariant: they are canonical, and never changed in place.
	Spans []Span
	// Damage is the last damage that the spans allow for. Invariant: it never decreases.
	Damage ais.LSN
}

// Open returns the counts for which the disk must get every write.
func (c Claim) Open() Counts { return c.OpenSince(Forever) }

// OpenSince returns the counts for which the disk has got every write from a map on, and must get the next.
func (c Claim) OpenSince(m replica.Moment) Counts {
	open := None
	for _, s := range c.Spans {
		if s.open() && s.From <= m {
			open = open.Union(s.Counts)
		}
	}
	return open
}

// Unbroken returns the counts for which the disk claims every write that was ever acknowledged.
func (c Claim) Unbroken() Counts {
	always := interval{from: 1, to: Forever, first: true, member: All}
	return always.coveredBy(c.Spans).Intersect(c.Current)
}

// spanned returns the counts that have any span.
func (c Claim) spanned() Counts { return countsOf(c.Spans) }

// with adds spans.
func (c Claim) with(more ...Span) Claim {
	c.Spans = canonical(slices.Concat(c.Spans, more))
	return c
}

// within keeps, of the spans of some counts, the part between two maps.
func (c Claim) within(counts Counts, from, to replica.Moment) Claim {
	if !counts.Overlaps(c.spanned()) {
		return c
	}
	spans := make([]Span, 0, 2*len(c.Spans))
	for _, s := range c.Spans {
		unaffected := s
		unaffected.Counts = s.Counts.Without(counts)
		spans = append(spans, unaffected)

		if s.Complete && from != 0 {
			continue // a complete span cannot begin later, so all of it goes
		}
		clipped := s
		clipped.Counts = s.Counts.Intersect(counts)
		clipped.From = max(s.From, from)
		clipped.To = min(s.To, to)
		spans = append(spans, clipped)
	}
	c.Spans = canonical(spans)
	return c
}

// withdrawn claims nothing for some counts, and declares their records outdated.
func (c Claim) withdrawn(counts Counts) Claim {
	c.Current = c.Current.Without(counts)
	return c.within(counts, Forever, 0) // no map is in this range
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
		later = append(later, Span{Counts: s.Counts.Intersect(counts), From: max(s.From, at+1), To: s.To})
	}
	earlier := c.within(counts, 0, at-1)
	return earlier.with(later...)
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
	gained := counts.Intersect(source.Current)
	inherited := source.withdrawn(All.Without(gained))
	c.Current = c.Current.Union(gained)
	return c.with(inherited.Spans...)
}

// Checked declares outdated records usable: those that a witness lacks have been removed, or no witness is left.
func (c Claim) Checked(counts Counts) Claim {
	c.Current = c.Current.Union(counts)
	return c
}

// claimFormat is the first byte of an encoded claim. Unsigned varints follow:
//
//	header     Current, Damage
//	each span  Counts with completeFlag, From, To+1 (so that Forever is 0, and takes one byte)
const claimFormat = 1

const (
	headerFields = 2
	spanFields   = 3
	completeFlag = 1 // bit 0 is no copy count
)

// Encode returns the bytes that a store keeps. Equal claims have equal bytes.
func (c Claim) Encode() string {
	b := []byte{claimFormat}
	b = binary.AppendUvarint(b, uint64(c.Current))
	b = binary.AppendUvarint(b, uint64(c.Damage))
	for _, s := range c.Spans {
		counts := uint64(s.Counts)
		if s.Complete {
			counts |= completeFlag
		}
		b = binary.AppendUvarint(b, counts)
		b = binary.AppendUvarint(b, uint64(s.From))
		b = binary.AppendUvarint(b, uint64(s.To+1))
	}
	return string(b)
}

// Decode reads what Encode returns. Anything else claims nothing.
func Decode(text string) Claim {
	if text == "" || text[0] != claimFormat {
		return Claim{}
	}
	var fields []uint64
	rest := []byte(text[1:])
	for len(rest) > 0 {
		field, size := binary.Uvarint(rest)
		if size <= 0 {
			return Claim{}
		}
		fields = append(fields, field)
		rest = rest[size:]
	}
	if len(fields) < headerFields || (len(fields)-headerFields)%spanFields != 0 {
		return Claim{}
	}
	c := Claim{Current: All.Intersect(Counts(fields[0])), Damage: ais.LSN(fields[1])}
	for span := range slices.Chunk(fields[headerFields:], spanFields) {
		c.Spans = append(c.Spans, Span{
			Counts:   All.Intersect(Counts(span[0])),
			Complete: span[0]&completeFlag != 0,
			From:     replica.Moment(span[1]),
			To:       replica.Moment(span[2] - 1),
		})
	}
	return c
}
