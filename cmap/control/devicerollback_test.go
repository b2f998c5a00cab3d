package control

import (
	"slices"
	"testing"

	"github.com/ais/ais"
)

func TestDeviceRollback(t *testing.T) {
	v, d := withDevice(t)
	back := func(base uint64) DeviceRollback {
		return DeviceRollback{ID: d.ID, Token: v.Devices()[0].Token, Base: base}
	}
	v = walk(t, v, []step{{back(0), ais.NotFound, "no such snapshot"}, {c: SnapshotCreate{ID: d.ID, Name: "small"}}, {back(0), ais.Precondition, "try again"}})
	v = walk(t, v, []step{{c: DeviceUpdate{ID: d.ID, Revision: v.Devices()[0].Revision, Size: 2 * d.Size}}, {c: SnapshotCreate{ID: d.ID, Name: "large"}}})
	v = walk(t, v, []step{{c: DeviceStep{ID: d.ID, Step: StepOffline, Reason: "lost"}}, {back(0), ais.Precondition, "offline"}, {c: DeviceStep{ID: d.ID, Step: StepOnline}}})
	for _, base := range []uint64{0, 0, 1, 0} {
		v = reread(t, walk(t, v, []step{{c: back(base)}, {back(base), ais.Precondition, "try again"}}))
		got := v.Devices()[0]
		if got.Size != d.Size<<base || len(got.Snapshots) != 2 || got.Untrimmed == 0 || !slices.Equal(got.Branches, []DeviceBranch{{got.Layer, base}}) {
			t.Fatalf("back to layer %d: got %+v", base, got)
		}
	}
}
