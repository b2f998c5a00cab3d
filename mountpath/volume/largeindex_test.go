package volume

import (
	"encoding/binary"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// largeIndex is a store with the rows of many current versions, and without their records. It lacks their rows in the
// slot log and the change feed, which no lookup reads.
type largeIndex struct {
	t     testing.TB
	dir   string
	rows  int
	epoch ais.Epoch
}

const (
	// Each level has an eighth of the rows of the next, with which Pebble finds nothing to compact.
	levelRatio = 8
	levelsUsed = 5
)

// newLargeIndex writes the tables of each level in order, from the last level up. Pebble ingests a table above those
// that it overlaps.
func newLargeIndex(t testing.TB, rows int) *largeIndex {
	x := &largeIndex{t: t, dir: t.TempDir(), rows: rows}
	s, err := Open(t.Context(), x.options(disk.OS(), nil))
	x.must(err)
	dir := s.indexDir()
	x.must(s.Close())

	o := indexOptions()
	o.EnsureDefaults()
	db, err := pebble.Open(dir, o)
	x.must(err)
	for height := range levelsUsed {
		tables := x.writeLevel(o, db.TableFormat(), height)
		if len(tables) > 0 {
			x.must(db.Ingest(t.Context(), tables))
		}
	}
	count := Digest{Count: uint64(rows)}
	x.must(db.Set(digestKey(nil, 0, 1), count.append(nil), pebble.NoSync))
	x.must(db.Flush())
	x.must(db.Close())
	return x
}

func (x *largeIndex) must(err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

func (x *largeIndex) options(files disk.FS, memory *Memory) Options {
	x.epoch++
	b := bench{fs: files, epoch: x.epoch, config: DefaultConfig()}
	o := b.options()
	o.Logger = slog.New(slog.DiscardHandler)
	o.Dir = x.dir
	o.Memory = memory
	return o
}

// heightOf returns how far above the last level a row lies.
func heightOf(number int) (height int) {
	for ; height < levelsUsed-1 && number%levelRatio == 1; number /= levelRatio {
		height++
	}
	return height
}

// writeLevel returns the paths of tables that have the size which compactions give them.
func (x *largeIndex) writeLevel(o *pebble.Options, format sstable.TableFormat, height int) (tables []string) {
	level := len(o.Levels) - 1 - height
	tableBytes := uint64(o.TargetFileSizes[levelsUsed-1-height])
	random := rand.New(rand.NewPCG(1, uint64(height)))
	var w *sstable.Writer
	var key, value []byte
	for number := range x.rows {
		if heightOf(number) != height {
			continue
		}
		if w == nil {
			path := filepath.Join(x.dir, fmt.Sprint("table-", height, "-", len(tables)))
			f, err := vfs.Default.Create(path, vfs.WriteCategoryUnspecified)
			x.must(err)
			w = sstable.NewWriter(objstorageprovider.NewFileWritable(f), o.MakeWriterOptions(level, format))
			tables = append(tables, path)
		}
		key = appendLargeName(currentKey(key[:0], testBucket, ""), number)
		r := randomRow(random)
		value = r.append(value[:0])
		err := w.Set(key, value)
		if err == nil && w.Raw().EstimatedSize() >= tableBytes {
			err = w.Close()
			w = nil
		}
		if err != nil {
			x.t.Fatal(err)
		}
	}
	if w != nil {
		x.must(w.Close())
	}
	return tables
}

// appendLargeName appends a key of 36 bytes that ends in a hash. The keys sort by their numbers.
func appendLargeName(b []byte, number int) []byte {
	b = append(b, "images/"...)
	b = strconv.AppendInt(b, 1e9+int64(number), 10)
	b = append(b, '-')
	b = strconv.AppendUint(b, (uint64(number)*0x9e3779b97f4a7c15)>>8|1<<55, 16)
	return append(b, ".jpg"...)
}

// randomRow is that of an object of about 100 KiB, which was written at any time within some years.
func randomRow(random *rand.Rand) row {
	stamp := ais.MakeStamp(1, random.Uint64N(1000), 1, random.Uint64N(1<<32))
	size := 50<<10 + random.Int64N(100<<10)
	r := row{Kind: rowInline, Null: true, Copies: 1, Modified: stamp, Created: stamp, Size: size,
		Place:        place{Volume: ais.VolumeID(random.Uint64()), Off: random.Int64N(1 << 30), Size: size, HeadLen: 200},
		LSN:          ais.LSN(random.Uint64N(1 << 40)),
		PayloadHash:  random.Uint64(),
		ModifiedUnix: 1.7e12 + random.Int64N(1e11)}
	binary.LittleEndian.PutUint64(r.ETag.Sum[:], random.Uint64())
	binary.LittleEndian.PutUint64(r.ETag.Sum[8:], random.Uint64())
	return r
}

// remove frees the space before the end of the test.
func (x *largeIndex) remove() { x.must(os.RemoveAll(x.dir)) }
