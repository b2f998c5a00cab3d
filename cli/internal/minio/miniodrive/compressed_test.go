package miniodrive

import (
	"bytes"
	"crypto/md5"
	"fmt"
	"slices"
	"testing"

	"github.com/klauspost/compress/s2"
	"github.com/minio/highwayhash"

	"github.com/ais/ais"
)

func TestACompressedInlineObject(t *testing.T) {
	dir := unpack(t, releases[2])
	write(t, dir, "plain/o/xl.meta", read(t, "testdata/compressed.meta"))
	d := open(t, dir)
	o, err := d.Object("plain", "o")
	ok(t, err)
	v := o.Version("")
	content, err := contentOf(d, o, v)
	if err != nil || v.Size != 20000 || fmt.Sprintf("%x", md5.Sum([]byte(content))) != v.ETag {
		t.Errorf("got %d bytes of %+v, error %v", len(content), v, err)
	}
	for _, wrong := range []int64{19999, 20001} {
		v.Size, v.Parts[0].Size = wrong, wrong
		if content, err := contentOf(d, o, v); !ais.IsKind(err, ais.Corrupt) || content != "" {
			t.Errorf("with the recorded size %d: got %d bytes, error %v", wrong, len(content), err)
		}
	}
}

func TestRangesOfACompressedPart(t *testing.T) {
	const blockSize = 4096
	var plain []byte
	for i := 0; len(plain) < 3<<20; i++ {
		plain = fmt.Appendf(plain, "this is line %d\n", i)
	}
	var stream bytes.Buffer
	w := s2.NewWriter(&stream)
	_, err := w.Write(plain)
	ok(t, err)
	index, err := w.CloseIndex()
	ok(t, err)
	var file []byte
	for block := range slices.Chunk(stream.Bytes(), blockSize) {
		sum := highwayhash.Sum(block, []byte(hashKey))
		file = append(append(file, sum[:]...), block...)
	}
	size := int64(len(plain))
	v := &Version{Size: size, Parts: []Part{{Number: 1, Size: size, stored: int64(stream.Len())}}, compressed: true, dataDir: "data", blockSize: blockSize}
	dir := unpack(t, releases[2])
	d := open(t, dir)
	want := func(offset, length int64, intact bool) {
		t.Helper()
		var got bytes.Buffer
		err := d.WriteRange(&got, &Object{folder: "plain/o"}, v, offset, length)
		if intact && (err != nil || !bytes.Equal(got.Bytes(), plain[offset:offset+length])) || !intact && !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("%d bytes from %d: got %d, error %v", length, offset, got.Len(), err)
		}
	}
	write(t, dir, "plain/o/data/part.1", file)
	for _, v.indexes = range []map[int]string{nil, {0: "no index"}, {0: string(s2.RemoveIndexHeaders(index))}} {
		want(0, size, true)
		want(1<<20-1, 2, true)
		want(2<<20+5, size-2<<20-5, true)
	}
	file[100] ^= 1
	write(t, dir, "plain/o/data/part.1", file)
	want(0, 1, false)
	want(2<<20+5, 100, true) // the index leads past the first frame
}
