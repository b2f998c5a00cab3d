package objectio

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/ais/ais"
)

// stored writes its bytes in pieces through one buffer, and ends with fail where they end too soon.
type stored struct {
	ais.ObjectReader
	data    []byte
	fail    error
	ranges  [][2]int64
	writing bool
}

func (s *stored) Inline() []byte { return nil }

func (s *stored) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	s.ranges = append(s.ranges, [2]int64{offset, size})
	s.writing = true
	defer func() { s.writing = false }()
	var buffer [7]byte
	for piece := range slices.Chunk(s.data[offset:min(offset+size, int64(len(s.data)))], len(buffer)) {
		if _, err := w.Write(buffer[:copy(buffer[:], piece)]); err != nil {
			return err
		}
	}
	return s.fail
}

const text = "the quick brown fox jumps over the lazy dog"

func TestSmallReadsMakeOneReadOfTheStore(t *testing.T) {
	s := &stored{data: []byte(text)}
	r := NewReader(t.Context(), s, 4, 30)
	defer r.Close()
	if err := iotest.TestReader(r, s.data[4:34]); err != nil {
		t.Error(err)
	}
	if !slices.Equal(s.ranges, [][2]int64{{4, 30}}) || s.writing {
		t.Errorf("the store read %v, and is still reading: %t", s.ranges, s.writing)
	}
}

func TestAShortObjectIsAnError(t *testing.T) {
	damaged := errors.New("damaged")
	for fail, want := range map[error]error{damaged: damaged, nil: io.ErrUnexpectedEOF} {
		s := &stored{data: []byte(text), fail: fail}
		r := NewReader(t.Context(), s, 0, 100)
		if got, err := io.ReadAll(r); !errors.Is(err, want) || !bytes.Equal(got, s.data) {
			t.Errorf("got %q, %v, want %v", got, err, want)
		}
		r.Close()
	}
}

func TestCloseEndsTheReadOfTheStore(t *testing.T) {
	for reads := range 2 {
		s := &stored{data: []byte(text)}
		r := NewReader(t.Context(), s, 0, 30)
		if _, err := io.ReadFull(r, make([]byte, reads)); err != nil {
			t.Fatal(err)
		}
		r.Close()
		if n, err := r.Read(make([]byte, 1)); n != 0 || !errors.Is(err, io.ErrClosedPipe) || s.writing || len(s.ranges) != reads {
			t.Errorf("after %d reads and Close: got %d, %v; the store: %+v", reads, n, err, s)
		}
	}
}

func TestAFaultAfterTheLastByteIsAnError(t *testing.T) {
	damaged := errors.New("damaged")
	r := NewReader(t.Context(), &stored{data: []byte(text), fail: damaged}, 0, int64(len(text)))
	defer r.Close()
	if got, err := io.ReadAll(r); !errors.Is(err, damaged) || len(got) == len(text) {
		t.Errorf("got %q, %v; want the error in place of the last bytes", got, err)
	}
}
