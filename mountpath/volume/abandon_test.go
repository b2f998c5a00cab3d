package volume

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

// A separate index can still be written after its mountpath was abandoned.
func TestOpenThatIsAbandonedLosesNothing(t *testing.T) {
	killed := newPlaceRig(t)
	killed.begin(killed.in("/a"))
	mountpath := killed.fs.(*disk.Mem).Clone()
	device := killed.device.Clone()
	killed.end()

	for _, rebuild := range []bool{false, true} {
		for read, reached := int32(1), true; reached; read++ {
			reached = false
			t.Run(fmt.Sprintf("rebuild=%t/read=%d", rebuild, read), func(t *testing.T) {
				r := &placeRig{bench: newBench(t, mountpath.Clone()), device: device.Clone(), objects: killed.objects}
				r.epoch = killed.epoch + 1
				reached = r.openUntilRead(read, rebuild)
				r.begin(r.in("/a"))
				for _, f := range r.s.fileList() {
					if row, _ := f.known(); row.State == StateQuarantined {
						t.Errorf("volume %s is in quarantine", f.id)
					}
				}
				r.end()
			})
		}
	}
}

// openUntilRead opens and closes the store, and abandons its mountpath during a read. It reports whether that read came.
func (r *placeRig) openUntilRead(read int32, rebuild bool) bool {
	faulty := disktest.NewFaulty(r.fs, nil)
	calls := disk.NewAbandonable(faulty, func(error) {})
	var reads atomic.Int32
	faulty.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpRead || reads.Add(1) != read {
			return nil
		}
		calls.Abandon()
		return disk.ErrAbandoned
	})
	o := r.options()
	r.in("/a")(&o)
	o.FS = calls
	o.Rebuild = rebuild
	s, err := Open(r.t.Context(), o)
	if err == nil {
		_ = s.Close() // it fails if the mountpath was abandoned
	}
	return calls.Abandoned()
}
