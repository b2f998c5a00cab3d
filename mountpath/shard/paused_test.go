package shard

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestPausedDiskDamagesNoShard(t *testing.T) {
	m, f := durableFolder(t)
	m.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpRead {
			return disk.ErrAbandoned
		}
		return nil
	})
	for _, err := range []error{f.ReadAt(nth(100), make([]byte, Align), HeaderSize), f.Verify(t.Context(), nth(100), nil)} {
		if !ais.IsKind(err, ais.Unavailable) || f.Damaged(nth(100)) {
			t.Errorf("got %v, and damaged: %t; want an intact shard that is unavailable", err, f.Damaged(nth(100)))
		}
	}
}
