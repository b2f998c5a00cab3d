package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

func TestSleepWaitsForTheFinalizedUpgrade(t *testing.T) {
	v := scripted(t, 1)
	v.level = feature.SleepingDisks - 1
	if err := CheckLevel(v, ConfigSet{Values: map[string]string{"mountpath.sleep": "10m"}}); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("got %v, want a refusal", err)
	}
}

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
