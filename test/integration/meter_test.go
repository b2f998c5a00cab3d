package integration

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"
)

// meter is the testing.TB under which a benchmark runs a scenario. It collects the figures that the scenario records.
type meter struct {
	testing.TB
	mu      sync.Mutex
	samples map[string][]float64
}

// measured reports whether a benchmark runs the scenario.
func measured(t testing.TB) bool {
	_, ok := t.(*meter)
	return ok
}

// record adds a sample to a figure, whose name ends in its unit. In a test it does nothing.
func record(t testing.TB, figure string, sample float64) {
	if m, ok := t.(*meter); ok {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.samples[figure] = append(m.samples[figure], sample)
	}
}

func recordSince(t testing.TB, figure string, began time.Time) {
	record(t, figure, time.Since(began).Seconds())
}

func recordMiB(t testing.TB, figure string, bytes int64) {
	record(t, figure, float64(bytes)/(1<<20))
}

// timed records how many seconds do takes.
func timed(t testing.TB, figure string, do func()) {
	defer recordSince(t, figure, time.Now())
	do()
}

// bound is a limit on a figure.
type bound struct {
	figure     string
	limit      float64
	percentile int // to which an upper limit applies; 0 for a lower limit on all samples
}

func atMost(figure string, limit float64) bound  { return bound{figure, limit, 100} }
func atLeast(figure string, limit float64) bound { return bound{figure, limit, 0} }

// unit is the name under which the figure is reported.
func (b bound) unit() string {
	if b.percentile == 0 || b.percentile == 100 {
		return b.figure
	}
	return fmt.Sprintf("p%d-%s", b.percentile, b.figure)
}

// check returns the value that the limit applies to, and an error if it is past the limit or was never recorded.
func (b bound) check(samples []float64) (got float64, err error) {
	switch {
	case len(samples) == 0:
		err = fmt.Errorf("%s was not recorded", b.figure)
	case b.percentile == 0:
		if got = slices.Min(samples); got < b.limit {
			err = fmt.Errorf("%s: got %.4g, want at least %g", b.unit(), got, b.limit)
		}
	default:
		if got = percentile(samples, b.percentile); got > b.limit {
			err = fmt.Errorf("%s: got %.4g, want at most %g", b.unit(), got, b.limit)
		}
	}
	return got, err
}

// measure runs a scenario, reports its figures, and fails for each one that is past its limit.
func measure(b *testing.B, scenario func(testing.TB), bounds ...bound) {
	b.Helper()
	m := &meter{TB: b, samples: map[string][]float64{}}
	for b.Loop() {
		scenario(m)
	}
	for _, d := range defaultBounds() {
		if len(m.samples[d.figure]) > 0 && !slices.ContainsFunc(bounds, func(own bound) bool { return own.figure == d.figure }) {
			bounds = append(bounds, d)
		}
	}
	for _, limit := range bounds {
		got, err := limit.check(m.samples[limit.figure])
		b.ReportMetric(got, limit.unit())
		if err != nil {
			b.Error(err)
		}
	}
}

func TestBoundFailsPastItsLimit(t *testing.T) {
	m := &meter{TB: t, samples: map[string][]float64{}}
	for _, sample := range []float64{3, 1, 2} {
		record(m, "s", sample)
	}
	for b, holds := range map[bound]bool{
		atMost("s", 3): true, atMost("s", 2.9): false,
		atLeast("s", 1): true, atLeast("s", 1.1): false,
		{"s", 2, 50}: true, {"s", 1.9, 50}: false,
		atMost("unrecorded", 3): false,
	} {
		if _, err := b.check(m.samples[b.figure]); (err == nil) != holds {
			t.Errorf("%+v: got error %v, want it to hold: %v", b, err, holds)
		}
	}
}
