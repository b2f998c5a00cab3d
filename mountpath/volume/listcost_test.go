package volume

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// listedKind is a listing with what creates and removes its rows.
type listedKind string

var listedKinds = []listedKind{"objects", "versions", "uploads"}

func (k listedKind) create(s *source, name string) (remove func()) {
	s.writes = nil
	switch k {
	case "objects":
		s.put(name, nil, false)
		return func() { s.remove(name, ais.NullVersion) }
	case "versions":
		v := s.do(name, func(t *Tx) (*Pending, error) { return t.Prepare(Entry{Marker: true, Versioned: true}) }).Object.Version
		return func() { s.remove(name, v) }
	}
	u := s.upload(name)
	return func() { s.abort(u) }
}

func (k listedKind) list(s *source, prefix string, limit int) int {
	bucket := &ais.Bucket{ID: testBucket}
	if k == "uploads" {
		page, err := s.s.Uploads(&ais.UploadListRequest{Bucket: bucket, Prefix: prefix, Limit: limit}, nil)
		s.succeeds(err)
		return len(page.Uploads)
	}
	page, err := s.s.List(&ais.ListRequest{Bucket: bucket, Prefix: prefix, Versions: k == "versions", Limit: limit}, nil)
	s.succeeds(err)
	return len(page.Entries)
}

func TestListingDoesNotStepOverDeletes(t *testing.T) {
	const deletes, stepsMax = 200, 30 // too few for a background scan, whose steps would count
	for _, kind := range listedKinds {
		s := newSource(t)
		want := func(prefix string, rows int) {
			t.Helper()
			before := s.s.gaps.Steps()
			if got, steps := kind.list(s, prefix, 10), s.s.gaps.Steps()-before; got != rows || steps > stepsMax {
				t.Fatalf("%s under %q: got %d in %d steps, want %d in at most %d", kind, prefix, got, steps, rows, stepsMax)
			}
		}
		kind.create(s, "a/live")
		for i := range deletes / 2 {
			kind.create(s, fmt.Sprint("b/", i))()
			remove := kind.create(s, fmt.Sprintf("queue/%03d", i))
			want("queue/", 1)
			remove()
		}
		want("a/", 1)
		kind.list(s, "", 10)
		want("", 1)
		kind.create(s, "b/5")
		want("", 2)
	}
}

// cpuPerCall returns the CPU time of each function in microseconds. They take turns.
func cpuPerCall(b *testing.B, calls ...func()) []float64 {
	const turn = 200
	now := func() time.Duration {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // the arguments are valid
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	micros := make([]float64, len(calls))
	for b.Loop() {
		for i, call := range calls {
			began := now()
			for range turn {
				call()
			}
			micros[i] += float64((now() - began).Microseconds())
		}
	}
	for i := range micros {
		micros[i] /= float64(turn * b.N)
	}
	return micros
}

func reportGrowth(b *testing.B, sizes []int, micros []float64) {
	b.ReportMetric(micros[0], fmt.Sprint("µs-at-", sizes[0]))
	for i := 1; i < len(sizes); i++ {
		ratio := micros[i] / micros[0]
		if b.ReportMetric(ratio, fmt.Sprint("ratio-at-", sizes[i])); ratio > 2 {
			b.Errorf("got %.1f µs at %d and %.1f µs at %d, want at most twice as much", micros[0], sizes[0], micros[i], sizes[i])
		}
	}
}

func benchSource(b *testing.B) *source {
	s := &source{bench: newBench(b, disk.NewMem(disk.Options{}))}
	s.config = DefaultConfig()
	s.start()
	b.Cleanup(s.end)
	return s
}

// BenchmarkCostOfDeletes lists the 100 keys that follow the deleted ones.
func BenchmarkCostOfDeletes(b *testing.B) {
	const page = 100
	sizes := []int{0, 10_000, 100_000}
	for _, kind := range listedKinds {
		b.Run(string(kind), func(b *testing.B) {
			var calls []func()
			for _, deletes := range sizes {
				s := benchSource(b)
				for i := range deletes + page {
					if remove := kind.create(s, fmt.Sprintf("queue/%07d", i)); i < deletes {
						remove()
					}
				}
				calls = append(calls, func() { kind.list(s, "queue/", page) })
			}
			reportGrowth(b, sizes, cpuPerCall(b, calls...))
		})
	}
}
