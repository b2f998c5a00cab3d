package volume

import "testing"

func TestGarbageDoesNotHoldUpARepair(t *testing.T) {
	b := newFullBench(t)
	b.begin(false)
	account := b.s.Space()
	account.SetRepairing(true)
	b.hog(account.Reserved() + account.Headroom())
	if err := account.Refresh(); err != nil {
		t.Fatal(err)
	}
	if got := b.s.garbageThreshold(); got > 0.02 {
		t.Errorf("a repair has no room left, and volumes may keep %.3f of garbage, want 0.02", got)
	}
}
