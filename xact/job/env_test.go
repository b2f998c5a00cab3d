package job

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestEnvGainsNoFields(t *testing.T) {
	released := strings.Fields(`Self State Propose UpdateBucket Peers Guard Objects Home Access Log
Disks Remote HoldsArchived CaughtUp NewID Feed Sets Removal Results Chunks Volumes Recoder Checker ImportStore ImportRules Mover`)
	for _, f := range reflect.VisibleFields(reflect.TypeFor[Env]()) {
		if (f.IsExported() || f.Anonymous) && !slices.Contains(released, f.Name) {
			t.Errorf("Env has a new field %s: add it to the Needs of the kind, and pass it in xact.Bind", f.Name)
		}
	}
}
