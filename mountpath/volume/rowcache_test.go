package volume

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"unsafe"

	"github.com/ais/ais/internal/disk"
)

func cachedValue(c *rowCache, id rowID) (value string, hit bool) {
	var r cachedRow
	hit, _ = c.get(id, &r)
	return string(r.value[:r.size]), hit
}

func TestRowCacheKeepsNoOutdatedRow(t *testing.T) {
	id := rowID{1, 1}
	for name, c := range map[string]struct {
		steps func(c *rowCache, fill func())
		want  string // "" for a miss
	}{
		"no writer":                {func(_ *rowCache, fill func()) { fill() }, "old"},
		"a commit has begun":       {func(c *rowCache, fill func()) { fill(); c.begin(id) }, ""},
		"fill during a commit":     {func(c *rowCache, fill func()) { c.begin(id); fill() }, ""},
		"fill after a commit":      {func(c *rowCache, fill func()) { c.begin(id); c.end(id, []byte("new"), true); fill() }, "new"},
		"fill after a failed one":  {func(c *rowCache, fill func()) { c.begin(id); c.end(id, []byte("new"), false); fill() }, ""},
		"the new row does not fit": {func(c *rowCache, fill func()) { fill(); c.begin(id); c.end(id, make([]byte, 200), true); fill() }, ""},
		"miss and fill in a commit": {func(c *rowCache, _ func()) {
			c.begin(id)
			_, ticket := c.get(id, new(cachedRow))
			c.fill(id, []byte("old"), ticket)
		}, ""},
	} {
		cache := newRowCache(1 << 20)
		_, ticket := cache.get(id, new(cachedRow))
		c.steps(cache, func() { cache.fill(id, []byte("old"), ticket) })
		if got, hit := cachedValue(cache, id); got != c.want || hit != (c.want != "") {
			t.Errorf("%s: got %q (hit %v), want %q", name, got, hit, c.want)
		}
	}
}

func TestRowCacheStaysWithinItsSize(t *testing.T) {
	const size = 3 << 20
	const places = size / int(unsafe.Sizeof(cachedRow{}))
	c, random := newRowCache(size), rand.New(rand.NewPCG(1, 1))
	var ids []rowID
	fillTo := func(n int) (hits int) {
		for len(ids) < n {
			id := rowID{random.Uint64(), random.Uint64() | 1}
			c.begin(id)
			c.end(id, fmt.Append(nil, len(ids)), true)
			ids = append(ids, id)
		}
		for i, id := range ids {
			if got, hit := cachedValue(c, id); hit && got != fmt.Sprint(i) {
				t.Fatalf("row %d has the value %q", i, got)
			} else if hit {
				hits++
			}
		}
		return hits
	}
	if n := places / 2; fillTo(n) < n*9/10 {
		t.Errorf("a half-full cache keeps %d of %d rows", fillTo(n), n)
	}
	if hits := fillTo(4 * places); hits > places || hits < places*9/10 {
		t.Errorf("a full cache keeps %d rows, want nearly %d", hits, places)
	}
}

func TestWrittenRowsAreReadWithoutTheIndex(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	defer b.end()
	b.put("kept", []byte("first"))
	b.put("kept", []byte("second"))
	b.put("deleted", nil)
	b.delete("deleted")
	if err := b.s.flushIndex(); err != nil {
		t.Fatal(err)
	}
	lookups := b.indexLookups
	before := lookups()
	b.want("kept", []byte("second"))
	b.wantNone("deleted")
	if got := lookups() - before; got != 0 {
		t.Errorf("got %d lookups in the index, want none", got)
	}
	b.s.rows.filter.add(b.s.rows.idOf(currentKey(nil, testBucket, "enquired"))) // a false positive
	b.wantNone("enquired")
	if lookups() == before {
		t.Error("an unknown key was not looked up")
	}
}
