package diskset

import (
	"testing"

	"github.com/ais/ais"
)

func TestWritesSinceALossAreNotLacking(t *testing.T) {
	var lacking ais.SlotSet
	lacking.Add(1)
	lacking.Add(2)
	for name, c := range map[string]struct {
		bySlot map[ais.Slot]int64
		want   float64
	}{
		"at the loss":       {map[ais.Slot]int64{3: 100, 4: 100, 5: 0}, 1},
		"after more writes": {map[ais.Slot]int64{1: 50, 2: 50, 3: 150, 4: 150}, 0.5},
		"nothing is known":  {map[ais.Slot]int64{1: 50}, 0},
	} {
		if got := lackingPart(c.bySlot, &lacking); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
