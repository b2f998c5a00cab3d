package volume

import (
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/kv"
)

func TestStoresShareOneIndexCache(t *testing.T) {
	const stores, indexBytes = 4, 64 << 20
	m := NewMemory(indexBytes, 64<<20)
	defer func() { _ = m.Close() }()
	lookups := func() int64 { s := m.CacheStats(); return s.Hits + s.Misses }
	for i := range stores {
		b := newBench(t, disk.NewMem(disk.Options{}))
		b.config = DefaultConfig()
		b.startWith(func(o *Options) { o.Memory, o.Stores = m, func() int { return stores } })
		defer b.end()
		data := []byte(fmt.Sprint("of store ", i))
		b.put("key", data)
		for range 10 { // each flush doubles the memtable, up to its limit
			b.put("other", nil)
			if err := b.s.flushIndex(); err != nil {
				t.Fatal(err)
			}
		}
		b.want("key", data)
		if got := kv.Unwrap(b.s.db).Metrics().MemTable.Size; got > indexBytes/stores/4 {
			t.Errorf("store %d: memtables of %d bytes, want at most a quarter of its share", i, got)
		}
		if got := cap(b.s.buffers.permits); got != 8 {
			t.Errorf("store %d: got %d upload buffers, want 8", i, got)
		}
		before := lookups()
		page, err := b.s.List(&ais.ListRequest{Bucket: &ais.Bucket{ID: testBucket}, Limit: 10}, nil) // a GET may need no index block
		if err != nil || len(page.Entries) != 2 {
			t.Fatalf("store %d lists %+v, %v; want two keys", i, page, err)
		}
		if lookups() <= before {
			t.Errorf("store %d did not read through the shared cache", i)
		}
	}
}
