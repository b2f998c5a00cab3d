package testsize

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

const seedVariable = "AIS_SEED"

// Random returns a generator for a test's choices, which one goroutine at a time may use. At the small size it always
// gives the same ones, so that a change does not fail by chance. At the full size it has a fresh seed, which it logs.
// AIS_SEED repeats that.
func Random(t testing.TB) *rand.Rand {
	t.Helper()
	seed := Pick(1, rand.Uint64())
	given := os.Getenv(seedVariable)
	if given != "" {
		var err error
		seed, err = strconv.ParseUint(given, 10, 64)
		if err != nil {
			t.Fatalf("%s is %q: want a whole number", seedVariable, given)
		}
	}
	t.Logf("%s=%d", seedVariable, seed)
	return rand.New(rand.NewPCG(seed, 1<<32))
}
