package shard

import (
	"maps"
	"math/rand/v2"
	"path"
	"reflect"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestIndexIsASortedMapOfFewBytes(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	var x index
	model := map[ais.VolumeID]row{}
	for _, removals := range []float64{0.1, 0.8} {
		for range 30_000 {
			r := row{id: nth(rng.IntN(20_000)), units: rng.Uint32N(3)}
			if rng.Float64() < removals {
				x.remove(r.id)
				delete(model, r.id)
			} else {
				x.put(r)
				model[r.id] = r
			}
		}
		var want index
		var rows []row
		for _, v := range slices.Sorted(maps.Keys(model)) {
			rows = append(rows, model[v])
			want.account(model[v], 1)
		}
		if x.count != want.count || x.bytes != want.bytes || x.unmeasured != want.unmeasured {
			t.Errorf("got %d rows, %d bytes and %d without a size, want %+v", x.count, x.bytes, x.unmeasured, want)
		}
		for _, at := range []int{0, 1, len(rows) / 2, len(rows) - 1} {
			if !slices.Equal(slices.Collect(x.from(rows[at].id-1)), rows[at:]) {
				t.Errorf("the rows from position %d on differ from the model", at)
			}
		}
		allocated := 0
		for _, chunk := range x.chunks {
			allocated += cap(chunk) * int(reflect.TypeFor[row]().Size())
		}
		if allocated > 36*x.count {
			t.Errorf("%d rows take %d bytes", x.count, allocated)
		}
	}
}

func TestSizeOfAFileGivesItsBody(t *testing.T) {
	for _, body := range []int64{Align, BlockSize - Align, BlockSize, BlockSize + Align, 1<<30 + Align, SizeMax} {
		var r row
		r.setSize((&Header{Size: body}).FileSize())
		if r.body() != body {
			t.Errorf("got a body of %d bytes, want %d", r.body(), body)
		}
	}
}

func TestOnlyOpenShardsHaveAnObject(t *testing.T) {
	const shards, open = 40, 3
	m, _ := folderOf(t, shards)
	f := openOn(t, m)
	f.opt.OpenFiles = func() int { return open }
	f.Measure()
	for s := range f.From(0) {
		if err := f.Verify(t.Context(), s.Volume, nil); err != nil {
			t.Fatal(err)
		}
	}
	if len(f.files) > open || f.Len() != shards {
		t.Errorf("%d of %d shards have an object, want at most %d", len(f.files), f.Len(), open)
	}
}

func TestObserverSeesEachChange(t *testing.T) {
	m := disk.NewMem(disk.Options{})
	f := openOn(t, m)
	var seen [][2]uint32
	f.Observe(func(set ais.SetID, change func()) {
		change()
		intact, damaged := f.Of(set)
		seen = append(seen, [2]uint32{intact, damaged})
	})
	write(t, f, nth(1), make([]byte, Align))
	if err := m.Remove(path.Join(f.Dir(), nth(1).String()+fileSuffix)); err != nil {
		t.Fatal(err)
	}
	if err := f.Verify(t.Context(), nth(1), nil); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("got %v, want NotFound", err)
	}
	write(t, f, nth(1), make([]byte, Align))
	if err := f.Remove(nth(1)); err != nil {
		t.Fatal(err)
	}
	if want := [][2]uint32{{1, 0}, {0, 1}, {1, 0}, {0, 0}}; !slices.Equal(seen, want) {
		t.Errorf("got the states %v, want %v", seen, want)
	}
}
