package volume

import (
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// tableTailShare is the part of a table that holds its filter, index blocks and footer, with some to spare.
	tableTailShare = 16
	tableTailMax   = 2 << 20
	// tableTailStep is how much one call of Prefetch surely reads.
	tableTailStep = 128 << 10
)

// tableTailFS reads the end of an index table in one pass when the table is opened for lookups. Pebble would read it
// backwards in small pieces, and later seek again for each index block.
type tableTailFS struct{ vfs.FS }

func (t tableTailFS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	f, err := t.FS.Open(name, options...)
	if err == nil && slices.Contains(options, vfs.RandomReadsOption) {
		prefetchTail(f)
	}
	return f, err
}

// prefetchTail is only advice: the reads that follow report any error.
func prefetchTail(f vfs.File) {
	info, err := f.Stat()
	if err != nil {
		return
	}
	size := info.Size()
	tail := min(max(size/tableTailShare, tableTailStep), tableTailMax, size)
	for off := size - tail; off < size; off += tableTailStep {
		_ = f.Prefetch(off, min(tableTailStep, size-off))
	}
}
