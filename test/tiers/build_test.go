package tiers

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// fakeGo stands in for the go command. It records what decides how a build compiles its packages, and its programs
// print their arguments.
const fakeGo = `#!/usr/bin/env bash
[ "$*" != 'env GOFLAGS' ] || exec echo "$GOFLAGS"
[ "$*" != 'env GOBIN' ] || exec echo "$HOME/go/bin"
program=$GOBIN/gotestsum
previous=
for word; do
	[ "$previous" != -o ] || program=$word
	previous=$word
done
flags=$(printf '%s\n' $GOFLAGS "$@" | grep -E '^-(trimpath|gcflags|asmflags|tags|race|cover|pgo)' | sort -u | xargs)
echo "${program##*/}: CGO_ENABLED=$CGO_ENABLED $flags" >>"$HOME/builds"
mkdir -p "${program%/*}"
printf '#!/bin/sh\necho "ran with: $*"\n' >"$program"
chmod +x "$program"
`

// checkout is a directory with the Makefile and the scripts that build ais. It is also its user's home.
type checkout struct {
	t    *testing.T
	root string
	path string // the value of PATH
}

func newCheckout(t *testing.T) *checkout {
	c := &checkout{t: t, root: t.TempDir()}
	c.path = filepath.Join(c.root, "programs")
	for _, name := range []string{"Makefile", ".ci/flags.sh", ".ci/test", ".ci/tool", "deploy/install"} {
		text, err := os.ReadFile(filepath.Join("../..", name))
		c.must(err)
		c.write(name, string(text))
	}
	c.write("programs/go", fakeGo)
	// The PATH has only these, because the machine may have an ais of its own.
	for _, name := range strings.Fields("bash chmod dirname echo grep install make mkdir sort xargs") {
		program, err := exec.LookPath(name)
		c.must(err)
		c.must(os.Symlink(program, filepath.Join(c.path, name)))
	}
	return c
}

func (c *checkout) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *checkout) write(name, text string) {
	file := filepath.Join(c.root, name)
	c.must(os.MkdirAll(filepath.Dir(file), 0o755))
	c.must(os.WriteFile(file, []byte(text), 0o755))
}

func (c *checkout) run(script string) string {
	c.t.Helper()
	cmd := exec.CommandContext(c.t.Context(), "bash", "-ec", script)
	cmd.Dir = c.root
	cmd.Env = []string{"HOME=" + c.root, "PATH=" + c.path}
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func TestTheServerTheTestsAndTheToolsShareCompiledPackages(t *testing.T) {
	c := newCheckout(t)
	out := c.run("make server")
	if !strings.Contains(out, "ran with: server ./data") {
		t.Errorf("make server has run no server:\n%s", out)
	}
	c.run("make install; .ci/test --build; .ci/tool gotestsum")

	const flags = "CGO_ENABLED=0 -gcflags=all=-dwarf=false"
	want := []string{
		"ais: " + flags + " -trimpath",
		"ais: " + flags + " -trimpath",
		"ais: " + flags + " -trimpath",
		"ais-miniature: " + flags + " -tags=miniature -trimpath",
		"gotestsum: " + flags + " -trimpath",
	}
	builds, err := os.ReadFile(filepath.Join(c.root, "builds"))
	c.must(err)
	got := strings.Split(strings.TrimSpace(string(builds)), "\n")
	if !slices.Equal(got, want) {
		t.Errorf("got the builds\n%s\nwant\n%s", builds, strings.Join(want, "\n"))
	}
}

func TestInstallSaysWhetherTheShellFindsTheBinary(t *testing.T) {
	for _, test := range []struct{ name, script, installed, warning string }{
		{"on the PATH", "PATH=$PATH:~/go/bin make install", "go/bin/ais", ""},
		{"not on the PATH", "make install", "go/bin/ais", "go/bin is not on your PATH"},
		{"given directory", `PATH="$PATH:$HOME/my bin" make install 'BINDIR=~/my bin'`, "my bin/ais", ""},
		{"hidden by another", "make install BINDIR=old; PATH=$PATH:~/old:~/new make install BINDIR=new", "new/ais", "old/ais instead"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newCheckout(t)
			out := c.run(test.script)
			warned := strings.Contains(out, "export PATH=")
			if warned != (test.warning != "") || !strings.Contains(out, test.warning) {
				t.Errorf("want the warning %q, got:\n%s", test.warning, out)
			}
			c.run("'./" + test.installed + "'")
		})
	}
}
