package volume

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/kv"
)

var largeIndexRows = flag.Int("index-rows", 40_000_000, "rows of the larger index in BenchmarkIndexAtSize")

// tableReads counts the bytes that are read from the tables of an index.
type tableReads struct {
	disk.FS
	bytes atomic.Int64
}

type countedTable struct {
	disk.File
	bytes *atomic.Int64
}

func (c *tableReads) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := c.FS.OpenFile(name, flags)
	if err != nil || !strings.HasSuffix(name, ".sst") {
		return f, err
	}
	return countedTable{f, &c.bytes}, nil
}

func (c *tableReads) Lock(name string) (io.Closer, error) { return vfs.Default.Lock(name) }

func (f countedTable) ReadAt(p []byte, off int64) (int, error) {
	f.bytes.Add(int64(len(p)))
	return f.File.ReadAt(p, off)
}

// readCost is what some requests have read from the tables.
type readCost struct {
	requests int
	missed   int // the requests that the caches could not answer
	bytes    int64
}

func (c readCost) mean() float64    { return float64(c.bytes) / float64(c.requests) }
func (c readCost) ofAMiss() float64 { return float64(c.bytes) / float64(max(1, c.missed)) }

func (c *tableReads) during(requests int, request func()) readCost {
	cost := readCost{requests: requests}
	for range requests {
		before := c.bytes.Load()
		request()
		read := c.bytes.Load() - before
		cost.bytes += read
		if read > 0 {
			cost.missed++
		}
	}
	return cost
}

// measure returns the cost of GETs of random objects, after ten times as many have filled the caches, and of PUTs of new
// keys that lie between those. indexBytes is the store's memory.
func (x *largeIndex) measure(indexBytes int64, requests int) (gets, puts readCost) {
	files := &tableReads{FS: disk.OS()}
	memory := NewMemory(indexBytes, 0)
	s, err := Open(x.t.Context(), x.options(files, memory))
	x.must(err)
	b := bench{t: x.t}
	b.run(s)
	for x.rows <= len(s.rows.filter.words)*rowsPerFilterWord && !s.rows.filter.complete.Load() {
		<-time.After(time.Millisecond) // for the reads of loadRowFilter
	}
	idle := int64(kv.Unwrap(s.db).Metrics().MemTable.Size)
	busy := max(idle, indexBytes/6) // two full memtables
	release := memory.cache.(*pebble.Cache).Reserve(int(busy - idle))

	random := rand.New(rand.NewPCG(2, uint64(indexBytes)))
	anyName := func() string { return string(appendLargeName(nil, random.IntN(x.rows))) }
	get := func() {
		_, _, err := s.lookup(testBucket, anyName(), nil)
		x.must(err)
	}
	files.during(10*requests, get)
	gets = files.during(requests, get)
	puts = files.during(min(requests/5, 1000), func() { b.put(anyName()+".new", nil) })
	release()
	b.end()
	x.must(memory.Close())
	return gets, puts
}

// compareGets fails if a GET that misses the caches reads more than twice as much from the larger index.
func compareGets(t testing.TB, smaller, larger readCost) {
	t.Helper()
	if smaller.missed == 0 || larger.ofAMiss() > 2*smaller.ofAMiss() {
		t.Errorf("a GET that misses the caches reads %.0f bytes, want at most twice the %.0f of the smaller index", larger.ofAMiss(), smaller.ofAMiss())
	}
}

func TestLookupsReadNoFiltersThatExceedTheCache(t *testing.T) {
	const scarce, ample = 4 << 20, 8 << 20
	smaller, _ := newLargeIndex(t, 20_000).measure(scarce, 200)
	x := newLargeIndex(t, 500_000)
	gets, puts := x.measure(scarce, 200)
	compareGets(t, smaller, gets)
	if puts.mean() > 2*smaller.ofAMiss() {
		t.Errorf("a PUT of a new key reads %.0f bytes, want at most twice the %.0f of a GET", puts.mean(), smaller.ofAMiss())
	}
	if _, puts = x.measure(ample, 200); puts.missed > puts.requests/5 {
		t.Errorf("%d of %d PUTs of new keys read the index, although its filters fit", puts.missed, puts.requests)
	}
}

// BenchmarkIndexAtSize gives one of twelve disks its share of some memory budgets. The limit applies to 4 GiB.
func BenchmarkIndexAtSize(b *testing.B) {
	const requests = 10_000
	var judged []readCost
	for _, rows := range []int{400_000, *largeIndexRows} {
		x := newLargeIndex(b, rows)
		for _, budgetGiB := range []int64{1, 2, 4, 17} {
			gets, puts := x.measure(budgetGiB<<30/4/12, requests)
			_, err := fmt.Fprintf(os.Stdout, "%d rows, %d GiB: index bytes read by a GET: %.0f; by one that misses the caches: %.0f; by a PUT of a new key: %.0f\n",
				rows, budgetGiB, gets.mean(), gets.ofAMiss(), puts.mean())
			x.must(err)
			if budgetGiB == 4 {
				judged = append(judged, gets)
			}
		}
		x.remove()
	}
	compareGets(b, judged[0], judged[1])
}
