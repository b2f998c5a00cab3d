package kv

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func keyOf(i int) []byte { return fmt.Appendf(nil, "key%05d", i) }

func describe(value []byte, closer io.Closer, err error) string {
	if errors.Is(err, pebble.ErrNotFound) {
		return "absent"
	}
	if err != nil {
		return err.Error()
	}
	text := fmt.Sprintf("%q", value)
	return fmt.Sprint(text, closer.Close())
}

func TestProbeAgreesWithGet(t *testing.T) {
	const keys = 200
	options := &pebble.Options{FS: vfs.NewMem()}
	options.Levels[0].FilterPolicy = bloom.FilterPolicy(10)
	opened, err := pebble.Open("", options)
	must(t, err)
	db := Wrap(opened)
	defer func() { must(t, db.Close()) }()
	change := func(w Writer, step int) {
		for i := 0; i < keys; i += step {
			must(t, w.Set(keyOf(i), fmt.Append(nil, step), nil))
			must(t, w.Delete(keyOf(i+step/2), nil))
		}
		must(t, w.DeleteRange(keyOf(10*step), keyOf(11*step), nil))
	}
	change(db, 2)
	must(t, db.Compact(t.Context(), keyOf(0), keyOf(keys), false))
	snapshot := db.NewSnapshot()
	change(db, 5)
	must(t, db.Flush())
	change(db, 7)
	batch := db.NewIndexedBatch()
	change(batch, 11)

	for name, r := range map[string]Reader{"database": db, "snapshot": snapshot, "batch": batch} {
		for i := range keys {
			for _, key := range [][]byte{keyOf(i), keyOf(i)[:7], append(keyOf(i), 0)} {
				got := describe(r.Probe(key))
				want := describe(r.Get(key))
				if got != want {
					t.Errorf("%s, key %q: got %s, want %s", name, key, got, want)
				}
			}
		}
	}
	must(t, errors.Join(snapshot.Close(), batch.Close()))
}
