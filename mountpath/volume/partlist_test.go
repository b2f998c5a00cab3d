package volume

import (
	"bytes"
	"fmt"
	"io"
	"testing"

	"github.com/ais/ais"
)

// putParts stores an object whose parts have the odd numbers and these sizes in turn.
func (s *source) putParts(name string, count int, sizes ...int) (data []byte) {
	u, numbers := s.upload(name), make([]int, count)
	for i := range numbers {
		part := noise(uint64(count+i), sizes[i%len(sizes)])
		numbers[i], data = 2*i+1, append(data, part...)
		s.part(u, numbers[i], part)
	}
	s.complete(u, false, numbers...)
	return data
}

func TestReadersShareALongPartList(t *testing.T) {
	s := newSource(t)
	open := func() *Reader {
		r, err := s.s.Open(testBucket, "k", nil)
		s.succeeds(err)
		t.Cleanup(func() { s.succeeds(r.Close()) })
		return r
	}
	for _, count := range []int{cachedPartsMin, cachedPartsMin + 1} { // the second replaces the first
		data := s.putParts("k", count, 3, 1, 0)
		first, r := open(), open()
		if &first.parts[0] != &r.parts[0] {
			t.Error("the second reader has decoded the list again")
		}
		for from := range len(data) + 1 {
			var got bytes.Buffer
			want := data[from:min(from+5, len(data))]
			if err := r.WriteRange(t.Context(), &got, int64(from), int64(len(want))); err != nil || !bytes.Equal(got.Bytes(), want) {
				t.Fatalf("from %d: got %x, %v, want %x", from, got.Bytes(), err, want)
			}
		}
		for n, want := range map[int]string{1: "0 3 true", 2: "0 0 false", 9: "7 1 true", 2*count + 1: "0 0 false"} {
			if got := fmt.Sprint(r.Part(n)); got != want {
				t.Errorf("part %d: got %s, want %s", n, got, want)
			}
		}
	}
}

// BenchmarkCostOfParts opens an object and reads its last part of 4 KiB.
func BenchmarkCostOfParts(b *testing.B) {
	const part = 4 << 10
	s, sizes := benchSource(b), []int{10, 1000, ais.PartsMax}
	var calls []func()
	for _, count := range sizes {
		name := fmt.Sprint(count)
		s.putParts(name, count, part)
		calls = append(calls, func() {
			r, err := s.s.Open(testBucket, name, nil)
			s.succeeds(err)
			s.succeeds(r.WriteRange(b.Context(), io.Discard, r.Object().Size-part, part))
			s.succeeds(r.Close())
		})
	}
	reportGrowth(b, sizes, cpuPerCall(b, calls...))
}
