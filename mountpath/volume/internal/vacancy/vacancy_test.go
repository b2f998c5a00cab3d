package vacancy

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/ais/ais/internal/kv"
)

type index struct {
	*Table
	t      *testing.T
	db     kv.DB
	during func() // called before and after the write of each commit
}

func newIndex(t *testing.T) *index {
	db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem(), DisableWAL: true, MemTableSize: 32 << 20})
	x := &index{Table: NewTable(1), t: t, db: kv.Wrap(db), during: func() {}}
	x.must(err)
	t.Cleanup(func() { x.must(db.Close()) })
	return x
}

func (x *index) must(err error) {
	if err != nil {
		x.t.Helper()
		x.t.Fatal(err)
	}
}

func key(i int) []byte { return fmt.Appendf(nil, "k%07d", i) }

func (x *index) change(from, to int, live bool) {
	var c Changes
	b := x.db.NewBatch()
	for i := from; i < to; i++ {
		if live {
			c.Set(key(i))
			x.must(b.Set(key(i), nil, nil))
		} else {
			c.Delete(key(i))
			x.must(b.Delete(key(i), nil))
		}
	}
	x.must(x.Commit(&c, func() error {
		x.during()
		defer x.during()
		return b.Commit(pebble.NoSync)
	}))
}

// first checks the first key, and returns the steps to it.
func (x *index) first(want int) int64 {
	x.t.Helper()
	before := x.Steps()
	c, err := x.Open(x.db, []byte("k"), []byte("l"))
	x.must(err)
	if !c.First() || !slices.Equal(c.Key(), key(want)) {
		x.t.Errorf("got %q, want %q", c.Key(), key(want))
	}
	x.must(c.Close())
	return x.Steps() - before
}

// Cursors are opened, read and closed at any point of other commits.
func TestCursorEqualsIterator(t *testing.T) {
	const keys = 200
	for seed := range uint64(40) {
		x, random := newIndex(t), rand.New(rand.NewPCG(seed, 1))
		var open []func()
		x.during = func() {
			from := random.IntN(keys)
			lower, upper := key(from), key(from+random.IntN(keys))
			c, err := x.Open(x.db, lower, upper)
			x.must(err)
			it, err := x.db.NewIter(lower, upper)
			x.must(err)
			open = append(open, func() {
				at := slices.MinFunc([][]byte{key(from + random.IntN(keys)), upper}, slices.Compare)
				last := it.SeekLTWithLimit(at, nil) == pebble.IterValid
				if got := c.SeekLT(at); got != last || got && !slices.Equal(c.Key(), it.Key()) {
					t.Fatalf("seed %d, below %q: got %q, %v, want %q, %v", seed, at, c.Key(), got, it.Key(), last)
				}
				for got, want := c.First(), it.First(); got || want; {
					if got != want || !slices.Equal(c.Key(), it.Key()) {
						t.Fatalf("seed %d: got %q, %v, want %q, %v", seed, c.Key(), got, it.Key(), want)
					}
					if random.IntN(4) == 0 {
						from += random.IntN(30)
						got, want = c.SeekGE(key(from)), it.SeekGE(key(from))
					} else {
						got, want = c.Next(), it.Next()
					}
				}
				x.must(c.Close())
				x.must(it.Close())
			})
			for len(open) > random.IntN(5) {
				i := random.IntN(len(open))
				open[i]()
				open = slices.Delete(open, i, i+1)
			}
		}
		for range 200 {
			switch from, choice := random.IntN(keys), random.IntN(50); {
			case choice == 0:
				x.must(x.db.Flush())
			case choice < 4:
				x.must(x.scanDeletes(x.db))
			case choice < 20:
				x.change(from, from+random.IntN(40), false)
			default:
				x.change(from, from+1+random.IntN(3), true)
			}
		}
		for _, finish := range open {
			finish()
		}
	}
}

func TestQueueTakesConstantSteps(t *testing.T) {
	for _, depth := range []int{1, 100} {
		x := newIndex(t)
		x.change(0, depth, true)
		for i := range 3000 {
			if steps := x.first(i); steps > 3*seekSteps {
				t.Fatalf("depth %d: got %d steps after %d deletes", depth, steps, i)
			}
			x.change(i, i+1, false)
			x.change(i+depth, i+depth+1, true)
		}
	}
}

func TestFirstScanAfterDeletesIsCheap(t *testing.T) {
	const deleted = 100 * scanAfter
	x := newIndex(t)
	x.change(0, deleted+1, true)
	for i := 0; i < deleted; i += scanAfter {
		x.change(i, i+scanAfter, false)
		<-x.due
		x.must(x.scanDeletes(x.db))
	}
	if first, second := x.first(deleted), x.first(deleted); first > deleted/100 || second > 2 {
		t.Errorf("got %d steps and then %d after %d deletes", first, second, deleted)
	}
}

func TestGapsAreBounded(t *testing.T) {
	const each, keys = 20, 20 * (gapsMax + 100)
	x := newIndex(t)
	for i := 0; i < keys; i += each {
		x.change(i, i+each, false)
		x.must(x.scanDeletes(x.db))
	}
	if len(x.gaps) != gapsMax {
		t.Errorf("got %d gaps, want %d", len(x.gaps), gapsMax)
	}
	x.change(keys, keys+1, true)
	x.first(keys)
	if x.change(0, keys, true); len(x.gaps) > 2 {
		t.Errorf("got %d gaps after all keys were written again, want at most 2", len(x.gaps))
	}
}
