package miniodrive

import (
	"bytes"
	"encoding/binary"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
)

// FuzzObject reads any bytes as an xl.meta and as the settings of a bucket. It corrects the checksum, which would stop most inputs.
func FuzzObject(f *testing.F) {
	for _, release := range releases {
		files := filesOf(f, release)
		for _, name := range slices.Sorted(maps.Keys(files)) {
			if strings.HasPrefix(name, "vers/") || strings.HasPrefix(name, "plain/summed/") || strings.Contains(name, "/locked/") {
				f.Add(files[name])
			}
		}
	}
	f.Add(read(f, "testdata/encrypted.meta"))
	f.Add(bytes.Repeat([]byte{0x81, 0xa1, 'a'}, 10_000)) // deep nesting
	dir := unpack(f, releases[2])
	d := open(f, dir)
	f.Fuzz(func(t *testing.T, text []byte) {
		_ = decodeSettings(append([]byte{1, 0, 1, 0}, text...), map[string][]byte{})
		_, _ = decodeVersion(text)
		text = slices.Clone(text)
		if len(text) > 13 {
			if end := 13 + int64(binary.BigEndian.Uint32(text[9:])); end+5 <= int64(len(text)) {
				binary.BigEndian.PutUint32(text[end+1:], uint32(xxhash.Sum64(text[13:end])))
			}
		}
		write(t, dir, "plain/fuzz/xl.meta", text)
		o, err := d.Object("plain", "fuzz")
		for i := 0; err == nil && i < len(o.Versions); i++ {
			err = d.WriteRange(io.Discard, o, &o.Versions[i], 0, o.Versions[i].Size)
		}
		if err != nil && !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("got %v, want damage or success", err)
		}
	})
}
