package clusterstatus

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/test/nodetest"
)

// After a restore, the targets finish their work a moment before the map settles.
func TestALowToleranceBlamesNoHardwareWhileTheTargetsCompare(t *testing.T) {
	cluster := nodetest.New(t, 1)
	b := cluster.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: ais.PolicyAuto}}).Bucket
	for _, coded := range []bool{false, true} {
		low := tolerance.Bucket{Coded: coded, Promised: tolerance.Failures{Disks: 2}}
		for _, comparing := range []bool{false, true} {
			impact := tolerance.Impact{Assessed: true, Comparing: comparing, Buckets: map[ais.BucketID]tolerance.Bucket{b.ID: low}}
			notes := new(survey).toleranceNotes(cluster.Nodes[0].View(), impact)
			if len(notes) != 1 || (notes[0].steps[0].Command == "ais show job") != comparing {
				t.Errorf("coded %t: got %q, want the advice to wait: %t", coded, lines(notes), comparing)
			}
		}
	}
}
