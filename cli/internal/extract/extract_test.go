package extract

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/mountpath/volume"
)

func TestMergeOfDisksThatDisagree(t *testing.T) {
	disks := []*offline.Disk{{}, {}}
	stamp := func(n uint64) ais.Stamp { return ais.MakeStamp(1, 1, 1, n) }
	// The version 0 is null. The size tells which write it was.
	on := func(disk int, kind volume.ItemKind, version, created, modified uint64) row {
		e := &volume.RawEntry{Item: volume.Item{Kind: kind, Created: stamp(created), Modified: stamp(modified)}, Entry: ais.ListEntry{Size: int64(created)}}
		if version != 0 {
			e.Item.Version = ais.VersionID(stamp(version))
		}
		return row{e, disks[disk]}
	}
	const entry, marker, tombstone = volume.ItemEntry, volume.ItemMarker, volume.ItemTombstone
	for name, c := range map[string]struct {
		rows         []row
		current, all string // WRITE@DISKS
	}{
		"an overwrite":              {[]row{on(0, entry, 0, 1, 1), on(1, entry, 0, 2, 2)}, "2@1", "2@1"},
		"a delete":                  {[]row{on(0, entry, 0, 1, 1), on(1, tombstone, 0, 2, 2)}, "", ""},
		"a write after a delete":    {[]row{on(0, tombstone, 0, 2, 2), on(1, entry, 0, 3, 3)}, "3@1", "3@1"},
		"a delete marker":           {[]row{on(0, entry, 1, 1, 1), on(1, marker, 2, 2, 2)}, "", "1@0"},
		"a deleted marker":          {[]row{on(0, entry, 1, 1, 1), on(0, marker, 2, 2, 2), on(1, tombstone, 2, 2, 3)}, "1@0", "1@0"},
		"a deleted version":         {[]row{on(0, entry, 2, 2, 2), on(0, entry, 1, 1, 1), on(1, entry, 1, 1, 1), on(1, tombstone, 2, 2, 3)}, "1@01", "1@01"},
		"new tags of an old one":    {[]row{on(0, entry, 2, 2, 2), on(0, entry, 1, 1, 1), on(1, entry, 1, 1, 3)}, "2@0", "2@0 1@10"},
		"a null version comes last": {[]row{on(0, entry, 1, 1, 1), on(1, entry, 0, 2, 2)}, "2@1", "2@1 1@0"},
	} {
		for versions, want := range map[bool]string{false: c.current, true: c.all} {
			var got []string
			for _, o := range merge("b", slices.Clone(c.rows), versions) {
				text := fmt.Sprint(o.Size, "@")
				for _, d := range o.disks {
					text += fmt.Sprint(slices.Index(disks, d))
				}
				got = append(got, text)
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%s, versions %v: got %q, want %q", name, versions, got, want)
			}
		}
	}
}

// pathsOf returns the paths of the current objects with these keys, which have one byte each.
func pathsOf(t rapid.TB, keys ...string) map[string]string {
	paths := map[string]string{}
	p := parents{emit: func(objects []Object, isParent bool) error {
		paths[objects[0].Key] = pathOf(&objects[0], isParent)
		return nil
	}}
	var err error
	for _, key := range slices.Sorted(slices.Values(keys)) {
		err = errors.Join(err, p.add([]Object{{Key: key, Current: true, Size: 1}}))
	}
	if err = errors.Join(err, p.release("")); err != nil {
		t.Fatal(err)
	}
	return paths
}

func TestPaths(t *testing.T) {
	want := map[string]string{
		"a": "a~ais-file", "a.txt": "a.txt", "a/b": "a/b", "100%/x y~": "100%/x y~", "../../etc": "..~ais-name/..~ais-name/etc",
		"/root": "~ais-name/root", "c/": "c/~ais-name", "a~ais-file": "a%7Eais-file~ais-name", "nul\x00%": "nul%00%25~ais-name",
	}
	if got := pathsOf(t, slices.Collect(maps.Keys(want))...); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPathsAreSafeAndNeverCollide(t *testing.T) {
	piece := rapid.SampledFrom([]string{"a", "/", "/", ".", "!", "%", "%7E", ":", "%3A", "\x00", mark, tagFile, tagUnsafe, strings.Repeat("é", 125)})
	key := rapid.Map(rapid.SliceOfN(piece, 1, 6), func(pieces []string) string { return strings.Join(pieces, "") })
	rapid.Check(t, func(t *rapid.T) {
		keys := rapid.SliceOfNDistinct(key, 1, 60, rapid.ID).Draw(t, "keys")
		paths := slices.Collect(maps.Values(pathsOf(t, keys...)))
		for _, key := range keys {
			paths = append(paths, pathOf(&Object{Key: key}, false))
		}
		if rapid.Bool().Draw(t, "exFAT") {
			for i := range paths {
				paths[i] = windowsPath(paths[i])
				if strings.Contains(paths[i], ":") || strings.Contains(paths[i]+"/", "./") {
					t.Fatalf("exFAT refuses %q", paths[i])
				}
			}
		}
		files := map[string]bool{}
		for _, p := range paths {
			tooLong := slices.ContainsFunc(strings.Split(p, "/"), func(name string) bool { return len(name) > nameMax })
			if files[p] || !fs.ValidPath(p) || p == "." || tooLong || strings.Contains(p, "\x00") {
				t.Fatalf("path %q is unsafe or taken", p)
			}
			files[p] = true
		}
		for p := range files {
			for dir := path.Dir(p); dir != "."; dir = path.Dir(dir) {
				if files[dir] {
					t.Fatalf("%q is a file and a folder", dir)
				}
			}
		}
		if len(files) != 2*len(keys) {
			t.Fatalf("got %d paths for two versions of %d keys", len(files), len(keys))
		}
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeText(f folder, name, text string, failure error) (existed bool, _ error) {
	return f.write(&task{Object: Object{Size: int64(len(text)), ModifiedUnix: 1234}, path: name}, func(int64) {}, func(out *output) error {
		_, err := out.Write([]byte(text))
		return errors.Join(err, failure)
	})
}

func wantNames(t *testing.T, dir string, want ...string) {
	t.Helper()
	got, err := fs.Glob(os.DirFS(dir), "*")
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s: got %q, error %v, want %q", dir, got, err, want)
	}
}

func TestFolderReplacesNothingAndKeepsNoPartialFile(t *testing.T) {
	f := newFolder(t.TempDir(), "b", nil)
	for _, wantExisted := range []bool{false, true} {
		if existed, err := writeText(f, "key", "one", nil); err != nil || existed != wantExisted {
			t.Errorf("got existed %v, error %v, want %v", existed, err, wantExisted)
		}
	}
	if _, err := writeText(f, "key", "another", nil); !ais.IsKind(err, ais.Exists) {
		t.Errorf("another object: got error %v, want Exists", err)
	}
	if _, err := writeText(f, "full", "half", syscall.ENOSPC); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a full disk: got error %v", err)
	}
	wantNames(t, f.dir, "key")
}

func TestASecondRunContinuesWhereTimesAreRounded(t *testing.T) {
	f := newFolder(t.TempDir(), "b", nil)
	long := strings.Repeat("x", comparedBytes+1)
	for name, text := range map[string]string{"short": "one", "long": long} {
		_, err := writeText(f, name, text, nil)
		must(t, errors.Join(err, os.Chtimes(filepath.Join(f.dir, name), time.Unix(2, 0), time.Unix(2, 0))))
		if existed, err := writeText(f, name, text, nil); err != nil || !existed {
			t.Errorf("%s: got existed %v, error %v", name, existed, err)
		}
	}
	if _, err := writeText(f, "short", "two", nil); !ais.IsKind(err, ais.Exists) {
		t.Errorf("another object of the same size and time: got error %v, want Exists", err)
	}
}

func TestNamesForExFAT(t *testing.T) {
	for path, want := range map[string]string{
		"a/b.txt": "a/b.txt", "10:30/100%?": "10%3A30~ais-name/100%25%3F~ais-name", "a:b~ais-null": "a%3Ab~ais-null", "dot./": "dot.~ais-name/",
	} {
		if got := (folder{windowsNames: true}).accepted(path); got != want {
			t.Errorf("%q: got %q, want %q", path, got, want)
		}
	}
	if f := newFolder(t.TempDir(), "b", nil); f.accepted("a:b") != "a:b" {
		t.Error("a name that the filesystem accepts is encoded")
	}
}

func TestFolderFollowsNoLinkOutside(t *testing.T) {
	to, outside := t.TempDir(), t.TempDir()
	f := newFolder(to, "b", nil)
	must(t, os.Symlink(outside, filepath.Join(to, "linked")))
	must(t, os.Symlink(outside, filepath.Join(f.dir, "dir")))
	must(t, os.Symlink(filepath.Join(outside, "file"), filepath.Join(f.dir, "file")))
	for name, f := range map[string]folder{"dir/key": f, "dir/below/key": f, "file": f, "key": newFolder(to, "linked", nil)} {
		if _, err := writeText(f, name, "x", nil); err == nil {
			t.Errorf("%s was written", name)
		}
	}
	wantNames(t, outside)
}

func TestNothingIsWrittenIntoASource(t *testing.T) {
	dir := t.TempDir()
	source := filepath.Join(dir, "data")
	must(t, os.Mkdir(source, 0o700))
	must(t, os.Symlink(source, filepath.Join(dir, "link")))
	for _, to := range []string{"data", "data/out", "link/out/deep"} {
		if err := MakeDestination(filepath.Join(dir, to), []string{source}); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%s: got error %v, want Invalid", to, err)
		}
	}
	must(t, MakeDestination(dir, []string{source}))
	if _, err := writeText(newFolder(dir, "data", []string{source}), "key", "x", nil); err == nil {
		t.Error("a bucket with the name of the source was written")
	}
	wantNames(t, source)
}
