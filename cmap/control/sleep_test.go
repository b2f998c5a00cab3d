package control

import "testing"

func TestOneSleepingNodeLengthensTheWaitsOfAll(t *testing.T) {
	v := NewView()
	if got := v.SpinUp(); got != 0 {
		t.Errorf("by default: got %v, want 0", got)
	}
	v.setConfig("a", values{"mountpath.sleep": "10m"})
	if all, other := v.SpinUp(), v.ConfigOf("b").SpinUp(); all != spinUpMax || other != 0 {
		t.Errorf("got %v for the cluster and %v for another node, want %v and 0", all, other, spinUpMax)
	}
}
