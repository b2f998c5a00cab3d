package volume

import (
	"fmt"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/kv"
)

func (b *bench) indexLookups() int64 {
	m := kv.Unwrap(b.s.db).Metrics().Filter
	return m.Hits + m.Misses
}

func TestRowFilterKnowsTheRowsOfEarlierStarts(t *testing.T) {
	const keys = 40
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	defer b.end()
	for i := range keys {
		b.put(fmt.Sprint("k", 2*i), []byte("old"))
	}
	b.end()
	b.start()
	b.s.loadRowFilter(t.Context())
	b.put("new", []byte("new"))
	before := b.indexLookups()
	for i := range keys {
		b.wantNone(fmt.Sprint("k", 2*i+1))
	}
	if got := b.indexLookups() - before; got > 1 {
		t.Errorf("%d absent keys took %d lookups in the index", keys, got)
	}
	for i := range keys {
		b.put(fmt.Sprint("k", 2*i), []byte("replaced"))
	}
	b.want("new", []byte("new"))
	b.exact()
}

func TestRowFilterIsNotUsedBeyondItsCapacity(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	tiny := func(o *Options) { o.Memory = NewMemory(32*8, 1<<20) } // one word
	b.start()
	for i := range rowsPerFilterWord + 1 {
		b.put(fmt.Sprint("k", i), []byte("x"))
	}
	b.end()
	b.startWith(tiny)
	defer b.end()
	b.s.loadRowFilter(t.Context())
	if b.s.rows.filter.complete.Load() {
		t.Error("the filter is in use")
	}
	b.want("k0", []byte("x"))
}

func TestAbsentKeysReadNoBlocksOfTheLastLevel(t *testing.T) {
	const keys = 40
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	for i := range keys + 1 {
		b.put(fmt.Sprintf("k%03d", 2*i), []byte("x"))
	}
	if err := b.s.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false); err != nil {
		t.Fatal(err)
	}
	b.end()
	b.startWith(func(o *Options) { o.Memory = NewMemory(64*8, 1<<20) }) // too small for a row filter, but not for those of the tables
	defer b.end()
	for i := range keys {
		b.wantNone(fmt.Sprintf("k%03d", 2*i+1))
	}
	if got := kv.Unwrap(b.s.db).Metrics().Filter.Hits; got < keys*9/10 {
		t.Errorf("the filters of the index answered %d lookups of %d absent keys", got, keys)
	}
}
