package volume

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// TestWhatIsWorthAVacuum goes along every boundary of the rules.
func TestWhatIsWorthAVacuum(t *testing.T) {
	rules := vacuumRules{garbage: 0.30, oldest: 1000, full: 950, volume: 1000, together: 3}
	little := func(id ais.VolumeID, live int64) weighed { return weighed{id: id, size: 600, live: live} }
	for _, test := range []struct {
		what string
		all  []weighed
		want string
	}{
		{"exactly so much garbage as is borne", []weighed{{id: 1, size: 1000, dead: 300, live: 700}}, ""},
		{"a byte more", []weighed{{id: 1, size: 1000, dead: 301, live: 699}}, "1: 30% of it is dead"},
		{"its last record is as old as it must be", []weighed{{id: 1, size: 1000, dead: 500, last: 1000}}, "1: 50% of it is dead"},
		{"it is younger", []weighed{{id: 1, size: 1000, dead: 500, last: 1001}}, ""},
		{"the most garbage first", []weighed{{id: 1, size: 1000, dead: 500}, {id: 2, size: 1000, dead: 900}, {id: 3, size: 1000, dead: 600}},
			"2: 90% of it is dead, 3: 60% of it is dead, 1: 50% of it is dead"},
		{"an empty volume", []weighed{{id: 1}}, ""},
		{"closed early, but they are few", []weighed{little(1, 499), little(2, 499)}, ""},
		{"closed early, and enough to be joined", []weighed{little(3, 499), little(1, 499), little(2, 499)}, "1: closed early, one of 3 that are less than half full"},
		{"one more", []weighed{little(3, 499), little(1, 499), little(2, 499), little(4, 499)},
			"1: closed early, one of 4 that are less than half full, 2: closed early, one of 4 that are less than half full"},
		{"one is half full", []weighed{little(1, 499), little(2, 499), little(3, 500)}, ""},
		{"one was full when it was closed", []weighed{little(1, 499), little(2, 499), {id: 3, size: 950, dead: 285, live: 499}}, ""},
		{"a byte less, and it was closed early", []weighed{little(1, 499), little(2, 499), {id: 3, size: 949, dead: 284, live: 499}},
			"1: closed early, one of 3 that are less than half full"},
	} {
		var got []string
		for _, g := range rules.choose(test.all) {
			got = append(got, fmt.Sprintf("%d: %s", g.Volume, g.Reason))
		}
		if s := strings.Join(got, ", "); s != test.want {
			t.Errorf("%s: got %q, want %q", test.what, s, test.want)
		}
	}
}

// TestVacuumThatIsAskedFor: while there is room the store begins none by itself; it does what it is asked for, and stops when
// it is told to.
func TestVacuumThatIsAskedFor(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.config.VolumeSize, b.config.VacuumAsked = 1<<20, true
	opt := b.options()
	b.epoch = 1
	opt.Clock = NewClock(2, b.epoch, 1, 1)
	opt.Now = func() int64 { return b.now.Add(1) }
	opt.Events = nil
	s, err := Open(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	b.run(s)
	for i := range 40 {
		if _, err := putObject(s, testBucket, fmt.Sprintf("n%02d", i), periodic(uint64(i), 60_000), false); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 40 {
		if i%4 > 0 {
			b.delete(fmt.Sprintf("n%02d", i))
		}
	}
	var due []Garbage
	settled(t, "a volume is worth a vacuum", func() bool { due = s.Garbage(); return len(due) > 0 })
	id := due[0].Volume
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := s.Vacuum(stopped, id, func(int64) {}); !ais.IsKind(err, ais.Canceled) {
		t.Errorf("stopped before it began: got %v", err)
	}
	if n := s.Stats().Vacuumed; n != 0 {
		t.Errorf("%d volumes were vacuumed, and nobody had asked", n)
	}
	if err := s.Vacuum(t.Context(), id, func(int64) {}); err != nil {
		t.Errorf("vacuum: %v", err)
	}
	if slices.ContainsFunc(s.Volumes(), func(v VolumeInfo) bool { return v.ID == id && v.Records > 0 }) {
		t.Errorf("volume %s still has records", id)
	}
	if err := s.Vacuum(t.Context(), id, func(int64) {}); err != nil {
		t.Errorf("once more, of a volume that is gone: %v", err)
	}
	for i := range 40 {
		if i%4 == 0 {
			b.want(fmt.Sprintf("n%02d", i), periodic(uint64(i), 60_000))
		}
	}
	b.exact()
	b.end()
}
