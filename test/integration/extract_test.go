package integration

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// runOffline returns all that a command prints, and its exit status.
func runOffline(t testing.TB, bin string, env []string, args ...string) (said string, status int) {
	cmd := exec.CommandContext(t.Context(), bin, args...)
	cmd.Env = append(environment(), env...)
	out, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// treeState changes with every write, creation and removal below dir.
func treeState(t *testing.T, dir string) string {
	var state strings.Builder
	importOK(t, filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		if err == nil {
			fmt.Fprintln(&state, name, info.Size(), info.ModTime())
		}
		return err
	}))
	return state.String()
}

func matches(t *testing.T, dir, pattern string) []string {
	names, err := filepath.Glob(filepath.Join(dir, pattern))
	if len(names) == 0 {
		t.Fatalf("nothing in %s matches %s: %v", dir, pattern, err)
	}
	return names
}

func removeAll(t *testing.T, dir, pattern string) {
	for _, name := range matches(t, dir, pattern) {
		importOK(t, os.RemoveAll(name))
	}
}

// extraction runs 'ais extract' on copies of a stopped node.
type extraction struct {
	*testing.T
	n       *node
	dir, to string
	env     []string
}

func newExtraction(t *testing.T, n *node, original string) *extraction {
	x := &extraction{T: t, n: n, dir: t.TempDir(), to: t.TempDir()}
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", "--sparse=always", original+"/.", x.dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return x
}

// run checks the exit status, that the command says some things, and that it leaves the copy as it is.
func (x *extraction) run(status int, args []string, wantSaid ...string) string {
	x.Helper()
	before := treeState(x.T, x.dir)
	said, got := runOffline(x, x.n.cli(), x.env, args...)
	if got != status || slices.ContainsFunc(wantSaid, func(want string) bool { return !strings.Contains(said, want) }) {
		x.Errorf("ais %q: got status %d, want %d and %q:\n%s", args, got, status, wantSaid, said)
	}
	if treeState(x.T, x.dir) != before {
		x.Errorf("ais %q has changed its source", args)
	}
	return said
}

func (x *extraction) all(more ...string) []string {
	return append([]string{"extract", x.dir, "--to", x.to}, more...)
}

// wantFiles compares all files of the destination with those of want, except some.
func (x *extraction) wantFiles(want map[string][]byte, except ...string) {
	x.Helper()
	want = maps.Clone(want)
	for _, name := range except {
		delete(want, name)
	}
	importOK(x, fs.WalkDir(os.DirFS(x.to), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		got, err := os.ReadFile(filepath.Join(x.to, name))
		if content, ok := want[name]; !ok || !bytes.Equal(got, content) {
			x.Errorf("%s: got %d bytes, want %d; expected: %v", name, len(got), len(content), ok)
		}
		delete(want, name)
		return err
	}))
	if len(want) > 0 {
		x.Errorf("missing: %q", slices.Sorted(maps.Keys(want)))
	}
}

// damage flips a bit in the first file of a pattern that contains some bytes.
func (x *extraction) damage(pattern string, content []byte) {
	x.damageAt(pattern, content, bytes.Index)
}

// damageLast is damage for the last such place in that file.
func (x *extraction) damageLast(pattern string, content []byte) {
	x.damageAt(pattern, content, bytes.LastIndex)
}

func (x *extraction) damageAt(pattern string, content []byte, find func(b, content []byte) int) {
	for _, name := range matches(x.T, x.dir, pattern) {
		b, err := os.ReadFile(name)
		importOK(x, err)
		if at := find(b, content); at >= 0 {
			b[at] ^= 1
			importOK(x, os.WriteFile(name, b, 0o600))
			return
		}
	}
	x.Fatalf("no file of %s has the bytes", pattern)
}

// numbered returns content in which every line is unique.
func numbered(name string, size int) (b []byte) {
	for i := 0; len(b) < size; i++ {
		b = fmt.Appendf(b, "%s %x\n", name, hash(fmt.Append(nil, name, i)))
	}
	return b[:size]
}

func TestExtractServer(t *testing.T) {
	t.Parallel()
	_, n, volume := layOutServer(t)
	n.env = append(n.env, "AIS_CLUSTER_SECRET=") // it generates one
	n.startServer()
	c, began := newRaw(n), time.Now().Add(-time.Second)
	want := map[string][]byte{}
	put := func(key, file string, size int, headers ...string) {
		file = "files/" + cmp.Or(file, key)
		want[file] = numbered(file, size)
		compatCallOK(t, c, "PUT /files/"+escape(key), string(want[file]), headers...)
	}
	c.makeBucket(t, "files")
	put("a", "a~ais-file", 100)
	put("a/b", "", 50)
	put("a/b", "", 2000, "Content-Type", "text/csv", "X-Amz-Meta-Origin", "scanner", "X-Amz-Tagging", "year=2024")
	put("empty", "", 0)
	put("large", "", 5<<20+1)
	put("secret", "", 1<<20, "X-Amz-Server-Side-Encryption", "AES256")
	for i := range 300 { // more than a page
		put(fmt.Sprint("many/", i), "", 10)
	}
	c.put(t, "files", "deleted", []byte("x"))
	compatCallOK(t, c, "DELETE /files/deleted", "")
	c.makeBucket(t, "history")
	compatCallOK(t, c, "PUT /history?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
	old := c.put(t, "history", "key", []byte("old")).header.Get("X-Amz-Version-Id")
	compatCallOK(t, c, "DELETE /history/key", "")
	export := filepath.Join(t.TempDir(), "export")
	_, err := runAIS(t.Context(), n, nil, "cluster", "export", export)
	importOK(t, err)
	ended := time.Now()
	n.stop()
	const disk = ".ais.sys/mountpath/.ais/"
	run := func(name string, test func(*extraction)) {
		t.Run(name, func(t *testing.T) { test(newExtraction(t, n, volume)) })
	}

	run("intact", func(x *extraction) {
		if said := x.run(0, x.all(), "reading "+x.dir, "renamed: files/a is written as files/a~ais-file"); strings.Contains(said, "warning") {
			x.Error(said)
		}
		x.wantFiles(want)
		info, err := os.Stat(filepath.Join(x.to, "files/large"))
		if err != nil || info.ModTime().Before(began) || info.ModTime().After(ended) {
			x.Errorf("got %v, error %v, want the time of the upload", info, err)
		}
		x.run(0, x.all(), "wrote 0 objects", "305 were there already")
		x.to = x.TempDir()
		x.run(0, x.all("--bucket", "history", "--versions"))
		x.wantFiles(map[string][]byte{"history/key~ais-" + old: []byte("old")})
		if said := x.run(0, []string{"extract", x.dir, "--list", "--prefix", "a/"}, "files/a/b\n"); strings.Count(said, "\n") != 1 {
			x.Error(said)
		}
		x.run(1, x.all("--bucket", "other"), `no bucket "other"`)
		x.run(0, []string{"volume", "check", "--dir", x.dir}, x.dir, " 0 findings")
		x.run(0, []string{"volume", "show", "--dir", x.dir}, x.dir)
	})
	run("selections", func(x *extraction) {
		x.run(0, x.all("--bucket", "s3://files/", "--bucket", "history", "--versions", "--prefix", "k", "--prefix", "a/", "--prefix", "a/b"))
		x.wantFiles(map[string][]byte{"files/a/b": want["files/a/b"], "history/key~ais-" + old: []byte("old")})
		x.run(1, x.all("--prefix", "a/", "--prefix", "files/a/"), `no key begins with "files/a/"`)
		x.run(1, x.all("--bucket", "files", "--bucket", "other"), `no bucket "other"`)
		x.run(1, x.all("--bucket", "history"), "no object was found")
		x.run(2, []string{"extract", x.dir, "--to", "s3://rescue"}, "want a local folder")
	})
	run("attributes", func(x *extraction) {
		const attributes = `"content_type":"text/csv","metadata":{"origin":"scanner"},"tags":{"year":"2024"}`
		x.run(0, x.all("--json", "--prefix", "a/"), `"path":"a/b"`, attributes)
		x.run(0, []string{"extract", x.dir, "--list", "--json", "--prefix", "a/"}, attributes)
	})
	run("damaged heads without an index", func(x *extraction) {
		removeAll(x.T, x.dir, disk+"index")
		x.damage(disk+"volumes/*", []byte("text/csv"))
		x.damageLast(disk+"volumes/*", []byte("deleted"))
		x.run(1, x.all("--prefix", "a/", "--prefix", "deleted"), "in doubt: files/a/b ", "in doubt: files/deleted ", "2 objects in doubt")
		x.wantFiles(map[string][]byte{"files/a/b~ais-null": want["files/a/b"][:50], "files/deleted~ais-null": []byte("x")})
		x.run(1, []string{"extract", x.dir, "--list", "--bucket", "history", "--versions"}, "history/key (version "+old+")")
	})
	run("damaged objects", func(x *extraction) {
		x.damage(disk+"volumes/*", want["files/large"][3<<20:][:200])
		x.damage(disk+"volumes/*", want["files/a/b"][1000:])
		x.run(1, x.all(), "not written: files/large", "not written: files/a/b", "2 failed")
		x.wantFiles(want, "files/large", "files/a/b")
		x.run(1, []string{"volume", "check", "--dir", x.dir}, `object "a/b"`)
	})
	run("damaged objects without an index", func(x *extraction) {
		second := newExtraction(x.T, n, volume)
		removeAll(x.T, x.dir, disk+"index")
		x.damage(disk+"volumes/*", want["files/a/b"][1000:])
		x.damage(disk+"volumes/*", want["files/a~ais-file"])
		x.run(1, x.all("--prefix", "a"), "in doubt: files/a/b ", "not written: files/a: ", "1 failed")
		x.wantFiles(map[string][]byte{"files/a/b~ais-null": want["files/a/b"][:50]})
		x.to = x.TempDir()
		x.run(0, x.all("--prefix", "a", second.dir))
		x.wantFiles(map[string][]byte{"files/a/b": want["files/a/b"], "files/a~ais-file": want["files/a~ais-file"]})
	})
	run("two damaged copies", func(x *extraction) {
		second := newExtraction(x.T, n, volume)
		x.damage(disk+"volumes/*", want["files/large"][3<<20:][:200])
		second.damage(disk+"volumes/*", want["files/large"][1<<20:][:200])
		x.run(0, x.all(second.dir))
		x.wantFiles(want)
	})
	run("a damaged index and identity", func(x *extraction) {
		x.damage(disk+"index/*.sst", []byte("large"))
		x.damage(disk+"identity", []byte("epoch"))
		x.run(0, x.all(), "building one in the scratch folder")
		x.wantFiles(want)
	})
	run("a lost volume without an index", func(x *extraction) {
		removeAll(x.T, x.dir, disk+"index")
		importOK(x, os.Remove(matches(x.T, x.dir, disk+"volumes/*.vol")[0]))
		x.run(1, x.all(), "may lack objects or newer data")
	})
	run("only the mountpath", func(x *extraction) {
		args := []string{"extract", filepath.Join(x.dir, ".ais.sys/mountpath"), "--to", x.to}
		x.run(1, args, "not written: files/secret", "AIS_CLUSTER_SECRET")
		x.wantFiles(want, "files/secret")
		x.run(0, append(args, "--cluster-secret-file", filepath.Join(x.dir, ".ais.sys/secret")))
		x.wantFiles(want)
	})
	run("no control state", func(x *extraction) {
		removeAll(x.T, x.dir, ".ais.sys/control")
		removeAll(x.T, x.dir, disk+"control")
		x.run(0, []string{"extract", x.dir, "--list"}, "files/large") // by the spare of the log
		removeAll(x.T, x.dir, ".ais.sys/control*")
		x.run(1, x.all(), "/secret: it is encrypted", "no control state was found")
		if got := matches(x.T, x.to, "bucket_*/many/*"); len(got) != 300 {
			x.Errorf("got %d files, want 300", len(got))
		}
		x.to = x.TempDir()
		x.run(0, x.all("--export", export))
		x.wantFiles(want)
	})
	t.Run("the other commands take the server's directory", func(t *testing.T) {
		for _, args := range [][]string{{"volume", "rebuild"}, {"cluster", "force-new", "--snapshot", export, "--yes"}} {
			if said, status := runOffline(t, n.cli(), nil, append(args, "--dir", volume)...); status != 0 {
				t.Errorf("ais %q: %s", args, said)
			}
		}
		if got := matches(t, volume, "*"); len(got) != 1 {
			t.Errorf("got %q, want only .ais.sys", got)
		}
	})
}

func compatCallOK(t *testing.T, c *raw, line, body string, headers ...string) {
	r, _, err := compatCall(line, body, headers...).send(t.Context(), c)
	if err != nil || r.status >= 300 {
		t.Fatalf("%s: got %v, error %v", line, r, err)
	}
}
