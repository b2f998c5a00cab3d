package syntax

import (
	"math"
	"strconv"
	"strings"
)

// Span is a piece of an object, in bytes.
type Span struct{ Offset, Size int64 }

// RangeKind says what to do about a Range header.
type RangeKind uint8

const (
	RangeWhole         RangeKind = iota // send everything: no header, or one that is not ours to understand
	RangePart                           // send the span, 206
	RangeUnsatisfiable                  // 416
)

// ParseRange resolves a Range header for an object of size bytes. One range is served; several ranges,
// other units and headers that are malformed are answered by the whole object, as RFC 9110 §14.2
// allows and AWS does.
func ParseRange(header string, size int64) (Span, RangeKind) {
	spec, ok := strings.CutPrefix(header, "bytes=")
	if !ok || strings.IndexByte(spec, ',') >= 0 {
		return Span{}, RangeWhole
	}
	from, to, ok := strings.Cut(spec, "-")
	if !ok {
		return Span{}, RangeWhole
	}
	if from == "" { // the last n bytes
		n, ok := ParseDigits(to)
		switch {
		case !ok || n > 0 && size == 0: // all that there is of the last bytes is nothing
			return Span{}, RangeWhole
		case n == 0:
			return Span{}, RangeUnsatisfiable
		}
		n = min(n, size)
		return Span{Offset: size - n, Size: n}, RangePart
	}
	first, ok := ParseDigits(from)
	if !ok {
		return Span{}, RangeWhole
	}
	last := int64(math.MaxInt64)
	if to != "" {
		if last, ok = ParseDigits(to); !ok || last < first {
			return Span{}, RangeWhole
		}
	}
	if first >= size {
		return Span{}, RangeUnsatisfiable
	}
	last = min(last, size-1)
	return Span{Offset: first, Size: last - first + 1}, RangePart
}

// ParseCopyRange reads x-amz-copy-source-range, which has one form only, bytes=first-last.
func ParseCopyRange(header string) (Span, bool) {
	spec, ok := strings.CutPrefix(header, "bytes=")
	if !ok {
		return Span{}, false
	}
	from, to, _ := strings.Cut(spec, "-")
	first, okFirst := ParseDigits(from)
	last, okLast := ParseDigits(to)
	if !okFirst || !okLast || last < first || last == math.MaxInt64 {
		return Span{}, false
	}
	return Span{Offset: first, Size: last - first + 1}, true
}

// ParseDigits reads decimal digits; a number beyond 63 bits is as good as the largest.
func ParseDigits(s string) (n int64, ok bool) {
	if s == "" {
		return 0, false
	}
	for i := range len(s) {
		c := s[i]
		if c < '0' || c > '9' {
			return 0, false
		}
		d := int64(c - '0')
		if n > (math.MaxInt64-d)/10 {
			n = math.MaxInt64
			continue
		}
		n = n*10 + d
	}
	return n, true
}

// AppendContentRange appends the value of the header Content-Range for this part of an object of size bytes.
func (s Span) AppendContentRange(b []byte, size int64) []byte {
	b = append(b, "bytes "...)
	b = strconv.AppendInt(b, s.Offset, 10)
	b = append(b, '-')
	b = strconv.AppendInt(b, s.Offset+s.Size-1, 10)
	b = append(b, '/')
	return strconv.AppendInt(b, size, 10)
}
