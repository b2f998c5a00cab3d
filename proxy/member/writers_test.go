package member

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/test/prereq"
)

// TestArchivesOfOtherPrograms reads what the usual programs write from one directory.
func TestArchivesOfOtherPrograms(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"tar", "bsdtar", "zip", "python3"} {
		if _, err := exec.LookPath(program); err != nil {
			prereq.Missing(t, "the program "+program)
		}
	}
	const hole = 1 << 20
	files := []sample{{"d/a.txt", []byte("text")}, {"d/empty", nil}, {"d/größe/写真 1.jpg", noise(70_000)},
		{"d/" + strings.Repeat("long/", 60) + strings.Repeat("n", 150), noise(513)},
		{"d/sparse1", append(make([]byte, hole), "one"...)}, {"d/sparse2", append(make([]byte, hole), "two"...)}}
	dir := t.TempDir()
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		must(0, os.MkdirAll(filepath.Dir(path), 0o755))
		out, skip := must(os.Create(path)), len(f.data)/hole*hole
		must(out.WriteAt(f.data[skip:], int64(skip)))
		must(0, out.Close())
	}
	must(0, os.Symlink("a.txt", filepath.Join(dir, "d/link")))
	const pythonTar = `python3 -c 'import sys, tarfile
with tarfile.open(fileobj=sys.stdout.buffer, mode=sys.argv[1], format=getattr(tarfile, sys.argv[2])) as t: t.add("d")' `
	const pythonZip = `python3 -c 'import os, sys, zipfile
zipfile.ZIP64_LIMIT = int(sys.argv[1])
with zipfile.ZipFile(sys.stdout.buffer, "w", zipfile.ZIP_DEFLATED) as z:
    z.comment = b"a comment"
    for path in [os.path.join(d, f) for d, _, fs in os.walk("d") for f in fs if f != "link"]: z.write(path)' `
	for _, command := range []string{
		"tar -c d", "tar -cz ./d", "tar -cS d", "tar -czS --format=pax d", "tar -cS --format=pax --sparse-version=0.0 d",
		"bsdtar -cf - d", "bsdtar -czf - d", "bsdtar -cf - --format zip d", "bsdtar -cf - --format zip --options zip:zip64 d",
		"zip -qr - d -x d/link", "zip -qry0 x.zip d && cat x.zip && rm x.zip", "zip -qry -fz x.zip d && cat x.zip && rm x.zip",
		pythonTar + "'w|' PAX_FORMAT", pythonTar + "'w|gz' GNU_FORMAT", pythonZip + "2000000000", pythonZip + "2",
	} {
		t.Run(command[:min(6, len(command))]+command[max(6, len(command)-20):], func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "LC_ALL=C.UTF-8")
			data, err := cmd.Output()
			if err != nil {
				t.Fatalf("%s: %v", command, err)
			}
			r, o := newReader(), newObject(data)
			wantMembers(t, r, o, files)
			readPlan(t, r, o, planOf(shuffled(files)), shuffled(files))
			if listed := slices.Collect(must(r.Tables.of(t.Context(), o)).All()); len(listed) != len(files) {
				t.Errorf("got the list %v, want %d regular files", listed, len(files))
			}
		})
	}
}
