package upgrade

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
)

// At level 2, a change of the copy count would count at once, and schedule no conversion.
func TestOnlyCommandsAboutNodesAreAdmittedBelowTheSupportedLevel(t *testing.T) {
	c := found(t, 2, 0)
	root := control.KeyPut{Key: control.Key{AccessKey: "abcdef", Secret: "0123456789", Root: true}}
	if err := Admit(c.View(), root); err != nil {
		t.Errorf("the first root key: %v", err)
	}
	c.apply(root)
	c.apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Owner: "abcdef", Policy: "copies=2", CreatedUnix: 1}})
	recopied, noted := *c.View().Buckets()[0], *c.View().Buckets()[0]
	recopied.Policy = "copies=3"
	noted.Properties = map[string]string{"losses": "1"}

	refused := []control.Command{root, control.BucketUpdate{Bucket: recopied}, control.BucketUpdate{Bucket: noted, Rename: "other"},
		control.BucketCreate{}, control.ConfigSet{}, control.XactionCreate{}, control.MapSettle{}, control.NodeWeight{}, control.DeviceStep{}}
	for _, command := range refused {
		if err := Admit(c.View(), command); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("%+v: got %v, want a refusal", command, err)
		}
	}
	for _, command := range []control.Command{control.PrimaryBegin{}, control.NodeStart{}, control.NodeState{}, control.NodeForget{},
		control.BucketUpdate{Bucket: noted}, control.DeviceStep{Step: control.StepOffline}, control.ClusterLevel{}} {
		if err := Admit(c.View(), command); err != nil {
			t.Errorf("%+v: %v", command, err)
		}
	}

	c.upgrade(1, 2, 3)
	for _, command := range refused {
		if err := Admit(c.View(), command); err != nil {
			t.Errorf("%+v after the upgrade: %v", command, err)
		}
	}
}

func TestTheObstacleNamesTheNodeAndTheCommand(t *testing.T) {
	c := found(t, 13, 0)
	c.upgrade(1, 2)
	third := ais.NodeID(3).String()
	for got, want := range map[string][]string{
		Obstacle(c.View(), []ais.NodeID{3}, false): {third, "ais cluster finalize"},
		Obstacle(c.View(), nil, false):             {"ais cluster force-new"},
		Obstacle(c.View(), nil, true):              {third, "ais cluster forget"},
	} {
		for _, part := range want {
			if !strings.Contains(got, part) || strings.Contains(got, ais.NodeID(1).String()) {
				t.Errorf("got %q, want %q and no upgraded node", got, part)
			}
		}
	}
}

func TestTheLevelRisesOnceTheLastOldNodeIsOut(t *testing.T) {
	c := found(t, 11, 0)
	c.record(14, 1, 2, 3) // an upgrade that was never finalized
	c.upgrade(1, 2)
	c.want(InProgress, 11)
	c.apply(control.NodeState{Changes: []cmap.StateChange{{ID: 3, State: cmap.Out}}})
	c.pass(0)
	c.want(Reversible, feature.Automatic)
}
