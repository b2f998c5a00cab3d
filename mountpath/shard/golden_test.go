package shard

import (
	"bytes"
	"encoding/hex"
	"flag"
	"os"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

var update = flag.Bool("update", false, "write the golden file anew; only ever together with a new format version")

// TestGolden holds the bytes of a file to docs/internals/disk-format.md. Its body, of zeros but for the first bytes, is left out.
func TestGolden(t *testing.T) {
	const size = BlockSize + Align // two blocks
	m := disk.NewMem(disk.Options{})
	f := openOn(t, m)
	v := ais.MakeSetID(0x123456789abc, 4, 2).Volume(5)
	body := append([]byte("the body"), make([]byte, size-8)...)
	write(t, f, v, body)
	b, err := m.ReadFile("/d/.ais/shards/" + v.String() + ".shard")
	if err != nil {
		t.Fatal(err)
	}
	if int64(len(b)) != HeaderSize+size+2*8+24 || !bytes.Equal(b[HeaderSize:HeaderSize+size], body) {
		t.Fatalf("%d bytes, of which the body is not in its place", len(b))
	}
	got := hex.Dump(b[:HeaderSize]) + hex.Dump(b[HeaderSize+size:])
	const name = "testdata/shard.golden"
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func FuzzDecodeHeader(f *testing.F) {
	h := Header{Cluster: 1, Volume: ais.MakeSetID(7, 1, 1).Volume(1), Size: Align}
	f.Add(h.Encode())
	f.Add([]byte(magic))
	f.Fuzz(func(t *testing.T, b []byte) {
		h, err := DecodeHeader(b)
		if err != nil {
			return
		}
		if again, err := DecodeHeader(h.Encode()); err != nil || again != h {
			t.Errorf("%+v is read back as %+v, %v", h, again, err)
		}
	})
}
