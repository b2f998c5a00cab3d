package member

import (
	"archive/zip"
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/ais/ais"
)

// oneTable is a Store for one shard.
type oneTable struct {
	table []byte
	saves int
}

func (s *oneTable) Load(context.Context, *ais.Object) []byte { return s.table }

func (s *oneTable) Save(_ context.Context, _ *ais.Object, table []byte) {
	s.table = table
	s.saves++
}

// restarted returns a reader that has nothing but the store.
func restarted(store Store) Reader {
	r := newReader()
	r.Tables.Store = store
	return r
}

func samples(count, size int) (files []sample) {
	all := noise(count * size)
	for i := range count {
		files = append(files, sample{fmt.Sprintf("images/%06d.jpg", i), all[i*size:][:size-i%97]})
	}
	return files
}

func TestStoredTableSavesTheScan(t *testing.T) {
	t.Parallel()
	files := samples(6000, 700)
	plain := tarOf(files...)
	for name, c := range map[string]struct {
		data   []byte
		sample sample
	}{
		"tar":    {plain, files[5000]},
		"zip":    {zipOf(zip.Store, files...), files[5000]},
		"tar.gz": {gzipOf(plain), files[3]}, // it is still decompressed up to the member
	} {
		store, o := &oneTable{}, newObject(c.data)
		scanned := must(restarted(store).Tables.of(t.Context(), o))
		o.read.Store(0)
		r := restarted(store)
		got := must(read(t.Context(), r, o, c.sample.name, 0, -1))
		cost := o.read.Load() + int64(len(store.table))
		if !slices.Equal(got, c.sample.data) || cost*20 > o.entry.Size || store.saves != 1 {
			t.Errorf("%s: a sample read %d bytes of %d, and the table was saved %d times", name, cost, o.entry.Size, store.saves)
		}
		loaded := must(r.Tables.of(t.Context(), o))
		if !reflect.DeepEqual(loaded.entries, scanned.entries) || !slices.Equal(loaded.names, scanned.names) || !slices.Equal(loaded.sorted, scanned.sorted) {
			t.Errorf("%s: the loaded table differs from the scanned one", name)
		}
	}
}

func TestUnusableTableCostsAScan(t *testing.T) {
	t.Parallel()
	files := samples(300, 4000)
	store, o := &oneTable{}, newObject(tarOf(files...))
	must(restarted(store).Tables.of(t.Context(), o))
	good := store.table
	for name, table := range map[string][]byte{"absent": nil, "truncated": good[:len(good)/2], "of a later release": changed(good, 0, tableLayout+1),
		"of an unknown format": changed(good, 1, 9)} {
		store.table = table
		wantMembers(t, restarted(store), o, files[298:])
		if !slices.Equal(store.table, good) {
			t.Errorf("a table that is %s was not replaced", name)
		}
	}
}

func TestCheapScansAndRefusalsAreNotStored(t *testing.T) {
	t.Parallel()
	for name, data := range map[string][]byte{"small": tarOf(samples(100, 4000)...), "few members": zipOf(zip.Store, samples(2, 1<<20)...),
		"truncated": tarOf(samples(500, 4000)...)[:2_000_000]} {
		store := &oneTable{}
		_, _ = restarted(store).Tables.of(t.Context(), newObject(data))
		if store.saves > 0 {
			t.Errorf("%s: the table was stored", name)
		}
	}
}

// The members are as small as a tar allows.
func TestTableOfAMillionMembersIsSmall(t *testing.T) {
	t.Parallel()
	table := &Table{}
	var name []byte
	for i := range int64(entriesMax) {
		name = fmt.Appendf(name[:0], "train/%08d.cls", i)
		must(0, table.add(name, entry{offset: (2*i + 1) * tarBlock, size: 1 + i*i%509}))
	}
	encoded := table.encode()
	s := NewTables(0).newScan(t.Context(), newObject(nil))
	defer s.release()
	must(0, s.decode(encoded))
	if len(encoded) > entriesMax*2*tarBlock/100 || !slices.Equal(s.table.entries, table.entries) {
		t.Errorf("the table has %d bytes, or decodes differently", len(encoded))
	}
}

func FuzzStoredTable(f *testing.F) {
	for _, data := range archivesOf(sample{"ab", []byte("abc")}, sample{"ac", nil}, sample{"ab", nil}) {
		f.Add(must(newReader().Tables.of(f.Context(), newObject(data))).encode())
	}
	f.Fuzz(func(t *testing.T, encoded []byte) {
		s := NewTables(0).newScan(t.Context(), newObject(nil))
		defer s.release()
		if s.decode(encoded) == nil {
			s.table.index()
			_ = slices.Collect(s.table.All())
		}
	})
}
