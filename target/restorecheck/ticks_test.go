package restorecheck

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// snapshotFile returns a function that puts a file back as it is now.
func (r *rig) snapshotFile(files disk.FS, base string) (restore func()) {
	b, err := files.ReadFile("/" + base)
	if err != nil {
		r.t.Fatal(err)
	}
	return func() {
		if err := files.WriteFileSync("/"+base, b); err != nil {
			r.t.Fatal(err)
		}
	}
}

// loseUnsharedWrite stores a record that no peer has, and then restores the data disk or the entire machine.
func (r *rig) loseUnsharedWrite(entire bool) {
	r.pass(tickEvery)
	before, tick, book := r.a.now(), r.snapshotFile(r.a.data, tickBase), r.snapshotFile(r.a.files, ticksBase)
	r.store(r.stamp(volume.ItemEntry, "alone"), r.a)
	r.pass(2 * tickEvery)
	r.a.restore(before)
	if tick(); entire {
		book()
	}
}

func (r *rig) cutOff(cut bool, machines ...*machine) {
	r.locked(func() {
		for _, n := range machines {
			n.unreachable = cut
		}
	})
}

func TestADiskWithAnOlderTickIsNoticedWithoutPeers(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseUnsharedWrite(false)
		r.cutOff(true, r.b, r.next)
		r.a.start()
		r.wantNoticed(r.a)
		if !slices.Equal(r.a.only, []ais.MountpathID{1}) {
			t.Errorf("the finding names mountpaths %v, want only the restored one", r.a.only)
		}
		r.a.noticed = false
		r.cutOff(false, r.b, r.next)
		r.pass(2 * tickEvery)
		r.a.crash()
		r.a.start()
		r.wantNoticed()
	})
}

func TestADiskThatGoesBackWithTheDirectoryIsNoticedByAnother(t *testing.T) {
	runRig(t, func(r *rig) {
		r.a.crash()
		r.a.further = []Mountpath{{ID: 2, FS: disk.NewMem(disk.Options{}), Dir: "/", Store: r.a}}
		r.a.start()
		r.pass(tickEvery)
		tick, book := r.snapshotFile(r.a.data, tickBase), r.snapshotFile(r.a.files, ticksBase)
		for _, name := range []string{"first", "second"} {
			r.put(name)
			r.pass(tickEvery)
		}
		r.a.crash()
		tick()
		book()
		r.cutOff(true, r.b, r.next)
		r.a.start()
		if r.wantNoticed(r.a); !slices.Equal(r.a.only, []ais.MountpathID{1}) {
			t.Errorf("the finding names mountpaths %v, want only the restored one", r.a.only)
		}
	})
}

func TestAFindingIsNotRepeatedByTheNextStart(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseUnsharedWrite(false)
		r.a.start()
		r.wantNoticed(r.a)
		crashed := r.snapshotFile(r.a.data, tickBase) // before the first regular tick
		r.a.noticed = false
		r.a.crash()
		crashed()
		r.a.start()
		r.wantNoticed()
	})
}

func TestARestoredMachineIsNoticedByAPeerWithoutItsWrites(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseUnsharedWrite(true)
		r.next.crash()
		r.next.start()
		r.cutOff(true, r.b)
		r.boot()
		r.wantNoticed(r.a)
	})
}

func TestAPeerThatReturnsLateStillKnowsTheOldTick(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseUnsharedWrite(true)
		r.cutOff(true, r.b, r.next)
		for range 2 {
			r.a.crash()
			r.a.start()
			r.pass(2 * tickEvery)
		}
		r.wantNoticed()
		r.cutOff(false, r.b)
		r.pass(2 * retryLate)
		r.wantNoticed(r.a)
	})
}

// The rig does not save the Error, like a node that loses power while it stops.
func TestALateFindingSurvivesACrash(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseUnsharedWrite(true)
		r.cutOff(true, r.b, r.next)
		r.a.start()
		r.cutOff(false, r.b, r.next)
		r.pass(2 * retryLate)
		r.wantNoticed(r.a)
		r.a.crash()
		r.a.noticed = false
		r.a.start()
		r.wantNoticed(r.a)
	})
}

// The incarnation is stored on the disks, and no peer says that it was used.
func TestACrashAfterARepeatedIncarnationIsNoRestore(t *testing.T) {
	runRig(t, func(r *rig) {
		r.cutOff(true, r.b, r.next)
		r.loseUnsharedWrite(false)
		r.a.epoch--
		r.a.start()
		r.wantNoticed(r.a)
		r.a.crash()
		r.a.noticed = false
		r.a.start()
		r.wantNoticed()
	})
}

func TestNewTicksAtALatePeerAreNoFinding(t *testing.T) {
	runRig(t, func(r *rig) {
		r.a.crash()
		r.cutOff(true, r.b)
		r.a.start()
		r.pass(2 * tickEvery)
		r.b.checker.ticks.note(r.a.id, r.a.checker.ticks.of(r.a.id)...)
		r.cutOff(false, r.b)
		r.pass(2 * retryLate)
		r.wantNoticed()
	})
}

func TestAReturningDiskIsComparedWithItsLastTick(t *testing.T) {
	runRig(t, func(r *rig) {
		r.pass(tickEvery)
		restore := r.snapshotFile(r.a.data, tickBase)
		r.put("new")
		r.pass(2 * tickEvery)
		p := Mountpath{ID: 1, FS: r.a.data, Dir: "/"}
		if r.a.checker.WentBack(p) {
			t.Error("an intact disk counts as restored")
		}
		if restore(); !r.a.checker.WentBack(p) {
			t.Error("the restore is not noticed")
		}
	})
}

func TestATickThatWasNotWrittenIsNotRemembered(t *testing.T) {
	runRig(t, func(r *rig) {
		r.pass(tickEvery)
		r.a.crash()
		sound := r.a.data
		r.a.data = unwritable{sound}
		r.a.start()
		r.put("new")
		r.pass(2 * tickEvery)
		r.a.crash()
		r.a.start()
		r.wantNoticed()
	})
}

type unwritable struct{ disk.FS }

func (unwritable) WriteFileSync(string, []byte) error { return ais.Errorf(ais.Exhausted, "no space") }

// The target still runs for a moment after a failed Check, and may take a lost mountpath back then.
func TestAReturnKeepsTheEvidenceOfAnUnrecordedFinding(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseUnsharedWrite(false)
		r.a.open()
		r.a.epoch++
		fail := func(context.Context, []ais.MountpathID) error { return context.Canceled }
		if err := r.a.checker.Check(r.t.Context(), r.a.disks(), false, fail); err == nil || r.a.checker.Trusted() {
			t.Errorf("got %v and trusted=%t, want an error and no trust", err, r.a.checker.Trusted())
		}
		r.a.checker.Returned()
		r.a.open()
		r.a.start()
		r.wantNoticed(r.a)
	})
}

func TestALateFindingEndsTheTrust(t *testing.T) {
	runRig(t, func(r *rig) {
		r.loseUnsharedWrite(true)
		r.cutOff(true, r.b, r.next)
		r.a.start()
		before := r.a.checker.Trusted()
		r.cutOff(false, r.b, r.next)
		r.pass(2 * retryLate)
		if after := r.a.checker.Trusted(); !before || after {
			t.Errorf("trusted before the finding: %t, and after it: %t", before, after)
		}
	})
}

// shortStore has lost the ends of its volumes.
type shortStore struct{ Store }

func (shortStore) FallsShort(volume.Ends) bool { return true }

func TestRecordedLostEndsAreNoticedWhenTheStoreNoLongerShowsThem(t *testing.T) {
	runRig(t, func(r *rig) {
		r.pass(2 * tickEvery)
		r.cutOff(true, r.b, r.next)
		r.a.crash()
		p := Mountpath{ID: 1, FS: r.a.data, Dir: "/", Store: shortStore{}}
		if err := p.RecordLostEnds(); err != nil {
			t.Fatal(err)
		}
		r.a.start()
		r.wantNoticed(r.a)
	})
}
