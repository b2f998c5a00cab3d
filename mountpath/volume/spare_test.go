package volume

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestStoreNeedsNoFreeBlock(t *testing.T) {
	b := newFullBench(t)
	withRefuge := b.oldData()
	b.unhog()
	b.startWith(withRefuge)
	b.end()
	b.must(b.s.Space().Spares().Tend())
	var filling sync.Mutex
	b.mem.SetHook(func(op disk.Op) error {
		allocates := op.Kind == disk.OpCreate || op.Kind == disk.OpWrite || op.Kind == disk.OpPreallocate
		if allocates && !strings.HasPrefix(op.Name, "/hog") {
			filling.Lock()
			defer filling.Unlock()
			b.hog(0)
		}
		return nil
	})

	o := b.options()
	withRefuge(&o)
	if _, err := Open(t.Context(), o); !disk.IsFull(err) {
		t.Fatalf("the start that loses the ballast: got %v, want a lack of space", err)
	}
	const perLife = 150 // more than one spare holds
	key := func(i int) string { return fmt.Sprintf("%x", noise(uint64(i), 64)) }
	for life := range 3 {
		b.startWith(withRefuge)
		b.want("kept", noise(1, 100))
		for i := range perLife {
			b.delete(key(life*perLife + i))
		}
		for i := range (life + 1) * perLife {
			b.wantNone(key(i))
		}
		b.end()
	}
}
