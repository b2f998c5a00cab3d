package volume

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

func (t *volumeTable) show(f *file, row volRow) {
	f.shown.row, f.shown.dead = row, row.Dead()
	t.update(f)
}

func sealedRow(live int64) volRow {
	return volRow{State: StateSealed, End: headerEnd + 1000, IndexedTo: headerEnd + 1000, Live: live, Count: 1}
}

func TestTimersVisitOnlyVolumesThatNeedWork(t *testing.T) {
	var table volumeTable
	var files []*file
	for id := range ais.VolumeID(2000) {
		f := newFile(nil, "", id+1, 0, format.ClassSmall)
		table.add(f)
		table.show(f, sealedRow(800+int64(id%200)))
		files = append(files, f)
	}
	table.show(files[5], sealedRow(690))
	table.show(files[7], volRow{State: StateOpen})
	got, otherDead := table.candidates(&vacuumRules{garbage: 0.3, volume: 1000})
	if !slices.Equal(got, []*file{files[5], files[7]}) || !slices.Equal(table.active(), files[7:8]) {
		t.Errorf("got %d candidates and %d active volumes, want 2 and 1", len(got), len(table.active()))
	}
	if _, sum := table.totals(); otherDead != sum.dead-310 {
		t.Errorf("the other volumes have %d dead bytes of %d", otherDead, sum.dead)
	}
	if got, _ := table.candidates(&vacuumRules{garbage: 0.3, volume: 4000}); len(got) != len(files) {
		t.Errorf("%d volumes may be merged after volume.size was raised, want all", len(got))
	}
}

func TestVolumeTableEqualsAWalk(t *testing.T) {
	var table volumeTable
	var files []*file
	rng := rand.New(rand.NewPCG(1, 2))
	for step := range 3000 {
		switch i := rng.IntN(len(files) + 3); {
		case i >= len(files):
			files = append(files, newFile(nil, "", ais.VolumeID(step+1), 0, format.ClassSmall))
			table.add(files[len(files)-1])
		case rng.IntN(10) == 0:
			table.remove(files[i])
			files = slices.Delete(files, i, i+1)
		default:
			row := sealedRow(rng.Int64N(1000))
			row.State = []State{StateSealed, StateSealed, StateSealed, StateOpen, StateQuarantined, StateUnlinking}[rng.IntN(6)]
			row.Checked, row.Tombs, row.NewestTomb = rng.Int64N(20), rng.Int64N(3), sampleStamp(rng.Uint64N(20))
			table.show(files[i], row)
		}
		fresh, purged := rng.Int64N(20), sampleStamp(rng.Uint64N(20))
		var want InspectionSummary
		var tombs int64
		for _, f := range files {
			if v, ok := f.inspection(); ok {
				want.add(v, fresh)
			}
			if row, _ := f.known(); purged.Less(row.NewestTomb) {
				tombs += row.Tombs
			}
		}
		if got := table.summarize(fresh); got != want || table.tombsAfter(purged) != tombs || !slices.Equal(table.all(), files) {
			t.Fatalf("step %d: got %+v and %d bytes of tombstones, want %+v and %d", step, got, table.tombsAfter(purged), want, tombs)
		}
	}
	if kept, counted := table.recount(); kept != counted {
		t.Errorf("got the totals %+v, want %+v", kept, counted)
	}
}
