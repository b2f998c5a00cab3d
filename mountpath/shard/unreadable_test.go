package shard

import (
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestOnlyALastingReadErrorDamagesAShard(t *testing.T) {
	m, f := durableFolder(t)
	failures := 1
	m.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpRead || failures == 0 {
			return nil
		}
		failures--
		return syscall.EIO
	})
	err := f.ReadAt(nth(100), make([]byte, Align), HeaderSize)
	if err != nil || f.Damaged(nth(100)) {
		t.Errorf("after one error: got %v, and damaged: %t; want the bytes", err, f.Damaged(nth(100)))
	}
	failures = 100
	err = f.ReadAt(nth(100), make([]byte, Align), HeaderSize)
	if !ais.IsKind(err, ais.Corrupt) || !f.Damaged(nth(100)) {
		t.Errorf("after lasting errors: got %v, and damaged: %t; want damage", err, f.Damaged(nth(100)))
	}
}
