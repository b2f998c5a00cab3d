package disk

import (
	"io/fs"
	"slices"
	"strings"
	"syscall"
	"testing"

	"pgregory.net/rapid"
)

// overlaid returns a disk with some files in /d, and an overlay of a copy that refuses every change outside /scratch.
func overlaid(t rapid.TB) (plain *Mem, o *Overlay) {
	plain = NewMem(Options{})
	for _, err := range []error{plain.MkdirAll("/scratch"), plain.MkdirAll("/d/old"), plain.WriteFileSync("/d/a", pattern(300, 1)),
		plain.WriteFileSync("/d/old/a", pattern(200, 2))} {
		if err != nil {
			t.Fatal(err)
		}
	}
	lower := plain.Clone()
	lower.SetHook(func(op Op) error {
		if op.Kind.Changes() && !strings.HasPrefix(op.Name, "/scratch/") {
			t.Errorf("the overlay has passed on %s %s", op.Kind, op.Name)
		}
		return nil
	})
	return plain, NewOverlay(lower, "/scratch")
}

// An overlay and a disk that is really changed must always look the same.
func TestOverlayBehavesLikeTheChangedDisk(t *testing.T) {
	files, dirs := []string{"/d/a", "/d/b", "/d/old/a", "/d/new/a"}, []string{"/d/old", "/d/new"}
	rapid.Check(t, func(t *rapid.T) {
		plain, o := overlaid(t)
		for range 20 {
			name, other := rapid.SampledFrom(files).Draw(t, "file"), rapid.SampledFrom(files).Draw(t, "other")
			dir, at := rapid.IntRange(0, 1).Draw(t, "dir"), rapid.Int64Range(0, 400).Draw(t, "offset")
			edit := func(change func(File) error) func(FS) error {
				return func(fsys FS) error {
					f, err := fsys.OpenFile(name, ReadWrite)
					if err != nil {
						return err
					}
					rapidCheck(t, change(f))
					rapidCheck(t, f.Sync())
					return f.Close()
				}
			}
			steps := []func(FS) error{
				func(fsys FS) error { return fsys.WriteFileSync(name, pattern(int(at), 3)) },
				func(fsys FS) error { return fsys.Remove(name) },
				func(fsys FS) error { return fsys.Rename(name, other) },
				func(fsys FS) error { return fsys.Remove(dirs[dir]) },
				func(fsys FS) error { return fsys.MkdirAll(dirs[dir]) },
				func(fsys FS) error {
					if _, err := fsys.Stat(dirs[1-dir]); err == nil {
						return fs.ErrExist
					}
					return fsys.Rename(dirs[dir], dirs[1-dir])
				},
				edit(func(f File) error { return f.Truncate(at) }),
				edit(func(f File) error { return f.Punch(at, 30) }),
				edit(func(f File) error { _, err := f.WriteAt(pattern(50, byte(at)), at); return err }),
			}
			step := steps[rapid.IntRange(0, len(steps)-1).Draw(t, "step")]
			if got, want := step(o), step(plain); (got == nil) != (want == nil) {
				t.Fatalf("got error %v, want %v", got, want)
			}
			wantSameFiles(t, o, plain, files, append(dirs, "/d"))
		}
	})
}

func wantSameFiles(t *rapid.T, o, plain FS, files, dirs []string) {
	for _, name := range files {
		got, err := o.ReadFile(name)
		size, _ := o.Stat(name)
		want, wantErr := plain.ReadFile(name)
		if !slices.Equal(got, want) || size != int64(len(want)) || (err == nil) != (wantErr == nil) {
			t.Fatalf("%s: got %x, size %d, error %v; want %x, error %v", name, got, size, err, want, wantErr)
		}
	}
	for _, dir := range dirs {
		got, err := o.List(dir)
		want, wantErr := plain.List(dir)
		if !slices.Equal(got, want) || (err == nil) != (wantErr == nil) {
			t.Fatalf("%s: got %q, error %v; want %q, error %v", dir, got, err, want, wantErr)
		}
	}
}

// A store would wait for space on its own disk.
func TestOverlayNamesAFullScratchFolder(t *testing.T) {
	_, o := overlaid(t)
	o.lower.(*Mem).SetHook(func(op Op) error {
		if op.Kind == OpWrite {
			return syscall.ENOSPC
		}
		return nil
	})
	if err := o.WriteFileSync("/d/b", []byte("x")); err == nil || IsFull(err) || !strings.Contains(err.Error(), "/scratch is full") {
		t.Errorf("got error %v, want one that names the scratch folder and is not ENOSPC", err)
	}
}
