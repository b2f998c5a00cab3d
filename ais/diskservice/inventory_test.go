package diskservice

import (
	"slices"
	"testing"

	"github.com/ais/ais/cmap/control"
)

func TestTheInventoryCountsFilesystemsAndKeepsLostDisks(t *testing.T) {
	const size = 100 << 30
	got := inventory([]measuredDisk{
		{ID: 1, filesystem: "a", bytes: size},
		{ID: 2, filesystem: "a", bytes: size},
		{ID: 3, Capacity: true, filesystem: "a", bytes: size},
		{ID: 4, filesystem: "b"},
		{ID: 5},
		{ID: 6, weight: 100},
	}, []control.Disk{{ID: 4, SizeMiB: 7}, {ID: 5}})
	usable := usableMiB(size)
	want := []control.Disk{{ID: 1, SizeMiB: usable}, {ID: 2}, {ID: 3, Capacity: true, SizeMiB: usable}, {ID: 4, SizeMiB: 7}, {ID: 5}, {ID: 6, SizeMiB: usable}}
	if !slices.Equal(got, want) || usable != 97<<10 {
		t.Errorf("got %+v, want %+v with 97 GiB each", got, want)
	}
}
