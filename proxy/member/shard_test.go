package member

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
)

// memorySpill is a Spill that takes limit bytes.
type memorySpill struct {
	data   []byte
	limit  int
	closed bool
}

func (s *memorySpill) Write(p []byte) (int, error) {
	if len(s.data)+len(p) > s.limit {
		return 0, errors.New("full")
	}
	s.data = append(s.data, p...)
	return len(p), nil
}

func (s *memorySpill) ReadAt(p []byte, at int64) (int, error) {
	return bytes.NewReader(s.data).ReadAt(p, at)
}

func (s *memorySpill) Close() error {
	s.closed = true
	return nil
}

// rooms returns a reader whose rooms share so much memory.
func rooms(memory int64, spill *memorySpill) Reader {
	r := Reader{Tables: NewTables(memory)}
	r.Tables.NewSpill = func() (Spill, error) { return spill, nil }
	return r
}

func planOf(files []sample) Plan {
	p := Plan{SizeMax: math.MaxInt64}
	for _, f := range files {
		p.Wants = append(p.Wants, Want{Name: f.name})
	}
	return p
}

func shuffled(files []sample) []sample {
	files = slices.Clone(files)
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	return files
}

func readWant(ctx context.Context, s *Shard, i int) ([]byte, error) {
	f, err := s.Open(i)
	if err != nil {
		return nil, err
	}
	w := s.wants[i]
	size := f.Object().Size - w.Offset
	if w.Length > 0 {
		size = min(size, w.Length)
	}
	var out bytes.Buffer
	err = f.WriteRange(ctx, &out, w.Offset, size)
	return out.Bytes(), err
}

// readPlan checks that want i is its range of files[i], and that memory stays bounded. It returns the bytes read after the scan.
func readPlan(t *testing.T, r Reader, o *object, plan Plan, files []sample) int64 {
	t.Helper()
	room := r.NewRoom()
	s := must(r.Hold(t.Context(), o, plan, room))
	o.read.Store(0)
	for i, w := range plan.Wants {
		want := files[i].data[w.Offset:]
		if w.Length > 0 {
			want = want[:min(int(w.Length), len(want))]
		}
		got, err := readWant(t.Context(), s, i)
		if err != nil || !bytes.Equal(got, want) {
			t.Fatalf("want %d, %+v: got %d bytes, %v", i, w, len(got), err)
		}
		if room.kept > r.Tables.bytesMax/2 {
			t.Fatalf("%d bytes are kept in memory", room.kept)
		}
	}
	must(0, s.Close())
	room.Close()
	if left := r.Tables.roomBytes.Load(); left != 0 {
		t.Errorf("%d bytes are still charged", left)
	}
	return o.read.Load()
}

func TestHeldShardIsReadOnce(t *testing.T) {
	t.Parallel()
	files := samples(500, 4000)
	for name, data := range archivesOf(files...) {
		for order, wanted := range map[string][]sample{"in order": files, "shuffled": shuffled(files), "with repeats": shuffled(slices.Concat(files, files[:99]))} {
			o := newObject(data)
			read := readPlan(t, newReader(), o, planOf(wanted), wanted)
			if read > o.entry.Size*115/100 { // two spans share a block
				t.Errorf("%s, %s: read %d bytes of a shard of %d", name, order, read, o.entry.Size)
			}
		}
	}
}

func TestDistantMembersCostOnlyTheirBytes(t *testing.T) {
	t.Parallel()
	files := samples(100, 10_000)
	wanted := []sample{files[90], files[5], files[50]}
	read := readPlan(t, newReader(), newObject(tarOf(files...)), planOf(wanted), wanted)
	if read > 30_000 {
		t.Errorf("read %d bytes", read)
	}
}

func TestShuffledTarGzipInLittleMemory(t *testing.T) {
	t.Parallel()
	files := samples(40, 70_000)
	o := newObject(gzipOf(tarOf(files...)))
	mixed := shuffled(files)

	spill := &memorySpill{limit: math.MaxInt}
	read := readPlan(t, rooms(1<<20, spill), o, planOf(mixed), mixed)
	if read > o.entry.Size || len(spill.data) == 0 || !spill.closed {
		t.Errorf("read %d bytes of %d, with %d in a temporary file (closed: %v)", read, o.entry.Size, len(spill.data), spill.closed)
	}

	spill = &memorySpill{limit: math.MaxInt}
	readPlan(t, rooms(1<<20, spill), o, planOf(files), files)
	if len(spill.data) > 0 {
		t.Errorf("members in order put %d bytes in a temporary file", len(spill.data))
	}

	readPlan(t, rooms(1<<20, &memorySpill{limit: 300_000}), o, planOf(mixed), mixed)
}

func TestDamagedSpillIsNotServed(t *testing.T) {
	t.Parallel()
	files := samples(2, 200_000)
	spill := &memorySpill{limit: math.MaxInt}
	r := rooms(0, spill)
	s := must(r.Hold(t.Context(), newObject(gzipOf(tarOf(files...))), planOf([]sample{files[1], files[0]}), r.NewRoom()))
	must(readWant(t.Context(), s, 0))
	spill.data[100_000]++
	got, err := readWant(t.Context(), s, 1)
	if !ais.IsKind(err, ais.Unavailable) || !bytes.HasPrefix(files[0].data, got) {
		t.Errorf("got %d bytes, %v", len(got), err)
	}
}

// Wants have ranges, repeat, and lie outside the expected sizes.
func TestRangesOfHeldShards(t *testing.T) {
	t.Parallel()
	files := append(samples(8, 90_000), sample{"empty", nil}, sample{"one", noise(1)})
	random := rand.New(rand.NewPCG(3, 4))
	for _, data := range archivesOf(files...) {
		for _, memory := range []int64{0, 1 << 20, 64 << 20} {
			var wanted []sample
			plan := Plan{SizeMin: 2000, SizeMax: 60_000}
			for range 40 {
				f := files[random.IntN(len(files))]
				wanted = append(wanted, f)
				plan.Wants = append(plan.Wants, Want{f.name, random.Int64N(int64(max(len(f.data), 1))), random.Int64N(3) * random.Int64N(40_000)})
			}
			readPlan(t, rooms(memory, &memorySpill{limit: math.MaxInt}), newObject(data), plan, wanted)
		}
	}
}

func TestFailuresStayWithTheirWant(t *testing.T) {
	t.Parallel()
	files := samples(3, 2000)
	damaged := zipOf(zip.Store, files...)
	damaged[bytes.Index(damaged, files[1].data)]++
	r := newReader()
	s := must(r.Hold(t.Context(), newObject(damaged), planOf([]sample{files[0], {name: "absent"}, files[1], files[2]}), r.NewRoom()))
	for i, want := range []string{"", "no member", "CRC-32", ""} {
		_, err := readWant(t.Context(), s, i)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("want %d: got %v, want %q", i, err, want)
		}
	}

	for name, data := range archivesOf(files...) {
		r, o := newReader(), newObject(data)
		s := must(r.Hold(t.Context(), o, planOf(shuffled(files)), r.NewRoom()))
		o.fail = ais.Errorf(ais.Unavailable, "away")
		if err := must(s.Open(0)).WriteRange(t.Context(), io.Discard, 0, 1); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("%s: got %v, want the store's error", name, err)
		}
		o.fail = nil
		must(readWant(t.Context(), s, 1))
	}
}

// bufferingReader keeps half of a room's memory.
type bufferingReader struct{ ais.ObjectReader }

func (bufferingReader) BufferBytes() int64 { return heldBytesMax / 2 }

func TestRoomCountsTheBuffersOfReaders(t *testing.T) {
	t.Parallel()
	r := rooms(1<<30, nil)
	room := r.NewRoom()
	var shards []*Shard
	for range 2 {
		s, err := r.Hold(t.Context(), bufferingReader{newObject(tarOf(samples(1, 10)...))}, Plan{}, room)
		if err != nil {
			t.Fatal(err)
		}
		shards = append(shards, s)
	}
	if !room.Full() {
		t.Error("the room takes further shards")
	}
	for _, s := range shards {
		_ = s.Close()
	}
	if got := r.Tables.roomBytes.Load(); got != 0 {
		t.Errorf("%d bytes are still charged", got)
	}
}
