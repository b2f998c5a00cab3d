package mapsync

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
)

// holdings is what a target knows about its own replicas.
type holdings interface {
	Settleable() ais.MapVersion
	Inspections(fresh int64) []target.InspectionStatus
}

// claims is what the checks of a start know about those replicas.
type claims interface {
	Overclaims() bool
}

// settleable returns the map version that the primary may settle, or 0. A former replica may have the only intact copy
// of a damaged record, so the map waits until an inspection has asked all of them, and until the volumes have been checked
// after a start. It may also have the only copy of a last write. Nothing waits for a map that is settled already.
func settleable(t holdings, c claims, settled ais.MapVersion) ais.MapVersion {
	overclaims := c.Overclaims() // first: once it is false, the target has withdrawn the claims that were in doubt
	v := t.Settleable()
	if v <= settled {
		return v
	}
	if overclaims || slices.ContainsFunc(t.Inspections(0), target.InspectionStatus.MayNeedRepair) {
		return 0
	}
	return v
}
