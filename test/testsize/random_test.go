package testsize

import "testing"

func TestChoicesRepeatExceptAtTheFullSize(t *testing.T) {
	for _, test := range []struct {
		full, seed string
		repeats    bool
	}{
		{full: "", seed: "", repeats: true},
		{full: "1", seed: "", repeats: false},
		{full: "1", seed: "7", repeats: true},
	} {
		t.Setenv("AIS_LONG", "")
		t.Setenv("AIS_FULL", test.full)
		t.Setenv(seedVariable, test.seed)
		first := Random(t).Uint64()
		second := Random(t).Uint64()
		if (first == second) != test.repeats {
			t.Errorf("%+v: got %d and %d", test, first, second)
		}
	}
}
