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

func TestOnlyFaultsThatDestroyDataCountAsDataFaults(t *testing.T) {
	for wanted, failed := range map[int]bool{2: false, 3: true} {
		o := &Options{Nemeses: []string{nemesisUnplug, nemesisRevert}, DataFaults: wanted, Progress: io.Discard}
		l := newLedger(o, 1, func() int64 { return 0 })
		l.fault(nemesisUnplug, func(f *Fault) { f.Done = 5 })
		l.fault(nemesisRevert, func(f *Fault) { f.Done, f.Skipped, f.Unavailable = 2, 9, 9 })
		l.requireFired(o)
		if r := l.finish(); r.FaultsFired != 7 || r.DataFaultsFired != 2 || r.Failed() != failed {
			t.Errorf("%d wanted: got %d faults, %d to data, failed %t, want 7, 2, %t", wanted, r.FaultsFired, r.DataFaultsFired, r.Failed(), failed)
		}
	}
}

func TestOvertimeDrawsTheMissingDataFaults(t *testing.T) {
	s := budget(3)
	s.DataFaults = 100
	s.overtime.Store(true)
	for _, name := range s.Nemeses {
		s.done(name)
	}
	for range 100 {
		if c := s.draw(); !destroysData(c.nemesis) {
			t.Fatalf("got %s, want a fault that destroys data", c.nemesis)
		}
	}
}
