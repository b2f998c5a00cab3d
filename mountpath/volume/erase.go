package volume

import (
	"context"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// erasure is the state of a sweep that leaves no deleted byte.
type erasure struct {
	begun   bool
	holders []ais.VolumeID // the volumes that had garbage when it began
}

// Erasing returns a sweep that takes every volume with any garbage, waits for every tombstone, and compacts any index.
// One goroutine at a time uses it.
func (w Sweep) Erasing() Sweep {
	w.erasure = &erasure{}
	return w
}

// begin waits for the readers of the objects that are deleted by now, and notes the volumes that have to go.
func (e *erasure) begin(ctx context.Context, s *Store, alive func()) error {
	var dead [][]byte
	err := s.forRange([]byte{spaceTrash}, []byte{spaceTrash + 1}, func(k, _ []byte) error {
		dead = append(dead, slices.Clone(k))
		return nil
	})
	for err == nil && len(dead) > 0 {
		var left bool
		if left, err = s.isKey(s.db, dead[0]); !left {
			dead = dead[1:]
			continue
		}
		alive()
		if flow.Sleep(ctx, vacuumTick) != nil {
			return ais.Errorf(ais.Canceled, "vacuum of mountpath %s: %w", s.opt.Mountpath, context.Cause(ctx))
		}
	}
	if err != nil {
		return s.readError(err)
	}
	for _, f := range s.fileList() {
		if _, dead := f.known(); dead > 0 {
			e.holders = append(e.holders, f.id)
		}
	}
	e.begun = true
	return nil
}

// Unerased returns an error while a volume is left that had garbage at the first call of Garbage, if the sweep is erasing.
func (w Sweep) Unerased() error {
	if w.erasure == nil {
		return nil
	}
	left := w.s.filesOf(w.erasure.holders)
	if len(left) == 0 {
		return nil
	}
	row, _ := left[0].known()
	why := "it is " + row.State.String()
	if row.State == StateUnlinking {
		why = "a client is reading it"
	}
	return fmt.Errorf("volume %s of mountpath %s still has deleted data, and %s", left[0].id, w.s.opt.Mountpath, why)
}
