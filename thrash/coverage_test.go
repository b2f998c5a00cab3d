package thrash

import (
	"io"
	"testing"
)

func TestRunFailsIfRequestedFaultsNeverFired(t *testing.T) {
	for _, c := range []struct {
		stops, wanted int
		failed        bool
	}{{0, 0, true}, {1, 0, false}, {1, 3, true}, {2, 3, false}} {
		o := &Options{Nemeses: []string{nemesisKill, nemesisStop}, Faults: c.wanted, Progress: io.Discard}
		l := newLedger(o, 1, func() int64 { return 0 })
		l.fault(nemesisKill, func(f *Fault) { f.Done++ })
		l.fault(nemesisStop, func(f *Fault) { f.Done, f.Skipped = c.stops, 5 })
		if l.requireFired(o); l.finish().Failed() != c.failed {
			t.Errorf("%+v: the run's verdict is the opposite", c)
		}
	}
}
