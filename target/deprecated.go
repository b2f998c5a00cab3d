package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/restorecheck"
)

// ReplicasOf calls the method Replicas.
//
// Deprecated: use [Target.Replicas].
func ReplicasOf(t *Target, under ais.MapVersion, slot ais.Slot, copies int) (stores []*volume.Store, inSync bool) {
	return t.Replicas(under, slot, copies)
}

// RestoreDisks calls the method RestoreDisks.
//
// Deprecated: use [Target.RestoreDisks].
func RestoreDisks(t *Target) *restorecheck.Disks {
	return t.RestoreDisks()
}

// SweepOf calls the method Sweep.
//
// Deprecated: use [Target.Sweep].
func SweepOf(t *Target, at ais.MountpathID) (volume.Sweep, error) {
	return t.Sweep(at)
}
