package volume

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// digits can be compressed to a half.
func digits(seed uint64, n int) []byte { return hex.AppendEncode(nil, noise(seed, n/2+1))[:n] }

func compressAll(o *Options) { o.Compressed = func(ais.BucketID) bool { return true } }

// compressible has objects of each shape: with one block and several, and with raw blocks and extents among others.
func compressible() map[string][]byte {
	return map[string][]byte{
		"small":   digits(1, 4096),
		"inline":  slices.Concat(noise(2, ais.BlockSize), digits(3, ais.BlockSize)),
		"zeros":   make([]byte, ais.ExtentMax+1),
		"extents": digits(4, 2*ais.ExtentMax+70_000),
		"mixed":   slices.Concat(digits(5, 1<<20), noise(6, 3<<20+999), digits(7, 1<<20)),
	}
}

func (b *bench) readRange(name string, offset, size int) ([]byte, error) {
	b.t.Helper()
	rd, err := b.s.Open(testBucket, name, nil)
	if err != nil {
		return nil, err
	}
	defer func() { b.must(rd.Close()) }()
	var out bytes.Buffer
	err = rd.WriteRange(b.t.Context(), &out, int64(offset), int64(size))
	return out.Bytes(), err
}

// rangesOf returns offsets and sizes: the whole, its ends, the edges of blocks and extents, and random ones.
func rangesOf(size int) [][2]int {
	ranges := [][2]int{{0, size}, {0, 1}, {size - 1, 1}}
	for _, edge := range []int{ais.BlockSize, ais.ExtentMax} {
		if edge < size {
			ranges = append(ranges, [2]int{edge - 1, 2}, [2]int{0, edge}, [2]int{edge, size - edge})
		}
	}
	rng := rand.New(rand.NewPCG(1, uint64(size)))
	for range 6 {
		offset := rng.IntN(size)
		ranges = append(ranges, [2]int{offset, 1 + rng.IntN(size-offset)})
	}
	return ranges
}

func (b *bench) wantRanges(objects map[string][]byte) {
	b.t.Helper()
	for name, data := range objects {
		for _, r := range rangesOf(len(data)) {
			if got, err := b.readRange(name, r[0], r[1]); err != nil || !bytes.Equal(got, data[r[0]:][:r[1]]) {
				b.t.Fatalf("%s %v: got %d other bytes, %v", name, r, len(got), err)
			}
		}
	}
}

// wantSaved compares the usage with the payloads that the index points at.
func (b *bench) wantSaved(names ...string) {
	b.t.Helper()
	var logical, stored int64
	for _, name := range names {
		rd, err := b.s.Open(testBucket, name, nil)
		b.must(err)
		logical += rd.object.Size
		if rd.row.Kind == rowInline {
			rec, err := b.s.recordAt(rd.row.Place)
			b.must(err)
			stored += int64(rec.Stored)
		}
		for _, part := range rd.parts {
			for sequence := range part.Extents {
				x, _, err := b.s.extentAt(b.s.db, part.Write, sequence)
				b.must(err)
				stored += int64(x.Stored)
			}
		}
		b.must(rd.Close())
	}
	var all ais.SlotSet
	for _, name := range names {
		all.Add(b.s.opt.Slot(testBucket, name))
	}
	u, err := b.s.Usage(testBucket, &all)
	if err != nil || u.Bytes != logical || u.SavedBytes != logical-stored || u.SavedBytes < logical/8 {
		b.t.Errorf("usage %+v, %v; the payloads have %d of %d bytes", u, err, stored, logical)
	}
}

func TestCompressedObjectsSurviveVacuumAndRebuild(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.startWith(compressAll)
	objects := compressible()
	var names []string
	for name, data := range objects {
		b.put(name, data)
		names = append(names, name)
	}
	check := func() {
		t.Helper()
		b.wantRanges(objects)
		b.wantSaved(names...)
		b.exact()
	}
	check()
	b.end()
	b.start() // the bucket is no longer compressed
	for _, name := range names {
		rd, err := b.s.Open(testBucket, name, nil)
		b.must(err)
		volumes := []ais.VolumeID{rd.row.Place.Volume}
		for _, x := range rd.extents {
			volumes = append(volumes, x.Place.Volume)
		}
		b.must(rd.Close())
		for _, v := range slices.Compact(volumes) {
			if f := b.s.file(v); f != nil && f.class != format.ClassCold {
				b.must(b.s.Vacuum(t.Context(), v, func(int64) {}))
			}
		}
	}
	check()
	b.end()
	b.startWith(func(o *Options) { o.Rebuild = true })
	defer b.end()
	check()
}

func TestReplicaGetsTheStoredBytes(t *testing.T) {
	src := &source{bench: newBench(t, disk.NewMem(disk.Options{}))}
	src.startWith(compressAll)
	defer src.end()
	objects := map[string][]byte{"inline": digits(1, ais.InlineMax), "large": digits(2, ais.ExtentMax+5000), "parts": digits(3, 400_000)}
	src.put("inline", objects["inline"], false)
	src.put("large", objects["large"], false)
	u := src.upload("parts")
	src.part(u, 1, objects["parts"][:300_000])
	src.part(u, 2, digits(4, 9000))
	src.part(u, 3, objects["parts"][300_000:])
	src.complete(u, false, 1, 3)
	for name := range objects {
		src.do(name, func(tx *Tx) (*Pending, error) {
			return tx.PrepareAmend(nil, func(o *ais.Object) (ais.Attributes, error) {
				o.Attributes.ContentLanguage = "en"
				return o.Attributes, nil
			})
		})
	}
	replica := newCopy(t)
	for _, records := range src.writes {
		replica.bring(src, false, records...)
	}
	replica.same(src)
	replica.wantRanges(objects)
	replica.wantSaved("inline", "large", "parts")
	for i, name := range []string{"inline", "large"} {
		size := int64(len(objects[name]))
		if got := CopiedBytes(src.s, src.writes[i][0], size); got < size/2 || got > size*6/10 {
			t.Errorf("%s: progress counts %d of %d bytes, want about half", name, got, size)
		}
	}
	for record, want := range map[*[]byte][]byte{&src.writes[0][0]: objects["inline"], &src.extents[0].record: objects["large"][:ais.ExtentMax]} {
		got, _, err := RecordPayload(*record)
		if err != nil || !bytes.Equal(got, want) || len(*record) > len(want)*6/10 {
			t.Errorf("a record of %d bytes gives %d, %v; want the %d of the client", len(*record), len(got), err, len(want))
		}
	}
}

func TestCompressedObjectsInCodedSets(t *testing.T) {
	objects := compressible()
	b, shards := packedBenchWith(t, compressAll, objects, takeHeld)
	if b.locate("extents", 0, len(objects["extents"])) == nil {
		t.Fatal("the extents were not coded")
	}
	for _, shards.rotten = range []bool{false, true} {
		b.wantRanges(objects)
		data := objects["mixed"]
		for _, r := range rangesOf(len(data)) {
			body, size, err := OpenLocated(shards, b.locate("mixed", r[0], r[1]))
			b.must(err)
			got, err := io.ReadAll(body)
			b.must(body.Close())
			if err != nil || size != int64(r[1]) || !bytes.Equal(got, data[r[0]:][:r[1]]) {
				t.Errorf("%v, rotten %v: size %d, read %d other bytes, %v", r, shards.rotten, size, len(got), err)
			}
		}
	}
}

func TestShortRangeDecodesAtMostTwoBlocks(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.startWith(compressAll)
	defer b.end()
	b.put("a", digits(1, ais.ExtentMax))
	rd, err := b.s.Open(testBucket, "a", nil)
	b.must(err)
	defer func() { b.must(rd.Close()) }()
	for offset, want := range map[int64]int{0: 1, ais.BlockSize - 4096: 1, 9*ais.BlockSize - 1: 2, ais.ExtentMax - 4096: 1} {
		r := newPieceReader(pieceSource{local: rd.files[0], codec: b.s.codec}, rd.extents[0].piece(offset, 4096), nil)
		decoded, err := r.nextDecoded()
		if err != nil || len(decoded) != want*ais.BlockSize || r.loaded.To-r.loaded.From > 2*ais.BlockSize {
			t.Errorf("at %d: decoded %d bytes from %v, %v; want %d blocks", offset, len(decoded), r.loaded, err, want)
		}
		r.close()
	}
}

// Damaged frames often decode without an error, to other bytes.
func TestDamageIsFoundBeforeDecoding(t *testing.T) {
	for _, size := range []int{4096, 1 << 20} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			mem := disk.NewMem(disk.Options{})
			b := newBench(t, mem)
			b.config.VerifyGet = false
			b.startWith(compressAll)
			defer b.end()
			b.put("a", digits(1, size))
			rd, err := b.s.Open(testBucket, "a", nil)
			b.must(err)
			at := rd.row.Place
			if len(rd.extents) > 0 {
				at = rd.extents[0].Place
			}
			b.must(rd.Close())
			b.must(mem.Corrupt(volumePath(at.Volume), at.Off+int64(at.HeadLen)+1000, 1))
			if got, err := b.readRange("a", 0, size); !ais.IsKind(err, ais.Corrupt) || len(got) > 0 {
				t.Errorf("got %d bytes, %v; want none, and Corrupt", len(got), err)
			}
		})
	}
}

func TestOnlyIncompressibleSetsAreCodedOnArrival(t *testing.T) {
	const x = ais.ExtentMax
	for name, c := range map[string]struct {
		data  []byte
		begun bool  // as by a node that is no replica
		coded int64 // extents
	}{
		"random":            {noise(1, 4*x), false, 4},
		"text":              {digits(1, 4*x), false, 0},
		"text, set begun":   {digits(1, 4*x), true, 0},
		"text inside a set": {slices.Concat(noise(1, x), digits(2, x), noise(3, 2*x)), false, 4},
		"text between sets": {slices.Concat(noise(1, 2*x), digits(2, x), noise(3, x)), false, 2},
	} {
		t.Run(name, func(t *testing.T) {
			a := &arrivals{compresses: true, begun: c.begun}
			g := a.stage(t, c.data)
			a.must(g.Index(context.Background()))
			a.must(a.commit(g))
			if got := a.s.Stats().Packed; got != c.coded || (g.Saved() > 0) != (c.coded < 4) {
				t.Errorf("%d extents are coded and %d bytes saved, want %d extents", got, g.Saved(), c.coded)
			}
			if slices.ContainsFunc(a.sets, func(s *shelfStripe) bool { return !s.closed }) {
				t.Error("a set is still pinned")
			}
			a.want("a", c.data)
		})
	}
}
