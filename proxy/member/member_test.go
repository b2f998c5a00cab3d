package member

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"weak"

	"github.com/ais/ais"
)

// object is a shard in memory.
type object struct {
	ais.ObjectReader
	entry  ais.Object
	data   []byte
	read   atomic.Int64
	fail   error
	sound  int64 // bytes before the failure
	closed atomic.Int64
}

func newObject(data []byte) *object {
	return &object{entry: ais.Object{Name: "shard", Size: int64(len(data))}, data: data}
}

func (o *object) Object() *ais.Object { return &o.entry }
func (o *object) Close() error        { o.closed.Add(1); return nil }

func (o *object) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	if o.fail != nil && offset+size > o.sound {
		return o.fail
	}
	o.read.Add(size)
	_, err := w.Write(o.data[offset : offset+size])
	return err
}

func newReader() Reader { return Reader{Tables: NewTables(64 << 20)} }

// read returns a range of a member, or all from offset on if size is negative.
func read(ctx context.Context, r Reader, o *object, name string, offset, size int64) ([]byte, error) {
	f, err := r.Extract(ctx, o, name)
	if err != nil {
		return nil, err
	}
	if size < 0 {
		size = f.Object().Size - offset
	}
	var out bytes.Buffer
	err = errors.Join(f.WriteRange(ctx, &out, offset, size), f.Close())
	return out.Bytes(), err
}

type sample struct {
	name string
	data []byte
}

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(size)}).Read(b)
	return b
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func tarOf(files ...sample) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, f := range files {
		must(0, w.WriteHeader(&tar.Header{Name: f.name, Size: int64(len(f.data))}))
		must(w.Write(f.data))
	}
	must(0, w.Close())
	return b.Bytes()
}

func gzipOf(data []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	must(w.Write(data))
	must(0, w.Close())
	return b.Bytes()
}

func zipOf(method uint16, files ...sample) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, f := range files {
		must(must(w.CreateHeader(&zip.FileHeader{Name: f.name, Method: method})).Write(f.data))
	}
	must(0, w.Close())
	return b.Bytes()
}

func archivesOf(files ...sample) map[string][]byte {
	plain := tarOf(files...)
	return map[string][]byte{"tar": plain, "tar.gz": gzipOf(plain), "stored zip": zipOf(zip.Store, files...), "deflated zip": zipOf(zip.Deflate, files...),
		"two gzip streams and padding": slices.Concat(gzipOf(plain[:700]), gzipOf(plain[700:]), make([]byte, 3))}
}

// wantMembers checks the content of each file, and a range of it.
func wantMembers(t *testing.T, r Reader, o *object, files []sample) {
	t.Helper()
	for _, f := range files {
		for _, span := range [][2]int{{0, len(f.data)}, {len(f.data) / 3, len(f.data) / 2}, {len(f.data) / 2, len(f.data)}} {
			got, err := read(t.Context(), r, o, f.name, int64(span[0]), int64(span[1]-span[0]))
			if err != nil || !bytes.Equal(got, f.data[span[0]:span[1]]) {
				t.Errorf("%q, bytes %v: got %d bytes, %v", f.name, span, len(got), err)
			}
		}
	}
}

func TestFormats(t *testing.T) {
	t.Parallel()
	files := []sample{{"PK\x03\x04", noise(1)}, {"empty", nil}, {"../up", noise(512)}, {"large", noise(700_000)}, {"./dotted", noise(9)}, {"./both", noise(2)}, {"both", noise(3)}}
	for name, data := range archivesOf(append(slices.Clone(files), sample{"large", []byte("a duplicate")})...) {
		t.Run(name, func(t *testing.T) {
			r, o := newReader(), newObject(data)
			wantMembers(t, r, o, append(slices.Clone(files), sample{"dotted", noise(9)}))
			listed := slices.Collect(must(r.Tables.of(t.Context(), o)).All())
			if !slices.EqualFunc(listed, files, func(i Info, f sample) bool { return i == Info{f.name, int64(len(f.data))} }) {
				t.Errorf("got the list %v", listed)
			}
			o.closed.Store(0)
			if _, err := read(t.Context(), r, o, "up", 0, -1); !ais.IsKind(err, ais.NotFound) || ais.NounOf(err) != Noun || o.closed.Load() != 1 {
				t.Errorf("a missing member: got %v, and the shard was closed %d times", err, o.closed.Load())
			}
		})
	}
}

func TestShardIsScannedOncePerVersion(t *testing.T) {
	t.Parallel()
	var files []sample
	for i := range 40 {
		files = append(files, sample{fmt.Sprint(i), noise(50_000 + i)})
	}
	r, o := newReader(), newObject(tarOf(files...))
	var readers sync.WaitGroup
	for range 8 {
		readers.Go(func() { must(read(t.Context(), r, o, "7", 0, 1)) })
	}
	if readers.Wait(); o.read.Load() > o.entry.Size+8 {
		t.Errorf("8 first readers read %d bytes of %d", o.read.Load(), o.entry.Size)
	}
	o.read.Store(0)
	if got := must(read(t.Context(), r, o, "30", 0, -1)); o.read.Load() != int64(len(got)) {
		t.Errorf("a later read of %d bytes read %d", len(got), o.read.Load())
	}

	slices.Reverse(files)
	replaced := newObject(tarOf(files...))
	replaced.entry.Created[0] = 1
	wantMembers(t, r, replaced, files[:2])

	compressed := newObject(gzipOf(replaced.data))
	for _, f := range files {
		must(read(t.Context(), r, compressed, f.name, 0, -1))
	}
	if got := compressed.read.Load(); got > 6*compressed.entry.Size {
		t.Errorf("the members of a tar.gz in order: read %d bytes of a shard of %d", got, compressed.entry.Size)
	}
}

func TestFailureOfTheStoreIsNotCached(t *testing.T) {
	t.Parallel()
	for name, data := range archivesOf(sample{"a", noise(10)}) {
		r, o := newReader(), newObject(data)
		for range 2 { // without the table, and with it
			o.fail = ais.Errorf(ais.Unavailable, "away")
			if _, err := read(t.Context(), r, o, "a", 0, -1); !ais.IsKind(err, ais.Unavailable) {
				t.Errorf("%s: got %v, want the store's error", name, err)
			}
			o.fail = nil
			must(read(t.Context(), r, o, "a", 0, -1))
		}
	}
}

// A read can succeed although the decompressor has failed to read ahead. That failure must not reach the next reader.
func TestFailureAheadIsNotParked(t *testing.T) {
	t.Parallel()
	a, b := sample{"a", noise(ais.BlockSize - 2*tarBlock)}, sample{"b", noise(200_000)}
	r, o := newReader(), newObject(gzipOf(tarOf(a, b)))
	must(r.Tables.of(t.Context(), o))
	o.fail, o.sound = ais.Errorf(ais.Canceled, "the first client went away"), ais.BlockSize
	must(read(t.Context(), r, o, "a", 0, -1))
	o.fail = nil
	wantMembers(t, r, o, []sample{b})
}

func TestLargeTableExistsOnce(t *testing.T) {
	t.Parallel()
	r, o, other := Reader{Tables: NewTables(100)}, newObject(tarOf(sample{"a", noise(1)})), newObject(tarOf())
	open := must(r.Extract(t.Context(), o, "a"))
	o.read.Store(0)
	table := weak.Make(must(r.Tables.of(t.Context(), o)))
	if o.read.Load() > 0 {
		t.Error("a table that is larger than the cache was built again")
	}
	other.entry.Name = "other"
	must(r.Tables.of(t.Context(), other))
	if runtime.GC(); table.Value() != nil {
		t.Error("an open member holds a table that the cache has dropped")
	}
	must(0, open.Close())
}

func changed(data []byte, at int, to ...byte) []byte {
	data = slices.Clone(data)
	copy(data[at:], to)
	return data
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	a := sample{"a", noise(2000)}
	plain, stored, deflated := tarOf(a, sample{"b", nil}), zipOf(zip.Store, a), zipOf(zip.Deflate, a)
	compressed := gzipOf(plain)
	entry := func(zipped []byte) int { return bytes.LastIndex(zipped, []byte(zipEntryMagic)) }
	var huge bytes.Buffer
	must(0, tar.NewWriter(&huge).WriteHeader(&tar.Header{Name: "a", Size: 1 << 40}))
	for _, c := range []struct {
		name, want string
		data       []byte
	}{
		{"empty", "not a tar", nil},
		{"text", "not a tar", bytes.Repeat([]byte("text"), 500)},
		{"compressed text", "not a tar", gzipOf([]byte("text"))},
		{"tar cut in a file", "truncated", plain[:1000]},
		{"tar cut in a header", "truncated", plain[:2600]},
		{"tar with a false size", "truncated", huge.Bytes()},
		{"tar with a damaged header", "invalid tar header", changed(plain, 2560, 'x')},
		{"gzip cut in its trailer", "truncated", compressed[:len(compressed)-1]},
		{"gzip with a wrong checksum", "checksum", changed(compressed, len(compressed)-8, 1, 2)},
		{"gzip bomb", "expands", slices.Concat(gzipOf(huge.Bytes()), bytes.Repeat(gzipOf(make([]byte, 1<<20)), 2000))},
		{"zip without its end", "no central directory", stored[:len(stored)-5]},
		{"zip with a wrong checksum", "CRC-32", changed(stored, 100, 1, 2)},
		{"zip with damaged deflate", "cannot read member", changed(deflated, zipLocalBytes+1, 0xff)},
		{"zip bomb", "expands", changed(deflated, entry(deflated)+24, 0, 0, 0, 0xf0)},
		{"zip with a size too large", "truncated", changed(deflated, entry(deflated)+24, 0, 0, 1)},
		{"zip with an offset outside", "malformed", changed(stored, entry(stored)+42, 0, 0, 1)},
		{"zip with a password", "password", changed(stored, entry(stored)+8, 1)},
		{"zip with bzip2", "method 12", changed(stored, entry(stored)+10, 12)},
		{"zip with too many entries", "more than 1,000,000", manyZipEntries(entriesMax + 1)},
	} {
		r := newReader()
		got, err := read(t.Context(), r, newObject(c.data), "a", 0, -1)
		if !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), c.want) || len(got) > 0 {
			t.Errorf("%s: got %d bytes and %v, want a refusal with %q", c.name, len(got), err, c.want)
		}
		if len(r.Tables.largeScans)+len(r.Tables.scanning) > 0 {
			t.Errorf("%s: the scan has not ended", c.name)
		}
	}
}

// manyZipEntries returns a zip whose directory repeats one entry, and claims to have no more than that.
func manyZipEntries(count int) []byte {
	one := zipOf(zip.Store, sample{"a", nil})
	start, end := bytes.Index(one, []byte(zipEntryMagic)), len(one)-zipEndBytes
	size := binary.LittleEndian.AppendUint32(nil, uint32(count*(end-start)))
	return slices.Concat(one[:start], bytes.Repeat(one[start:end], count), changed(one[end:], 12, size...))
}

func TestNamesAreBounded(t *testing.T) {
	t.Parallel()
	long := tarOf(sample{strings.Repeat("n", 1_000_000), nil})
	_, err := read(t.Context(), newReader(), newObject(bytes.Repeat(gzipOf(long[:len(long)-2*tarBlock]), 100)), "a", 0, -1)
	if !errors.Is(err, errNames) {
		t.Errorf("got %v, want %v", err, errNames)
	}
}

// FuzzShard reads every member of arbitrary bytes. What archive/zip can read too must have the same content there.
func FuzzShard(f *testing.F) {
	for _, data := range archivesOf(sample{"a", []byte("abc")}, sample{strings.Repeat("é", 80), make([]byte, 600)}) {
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		r, o := newReader(), newObject(data)
		table, err := r.Tables.of(t.Context(), o)
		if err != nil {
			if !ais.IsKind(err, ais.Invalid) {
				t.Fatalf("got %v, want kind Invalid", err)
			}
			return
		}
		for m := range table.All() {
			size := min(m.Size, 1<<20)
			got, err := read(t.Context(), r, o, m.Name, 0, size)
			if err != nil && !ais.IsKind(err, ais.Invalid) || err == nil && int64(len(got)) != size {
				t.Fatalf("%q: got %d of %d bytes, %v", m.Name, len(got), size, err)
			}
			if err == nil && size == m.Size && table.format == formatZip {
				if want, ok := standardZipContent(data, table.find(m.Name), m.Name); ok && !bytes.Equal(got, want) {
					t.Fatalf("%q: got %q, archive/zip reads %q", m.Name, got, want)
				}
			}
		}
	})
}

func standardZipContent(data []byte, e *entry, name string) ([]byte, bool) {
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, false
	}
	for _, f := range z.File {
		if f.Name != name || f.CRC32 != e.crc || f.UncompressedSize64 != uint64(e.size) {
			continue
		}
		if content, err := f.Open(); err == nil {
			all, err := io.ReadAll(content)
			return all, err == nil
		}
	}
	return nil, false
}
