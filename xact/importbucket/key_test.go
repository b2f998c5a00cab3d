package importbucket

import (
	"slices"
	"testing"
)

func TestOnlyTheFinalPassRemovesAnEqualVersionOfTheSameMillisecond(t *testing.T) {
	for final, want := range map[bool][]int{false: {0}, true: {0, 1, 2}} {
		k := &keySync{pass: &pass{}, kept: []bool{false, true, false}}
		k.final = final
		if got := k.removable([]int{0, 1, 2}); !slices.Equal(got, want) {
			t.Errorf("final %t: got %v, want %v", final, got, want)
		}
	}
}
