package volume

import (
	"bytes"
	"context"
	"io"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// rawShelf counts reads. With rotten set, its unverified reads return wrong bytes.
type rawShelf struct {
	*shelf
	rotten   bool
	verified int
}

func (h *rawShelf) ReadShard(v ais.VolumeID, p []byte, off int64) error {
	h.verified++
	return h.shelf.ReadShard(v, p, off)
}

func (h *rawShelf) ReadShardRaw(v ais.VolumeID, p []byte, off int64) error {
	err := h.shelf.ReadShard(v, p, off)
	if h.rotten {
		p[len(p)/2] ^= 1
	}
	return err
}

// packedBench stores objects and moves them into a coded set.
func packedBench(t *testing.T, objects map[string][]byte) (*bench, *rawShelf) {
	t.Helper()
	return packedBenchBy(t, objects, takeHeld)
}

func takeHeld(s *Store, references [][]byte) error {
	return s.Take(context.Background(), references, TakeOptions{Held: true})
}

func packedBenchBy(t *testing.T, objects map[string][]byte, take func(s *Store, references [][]byte) error) (*bench, *rawShelf) {
	t.Helper()
	return packedBenchWith(t, func(*Options) {}, objects, take)
}

func packedBenchWith(t *testing.T, change func(*Options), objects map[string][]byte, take func(s *Store, references [][]byte) error) (*bench, *rawShelf) {
	t.Helper()
	b, shards := newBench(t, disk.NewMem(disk.Options{})), &rawShelf{shelf: newShelf()}
	b.epoch++
	o := b.options()
	o.Shards = shards
	change(&o)
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	b.run(s)
	t.Cleanup(b.end)
	for name, data := range objects {
		b.put(name, data)
	}
	for _, name := range []string{"pad1", "pad2", "pad3"} { // a nearly empty volume is not sealed
		b.put(name, noise(2, ais.InlineMax))
	}
	if err := s.SealOpen(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	p, _, err := s.Plan(t.Context(), PlanOptions{Set: ais.MakeSetID(1, 2, 1), Bucket: testBucket, Body: 16 << 20, All: true,
		Want: func(ais.Slot) bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if err := shards.put(p); err != nil {
		t.Fatal(err)
	}
	err = p.References(t.Context(), func(all []Packed) error {
		var references [][]byte
		for _, x := range all {
			references = append(references, x.Reference)
		}
		return take(s, references)
	})
	if err != nil {
		t.Fatal(err)
	}
	shards.verified = 0
	return b, shards
}

func (b *bench) locate(name string, offset, size int) []byte {
	b.t.Helper()
	rd, err := b.s.Open(testBucket, name, nil)
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = rd.Close() }()
	return rd.Locate(int64(offset), int64(size))
}

func TestCodedReadsVerifyOnceAndNeverServeDamage(t *testing.T) {
	objects := map[string][]byte{"small": noise(1, 4096), "large": noise(1, ais.ExtentMax+worthSealing+100)}
	b, shards := packedBench(t, objects)
	for _, shards.rotten = range []bool{false, true} {
		for name, data := range objects {
			shards.verified = 0
			b.want(name, data)
			if (shards.verified > 0) != shards.rotten {
				t.Errorf("%s, rotten %v: %d reads were verified by the holder", name, shards.rotten, shards.verified)
			}
		}
	}
}

func TestLocatedRanges(t *testing.T) {
	data := noise(1, 2*ais.ExtentMax+worthSealing+100)
	b, shards := packedBench(t, map[string][]byte{"large": data, "small": data[:10]})
	for _, r := range [][2]int{{0, len(data)}, {1, 1}, {ais.BlockSize - 1, 2}, {70_000, 3 << 20}, {ais.ExtentMax, ais.ExtentMax}, {len(data) - 1, 1}} {
		for _, shards.rotten = range []bool{false, true} {
			body, size, err := OpenLocated(shards, b.locate("large", r[0], r[1]))
			if err != nil {
				t.Fatalf("%v: %v", r, err)
			}
			got, err := io.ReadAll(body)
			if _ = body.Close(); err != nil || size != int64(r[1]) || !bytes.Equal(got, data[r[0]:r[0]+r[1]]) {
				t.Errorf("%v, rotten %v: size %d, read %d, %v; want the stored bytes", r, shards.rotten, size, len(got), err)
			}
		}
	}
	b.put("local", data)
	if b.locate("local", 0, 10) != nil || b.locate("small", 0, 10) != nil || b.locate("large", 1, len(data)) != nil {
		t.Error("a local object, an inline one or a range past the end has a location")
	}
	located := b.locate("large", 0, 10)
	for _, bad := range [][]byte{nil, located[1:], make([]byte, len(located))} {
		if _, _, err := OpenLocated(shards, bad); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("location %x: %v, want Invalid", bad, err)
		}
	}
	for _, body := range shards.bodies {
		clear(body)
	}
	if _, _, err := OpenLocated(shards, located); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("other bytes at the location: %v, want Corrupt", err)
	}
}
