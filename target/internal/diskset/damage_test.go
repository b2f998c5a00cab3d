package diskset

import (
	"testing"

	"github.com/ais/ais/mountpath/volume"
)

func TestKnownDamageWakesNobody(t *testing.T) {
	s := newSet(&Options{Signal: noSignal{}})
	report := s.stores.watchDamage(func(volume.Event) {})
	before := s.stores.views.version.Load()
	for _, offset := range []int64{64, 64, 128, 64} {
		report(volume.Event{Kind: volume.EventCorruptRead, Volume: 1, Offset: offset})
	}
	if got := s.stores.views.version.Load() - before; got != 2 {
		t.Errorf("got %d announcements for two damaged records, want 2", got)
	}
}
