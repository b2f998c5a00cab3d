package simulated

import (
	"slices"
	"sync"

	"github.com/ais/ais/internal/disk"
)

// BadSectors are the sectors of a disk that cannot be read. The zero value has none.
type BadSectors struct {
	mu     sync.Mutex
	byFile map[string][]int64 // their offsets
}

// Add makes the sector at an offset of a file unreadable, until it is written again or leaves the file.
func (b *BadSectors) Add(name string, off int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.byFile == nil {
		b.byFile = map[string][]int64{}
	}
	b.byFile[name] = append(b.byFile[name], off-off%disk.Alignment)
}

// Clear makes all sectors readable.
func (b *BadSectors) Clear() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.byFile = nil
}

// fail follows an operation, and reports whether it reads a bad sector. So does a change that begins inside one.
func (b *BadSectors) fail(op disk.Op) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.byFile) == 0 {
		return false
	}
	touched := func(sector int64) bool { return op.Off < sector+disk.Alignment && sector < op.Off+op.Len }
	changes := op.Kind == disk.OpWrite || op.Kind == disk.OpTruncate
	inSector := op.Off % disk.Alignment
	if changes && inSector > 0 && slices.Contains(b.byFile[op.Name], op.Off-inSector) {
		return true
	}
	switch op.Kind {
	case disk.OpRead:
		return slices.ContainsFunc(b.byFile[op.Name], touched)
	case disk.OpWrite:
		b.byFile[op.Name] = slices.DeleteFunc(b.byFile[op.Name], touched)
	case disk.OpTruncate:
		b.byFile[op.Name] = slices.DeleteFunc(b.byFile[op.Name], func(sector int64) bool { return sector >= op.Off })
	case disk.OpRemove:
		delete(b.byFile, op.Name)
	case disk.OpRename:
		b.byFile[op.To] = b.byFile[op.Name]
		delete(b.byFile, op.Name)
	}
	return false
}
