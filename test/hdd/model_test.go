package hdd

import (
	"bytes"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const (
	ms   = time.Millisecond
	unit = 180_000 // the bytes of one millisecond
)

// at returns a request whose offset and size are given in units.
func at(op operation, off, size int64) *request {
	return &request{op: op, off: off * unit, size: size * unit}
}

func TestCosts(t *testing.T) {
	var h head
	for _, c := range []struct {
		name    string
		request *request
		want    Counts
	}{
		{"far read", at(read, 1000, 1), Counts{Seeks: 1, ReadBytes: unit, Head: 9 * ms}},
		{"sequential read", at(read, 1001, 2), Counts{ReadBytes: 2 * unit, Head: 2 * ms}},
		{"gap shorter than a seek", at(read, 1010, 1), Counts{ReadBytes: unit, Head: 8 * ms}},
		{"gap as long as a seek", at(read, 1019, 1), Counts{Seeks: 1, ReadBytes: unit, Head: 9 * ms}},
		{"short hop backwards", at(read, 1018, 1), Counts{Seeks: 1, ReadBytes: unit, Head: 5 * ms}},
		{"flush after reads", at(flush, 0, 0), Counts{}},
		{"write far backwards", at(write, 500, 1), Counts{Seeks: 1, WrittenBytes: unit, Head: 9 * ms}},
		{"flush after a write", at(flush, 0, 0), Counts{Flushes: 1, Head: 4 * ms}},
		{"second flush", at(flush, 0, 0), Counts{}},
		{"append after a flush", at(write, 501, 1), Counts{WrittenBytes: unit, Head: ms}},
	} {
		before := h.counts
		h.queue = append(h.queue, c.request)
		_, took := h.step()
		got := h.counts.Since(before)
		if got != c.want || took != c.want.Head {
			t.Errorf("%s: got %+v in %v, want %+v", c.name, got, took, c.want)
		}
	}
}

func TestOrder(t *testing.T) {
	for _, c := range []struct {
		name  string
		queue []*request
		want  []int
	}{
		{"distant requests in order of arrival", []*request{at(read, 300, 1), at(read, 100, 1), at(read, 200, 1)}, []int{0, 1, 2}},
		{"neighbors together, from their start", []*request{at(read, 110, 1), at(read, 900, 1), at(read, 105, 1), at(read, 100, 1)}, []int{3, 2, 0, 1}},
		{"a stream yields after 8 MiB", []*request{at(read, 100, 24), at(read, 900, 1), at(read, 124, 24), at(read, 148, 24)}, []int{0, 2, 1, 3}},
		{"a flush follows older writes", []*request{at(write, 100, 1), at(write, 900, 1), at(flush, 0, 0)}, []int{0, 1, 2}},
	} {
		h := head{queue: slices.Clone(c.queue)}
		var got []int
		for range c.queue {
			r, _ := h.step()
			got = append(got, slices.Index(c.queue, r))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestDriveWaitsForItsHead(t *testing.T) {
	for _, slowness := range []Slowness{Instant, Healthy, 8} {
		synctest.Test(t, func(t *testing.T) {
			d := newDrive(Plain)
			d.setSlowness(slowness)
			go d.run()
			defer d.stop()
			began := time.Now()
			check := func(after string, healthy time.Duration) {
				want := healthy * time.Duration(slowness)
				if time.Since(began) != want {
					t.Errorf("slowness %d, after %s: got %v, want %v", slowness, after, time.Since(began), want)
				}
			}
			data := make([]byte, unit)
			for i := range int64(64) {
				d.write(data, i*unit)
			}
			check("writes that fit the cache", 0)
			d.write(data, 64*unit)
			check("one more write", ms)
			d.flush()
			check("a flush", 69*ms)
			d.read(data, 0)
			check("a read", 78*ms)
			if d.counts().Head != 78*ms {
				t.Errorf("slowness %d: got %v of head time, want 78ms", slowness, d.counts().Head)
			}
		})
	}
}

func TestPagesStoreOnlyWhatIsNotZero(t *testing.T) {
	p := pages{}
	want := make([]byte, 4*pageBytes)
	p.write(want, 0)
	for _, data := range []string{"across two pages", "\x00\x00\x00"} {
		p.write([]byte(data), 2*pageBytes-5)
		copy(want[2*pageBytes-5:], data)
	}
	got := bytes.Repeat([]byte{1}, len(want)-7)
	p.read(got, 7)
	if !bytes.Equal(got, want[7:]) {
		t.Error("read other bytes than were written")
	}
	if len(p) != 2 {
		t.Errorf("got %d pages in memory, want 2", len(p))
	}
}

func TestOtherModels(t *testing.T) {
	const mib = 1 << 20
	for model, want := range map[Model]struct{ sync, read, bulk time.Duration }{
		Cached: {0, 9 * ms, 1000 * ms}, // about a third of the bulk is still in the cache and the queue
		Cloud:  {2440 * time.Microsecond, 2440 * time.Microsecond, 2400 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := newDrive(model)
			d.setSlowness(Healthy)
			var head sync.WaitGroup
			head.Go(d.run)
			defer head.Wait()
			defer d.stop()
			check := func(what string, want time.Duration, do func()) {
				began := time.Now()
				do()
				d.flush()
				if got := time.Since(began); (got - want).Abs() > want/8 {
					t.Errorf("%s, %s: got %v, want about %v", model, what, got, want)
				}
			}
			data := make([]byte, mib)
			check("a durable write", want.sync, func() { d.write(data[:unit], 0) })
			check("a far read", want.read, func() { d.read(data[:unit], 1000*mib) })
			check("256 MiB", want.bulk, func() {
				for i := range int64(256) {
					d.write(data, i*mib)
				}
			})
		})
	}
}
