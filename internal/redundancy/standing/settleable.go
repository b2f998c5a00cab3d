package standing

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

// settleable returns the map version that the primary may settle, or 0. A former replica may have the only intact copy
// of a damaged record, so the map waits until an inspection has asked all of them, and until the volumes have been checked
// after a start. Nothing waits for a map that is settled already.
func settleable(t holdings, settled ais.MapVersion) ais.MapVersion {
	v := t.Settleable()
	if v > settled && slices.ContainsFunc(t.Inspections(0), target.InspectionStatus.MayNeedRepair) {
		return 0
	}
	return v
}
