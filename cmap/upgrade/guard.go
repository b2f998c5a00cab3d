package upgrade

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
)

// Supported reports whether this release can serve at the level of a state. It has no code for the rules of lower levels.
func Supported(v *control.View) bool { return v.Level() >= feature.Automatic }

// Admit refuses what may not be proposed below the supported level: all but the commands about founding, the primary,
// nodes and the level. Entries that are already in a log are applied without this check.
func Admit(v *control.View, c control.Command) error {
	if Supported(v) {
		return nil
	}
	switch c := c.(type) {
	case control.ClusterInit, control.ClusterSecrets, control.PrimaryBegin, control.ClusterLevel,
		control.NodeJoin, control.NodeStart, control.NodeState, control.NodeUnlease, control.NodeRemove, control.NodeForget:
		return nil
	case control.KeyPut:
		if c.Key.Root && !slices.ContainsFunc(v.Keys(), func(k *control.Key) bool { return k.Root }) {
			return nil // the first one is part of founding
		}
	case control.DeviceStep: // this and the next record the possible loss, before NodeForget
		if c.Step == control.StepOffline {
			return nil
		}
	case control.BucketUpdate:
		if changesOnlyProperties(v, c) {
			return nil
		}
	}
	return ais.Errorf(ais.Unavailable, "%s is refused: %s", c.Kind(), Obstacle(v, nil, true))
}

func changesOnlyProperties(v *control.View, update control.BucketUpdate) bool {
	current, exists := v.BucketByID(update.Bucket.ID)
	if !exists {
		return false
	}
	update.Bucket.Properties = current.Properties
	return reflect.DeepEqual(update, control.BucketUpdate{Bucket: *current})
}

// Obstacle says what a cluster below the supported level waits for, and what the operator can do. running is the nodes
// that are known to run an older release now.
func Obstacle(v *control.View, running []ais.NodeID, hasPrimary bool) string {
	head := fmt.Sprintf("the cluster is at command level %d, and release %s serves nothing below level %d", v.Level(), feature.Release, feature.Automatic)
	awaited := awaitedNodes(v)
	switch {
	case len(running) > 0:
		return fmt.Sprintf("%s. These nodes run an older release: %s. If that is %s and they have a primary, run 'ais cluster finalize' on one of them. "+
			"Otherwise take this node back, or stop them all and upgrade them together", head, listNodes(running), feature.PreviousRelease)
	case !hasPrimary:
		return head + ". It has no primary: start a majority of the voters with this release, or run 'ais cluster force-new' if they are lost"
	case len(awaited) > 0:
		return fmt.Sprintf("%s. It waits for these nodes: %s. Start them with this release, or run 'ais cluster forget NODE --force' for one that is lost",
			head, listNodes(awaited))
	default:
		return head + ". The primary is about to raise the level"
	}
}

// awaitedNodes returns the nodes that keep the cluster below the supported level: those that were last seen with an
// earlier release. The previous release supports that level too, but raising it would finalize the upgrade to that
// release, which only its operator may do.
func awaitedNodes(v *control.View) (ids []ais.NodeID) {
	for _, n := range v.Map().Nodes() {
		if n.State != cmap.Out && n.Versions.Command < feature.Newest {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
