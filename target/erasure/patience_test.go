package erasure

import (
	"math/rand/v2"
	"testing"
	"time"
)

// TestPatience: it follows a latency up and down, so that about one read of a hundred takes longer than half of it.
func TestPatience(t *testing.T) {
	var p patience
	if got := p.get(); got != 2*patienceFirst {
		t.Errorf("at first %v, want %v", got, 2*patienceFirst)
	}
	rng := rand.New(rand.NewPCG(1, 1))
	for _, usual := range []time.Duration{20 * time.Millisecond, 60 * time.Millisecond, 8 * time.Millisecond} {
		longer := 0
		for i := range 20000 {
			took := time.Duration(rng.ExpFloat64() * float64(usual))
			if i >= 10000 && took > p.get()/2 {
				longer++
			}
			p.note(took)
		}
		if longer < 50 || longer > 200 {
			t.Errorf("with %v on average, %d of 10000 reads took longer than half of the patience; want about 100", usual, longer)
		}
	}
	for range 10000 {
		p.note(time.Microsecond)
	}
	if got := p.get(); got != patienceLeast {
		t.Errorf("with quick answers %v, want %v", got, patienceLeast)
	}
	for range 1000 {
		p.note(time.Hour)
	}
	if got := p.get(); got != patienceMost {
		t.Errorf("with slow answers %v, want %v", got, patienceMost)
	}
}
