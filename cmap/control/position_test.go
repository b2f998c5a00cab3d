package control

import "testing"

func TestAPositionExceedsByMapOrIndex(t *testing.T) {
	now := Position{Generation: 2, Version: 100, Index: 50}
	for used, want := range map[Position]bool{
		now:                           false,
		{Generation: 1, Version: 900}: false,
		{Generation: 2, Version: 101}: true,
		{Generation: 3, Version: 1}:   true,
		{Generation: 1, Index: 51}:    true,
	} {
		if got := used.Exceeds(now); got != want {
			t.Errorf("%+v: got %t, want %t", used, got, want)
		}
	}
}
