package mapsync

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
)

type inSyncWith []target.InspectionStatus

func (inSyncWith) Settleable() ais.MapVersion                    { return 7 }
func (d inSyncWith) Inspections(int64) []target.InspectionStatus { return d }

func TestMapDoesNotSettleBeforeKnownDamageIsRepaired(t *testing.T) {
	for name, c := range map[string]struct {
		disks inSyncWith
		want  ais.MapVersion
	}{
		"no damage":             {inSyncWith{{}, {}}, 7},
		"damage awaits repair":  {inSyncWith{{}, {Hurt: 1}}, 0},
		"volumes are unchecked": {inSyncWith{{}, {Unchecked: 1}}, 0},
		"no replica could help": {inSyncWith{{}, {Hurt: 1, HurtSince: 1000}}, 7},
	} {
		if got := settleable(c.disks, overclaims(false), 6); got != c.want {
			t.Errorf("%s: reports map %d, want %d", name, got, c.want)
		}
	}
}

type overclaims bool

func (o overclaims) Overclaims() bool { return bool(o) }

func TestMapDoesNotSettleWhileALastRecordIsAwaited(t *testing.T) {
	if got := settleable(inSyncWith{}, overclaims(true), 6); got != 0 {
		t.Errorf("reports map %d, want 0", got)
	}
}

// unasked is a target whose volumes must not be looked at.
type unasked struct{ t *testing.T }

func (unasked) Settleable() ais.MapVersion { return 7 }

func (u unasked) Inspections(int64) []target.InspectionStatus {
	u.t.Error("the volumes are looked at")
	return nil
}

func TestNoVolumeIsLookedAtUnderASettledMap(t *testing.T) {
	if got := settleable(unasked{t}, overclaims(true), 7); got != 7 {
		t.Errorf("reports map %d, want 7", got)
	}
}
