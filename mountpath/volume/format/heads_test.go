package format

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ais/ais"
)

// sampleHeads is one head as a Snappy block of one literal, which does not depend on the compressor.
func sampleHeads() []byte {
	head := AppendHead(nil, &Record{Type: TypePut, Bucket: 12, Modified: sampleStamp, Key: []byte("cat")})
	return append([]byte{byte(len(head)), 60 << 2, byte(len(head) - 1)}, head...)
}

func TestDamagedHeads(t *testing.T) {
	good := sampleSystems()["places-heads"]
	if got, err := good.DecodeHeads(); err != nil || string(got[0].Key) != "cat" {
		t.Fatalf("got %+v, %v", got, err)
	}
	for name, damage := range map[string]func(*System){
		"none":       func(y *System) { y.Heads = nil },
		"cut":        func(y *System) { y.Heads = y.Heads[:50] },
		"enormous":   func(y *System) { y.Heads = binary.AppendUvarint(nil, 1<<30) },
		"too few":    func(y *System) { y.Places = []uint32{64, 66} },
		"too many":   func(y *System) { y.SetHeads([]Record{{Type: TypePut}, {Type: TypePut}}) },
		"wrong type": func(y *System) { y.SetHeads([]Record{{Type: TypeCommit}}) },
	} {
		y := good
		damage(&y)
		if _, err := y.DecodeHeads(); !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("%s: got %v, want kind Corrupt", name, err)
		}
	}
}

// TestSizeOfHeads measures the figures in docs/internals/coding.md.
func TestSizeOfHeads(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	object := func(i int) Record {
		m := Meta{ModifiedUnix: 1767225600123 + int64(i)*37, Attributes: ais.Attributes{ContentType: "image/jpeg"}}
		for j := range m.Attributes.ETag.Sum {
			m.Attributes.ETag.Sum[j] = byte(rng.Uint32())
		}
		size := rng.Uint64N(ais.InlineMax) + 1
		r := Record{Type: TypePut, Flags: FlagNullVersion, Slot: ais.Slot(rng.Uint32()), Bucket: 12, Modified: ais.MakeStamp(1, 9, 2, uint64(3*i)),
			Write: sampleWrite, Stored: StoredLen(size), Logical: LogicalLen(size), PayloadHash: rng.Uint64(),
			Key: fmt.Appendf(nil, "photos/2026/12/img-%08x.jpg", rng.Uint32()), Meta: AppendMeta(nil, &m)}
		binary.BigEndian.PutUint16(r.Write[14:], uint16(3*i))
		return r
	}
	extent := func(i int) Record {
		return Record{Type: TypeExtent, Slot: 7, Bucket: 12, Write: sampleWrite, Sequence: uint32(i), Stored: ais.ExtentMax, Logical: ais.ExtentMax, PayloadHash: rng.Uint64()}
	}
	for name, c := range map[string]struct {
		record      func(int) Record
		count, most int
	}{"512 objects": {object, 512, 100}, "1 object": {object, 1, 200}, "4 extents": {extent, 4, 50}} {
		var records []Record
		for i := range c.count {
			records = append(records, c.record(i))
		}
		y := System{Places: make([]uint32, c.count)}
		y.SetHeads(records)
		got, err := y.DecodeHeads()
		if err != nil {
			t.Fatal(err)
		}
		for i := range records {
			if !bytes.Equal(AppendHead(nil, &got[i]), AppendHead(nil, &records[i])) {
				t.Fatalf("%s: got %+v, want %+v", name, got[i], records[i])
			}
		}
		each := len(y.Heads) / c.count
		t.Logf("%s: %d bytes each", name, each)
		if each > c.most {
			t.Errorf("%s: want at most %d bytes each", name, c.most)
		}
	}
}
