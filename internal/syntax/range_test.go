package syntax

import (
	"math"
	"testing"
)

func TestParseRange(t *testing.T) {
	const whole, part, bad = RangeWhole, RangePart, RangeUnsatisfiable
	for _, c := range []struct {
		header string
		size   int64
		want   Span
		kind   RangeKind
	}{
		{"", 10, Span{}, whole},
		{"bytes=0-9", 10, Span{0, 10}, part},
		{"bytes=0-0", 10, Span{0, 1}, part},
		{"bytes=4-7", 10, Span{4, 4}, part},
		{"bytes=4-", 10, Span{4, 6}, part},
		{"bytes=4-100", 10, Span{4, 6}, part},
		{"bytes=9-9", 10, Span{9, 1}, part},
		{"bytes=10-", 10, Span{}, bad},
		{"bytes=10-20", 10, Span{}, bad},
		{"bytes=-3", 10, Span{7, 3}, part},
		{"bytes=-10", 10, Span{0, 10}, part},
		{"bytes=-100", 10, Span{0, 10}, part},
		{"bytes=-0", 10, Span{}, bad},
		{"bytes=0-", 0, Span{}, bad},
		{"bytes=-1", 0, Span{}, whole},
		{"bytes=-0", 0, Span{}, bad},
		{"bytes= -1", 10, Span{}, whole},
		{"bytes=7-4", 10, Span{}, whole},
		{"bytes=a-b", 10, Span{}, whole},
		{"bytes=", 10, Span{}, whole},
		{"bytes=-", 10, Span{}, whole},
		{"bytes=5", 10, Span{}, whole},
		{"bytes=0-1,4-5", 10, Span{}, whole},
		{"lines=0-1", 10, Span{}, whole},
		{"bytes 0-1", 10, Span{}, whole},
		{"bytes=+1-2", 10, Span{}, whole},
		{"bytes=0-99999999999999999999999", 10, Span{0, 10}, part},
		{"bytes=99999999999999999999999-", 10, Span{}, bad},
		{"bytes=-99999999999999999999999", 10, Span{0, 10}, part},
		{"bytes=5497558138870-", 5 << 40, Span{5497558138870, 10}, part},
	} {
		got, kind := ParseRange(c.header, c.size)
		if kind != c.kind || kind == part && got != c.want {
			t.Errorf("ParseRange(%q, %d): got %v, %v, want %v, %v", c.header, c.size, got, kind, c.want, c.kind)
		}
	}
}

func TestParseCopyRange(t *testing.T) {
	for _, c := range []struct {
		header string
		want   Span
		ok     bool
	}{
		{"bytes=0-9", Span{0, 10}, true},
		{"bytes=5-5", Span{5, 1}, true},
		{"bytes=5-", Span{}, false},
		{"bytes=-5", Span{}, false},
		{"bytes=5-4", Span{}, false},
		{"0-9", Span{}, false},
		{"bytes=0-2,3-5", Span{}, false},
		{"bytes=hello-world", Span{}, false},
		{"bytes=0-bar", Span{}, false},
		{"bytes=0-99999999999999999999", Span{}, false},
	} {
		if got, ok := ParseCopyRange(c.header); got != c.want || ok != c.ok {
			t.Errorf("ParseCopyRange(%q): got %v, %v, want %v, %v", c.header, got, ok, c.want, c.ok)
		}
	}
}

func FuzzRange(f *testing.F) {
	f.Add("bytes=0-9", int64(10))
	f.Add("bytes=-9", int64(3))
	f.Add("bytes=9223372036854775807-", int64(math.MaxInt64))
	f.Fuzz(func(t *testing.T, header string, size int64) {
		if size < 0 {
			size = -(size + 1)
		}
		got, kind := ParseRange(header, size)
		if kind == RangePart && (got.Offset < 0 || got.Size < 1 || got.Offset > size-got.Size) {
			t.Errorf("ParseRange(%q, %d) = %v, which lies outside of the object", header, size, got)
		}
		if got, ok := ParseCopyRange(header); ok && (got.Offset < 0 || got.Size < 1) {
			t.Errorf("ParseCopyRange(%q) = %v, which is no range", header, got)
		}
	})
}
