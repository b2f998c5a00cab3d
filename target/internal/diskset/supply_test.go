package diskset

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

func TestACopyWithoutATombstoneDropsWhatTheWitnessHasPurged(t *testing.T) {
	lacking := runStore(t, disk.NewMem(disk.Options{}))
	witness := runStore(t, disk.NewMem(disk.Options{}))
	write := func(name string) {
		tx, err := lacking.Begin(t.Context(), 1, name)
		must(t, err)
		defer tx.End()
		_, err = tx.Put(volume.Entry{Payload: []byte(name)})
		must(t, err)
	}
	write("kept")
	_, err := copier{from: lacking, to: witness}.copySlot(t.Context(), 0, 1, ais.Stamp{})
	must(t, err)
	write("deleted")

	must(t, dropUnwitnessed(t.Context(), lacking, witness, 0, 1))
	left, err := Items(lacking, 0, 1, ais.Stamp{})
	if err != nil || len(left) != 1 || left[0].Name != "kept" {
		t.Errorf("got %+v, error %v, want only the key that the witness has", left, err)
	}
}
