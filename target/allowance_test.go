package target

import (
	"testing"

	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/volume"
)

func TestBackfillIsChargedOnlyForWhatArrives(t *testing.T) {
	var in diskset.Intake
	in.Count(&volume.Item{Kind: volume.ItemEntry, Size: 1 << 30}, [][]byte{make([]byte, 200)})
	var f filling
	f.received(in.Gained())
	if f.spent != 200 {
		t.Errorf("a record of 200 bytes took %d of the allowance", f.spent)
	}
}
