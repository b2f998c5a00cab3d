package volume

import (
	"bytes"
	"path"
	"testing"

	"github.com/ais/ais/internal/disk"
)

// filesWith returns the files below a directory that contain some bytes.
func filesWith(t *testing.T, files disk.FS, dir string, secret []byte) (found []string) {
	t.Helper()
	names, err := files.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		name = path.Join(dir, name)
		if _, err := files.List(name); err == nil {
			found = append(found, filesWith(t, files, name, secret)...)
		} else if content, _ := files.ReadFile(name); bytes.Contains(content, secret) { // the index removes files meanwhile
			found = append(found, name)
		}
	}
	return found
}

func TestAnErasingSweepLeavesNoDeletedByte(t *testing.T) {
	b := startAsNode(t)
	const key = "Zq8#kW1!xV5@pL3$"
	small, large := noise(1, 100), noise(2, 300_000)
	for i := range uint64(30) {
		b.put(string(rune('a'+i)), noise(3+i, []int{20_000, 300_000}[i%2]))
	}
	b.put(key, small)
	b.put("large", large)
	b.must(b.s.Flush())
	b.delete(key)
	b.delete("large")
	b.must(b.s.Purge(t.Context(), everySlot(b.s.opt.Clock.Stamp())))
	b.sweep()
	if len(filesWith(t, b.fs, volumeDir, small)) == 0 {
		t.Fatal("an ordinary sweep is enough for this test")
	}

	w := NewSweep(b.s).Erasing()
	for round := range 3 {
		due, err := w.Garbage(t.Context(), func() {})
		b.must(err)
		if round == 0 && w.Unerased() == nil {
			t.Error("the sweep reports its end before the first vacuum")
		}
		for _, g := range due {
			b.must(b.s.Vacuum(t.Context(), g.Volume, func(int64) {}))
		}
	}
	b.must(w.Unerased())
	b.must(w.Finish(t.Context()))
	b.end() // the index removes its old files in the background
	b.start()
	for what, secret := range map[string][]byte{"key": []byte(key), "small object": small, "large object": large[:100]} {
		files := filesWith(t, b.fs, storeDir, secret)
		if len(files) > 0 {
			t.Errorf("the %s is still in %v", what, files)
		}
	}
	b.want("a", noise(3, 20_000))
}
