package integration

import (
	"context"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/test/prereq"
)

func TestDeployPackages(t *testing.T) {
	t.Parallel()
	dist := t.TempDir()
	stdoutOf(t, "env", "VERSION=v1.2.3-rc.1", "../../deploy/dist", dist, "linux/"+runtime.GOARCH)
	artifact := func(t *testing.T, pattern string) string {
		t.Helper()
		found, err := filepath.Glob(filepath.Join(dist, pattern))
		if len(found) != 1 {
			t.Fatalf("%s: got %q, %v; want one file", pattern, found, err)
		}
		return found[0]
	}
	contains := func(t *testing.T, text string, wanted ...string) {
		t.Helper()
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing in:\n%s", want, text)
			}
		}
	}
	files := []string{"/usr/bin/ais\n", "/usr/lib/systemd/system/ais.service\n", "/etc/ais/ais.toml\n", "/man1/ais.1.gz\n",
		"/usr/lib/systemd/system/ais-server.service\n", "/etc/ais/server.env\n",
		"/man1/ais-node.1.gz\n", "/bash-completion/completions/ais\n", "/_ais\n", "/ais.fish\n"}

	t.Run("checksums", func(t *testing.T) {
		contains(t, stdoutOf(t, "env", "-C", dist, "LC_ALL=C", "sha256sum", "-c", "SHA256SUMS"), ".deb: OK", ".rpm: OK", ".tar.gz: OK")
	})
	t.Run("archive", func(t *testing.T) {
		dir := t.TempDir()
		contains(t, stdoutOf(t, "tar", "-xvf", artifact(t, "ais_1.2.3-rc.1_linux_*.tar.gz"), "-C", dir, "--strip-components=1"),
			"/LICENSE\n", "/ais.service\n", "/ais-server.service\n", "/server.env\n", "/man/ais.1.gz\n", "/completions/ais.bash\n")
		contains(t, stdoutOf(t, filepath.Join(dir, "ais"), "--version"), "ais version v1.2.3-rc.1\n")
	})
	t.Run("rpm", func(t *testing.T) {
		listing := stdoutOf(t, requireProgram(t, "rpm"), "--dbpath", t.TempDir(), "-qp", artifact(t, "*.rpm"),
			"--queryformat", `%{VERSION}\n[%{FILEFLAGS:fflags} %{FILEMODES:perms} %{FILEGROUPNAME} %{FILENAMES}\n]%{PREIN}`)
		contains(t, listing, append(files, "1.2.3~rc.1\n", "cn -rw-r----- ais /etc/ais/ais.toml", "cn -rw-r----- ais /etc/ais/server.env",
			"-rwxr-xr-x root /usr/bin/ais", "useradd")...)
	})
	t.Run("deb", func(t *testing.T) {
		deb := artifact(t, "ais_1.2.3~rc.1-1_*.deb")
		contains(t, stdoutOf(t, requireProgram(t, "dpkg-deb"), "--contents", deb), files...)

		prereq.Root(t, "to install the package in a private copy of the system")
		for _, name := range []string{"systemd-analyze", "ip", "curl"} {
			requireProgram(t, name)
		}
		released := releasedPackage(t, artifact(t, "ais_1.2.3-rc.1_linux_*.tar.gz"))
		ctx, cancel := context.WithTimeout(t.Context(), 2*hangMax)
		defer cancel()
		cmd := exec.CommandContext(ctx, requireProgram(t, "unshare"), "--mount", "--net", "--pid", "--fork", "--kill-child",
			"bash", "testdata/install-deb.sh", deb, released, t.TempDir())
		cmd.Env = environment()
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	})
}

// releasedPackage builds the .deb of the previous release. It takes the man pages and completions from an archive of this one.
func releasedPackage(t *testing.T, archive string) string {
	commit := previousRelease(t)
	source := extractRelease(t, commit)
	dir := t.TempDir()
	stdoutOf(t, "tar", "-xf", archive, "-C", dir, "--strip-components=1")
	stdoutOf(t, "cp", "-r", source+"/deploy/package/.", dir)
	stdoutOf(t, "cp", buildSource(t, source), filepath.Join(dir, "ais"))
	tool, err := filepath.Abs("../../.ci/tool")
	succeed(t, err)
	stdoutOf(t, "env", "-C", dir, "ARCH="+runtime.GOARCH, "VERSION="+releaseVersion(t, commit), tool, "nfpm", "package", "--packager", "deb", "--target", "released.deb")
	return filepath.Join(dir, "released.deb")
}

func TestDeployDistRejectsBadArguments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ version, platform, want string }{
		{"v1.2.3", "linux", "unsupported platform 'linux'"},
		{"latest", "linux/amd64", "invalid version 'latest'"},
	} {
		out, err := exec.CommandContext(t.Context(), "env", "VERSION="+c.version, "../../deploy/dist", t.TempDir(), c.platform).CombinedOutput()
		if err == nil || !strings.Contains(string(out), c.want) {
			t.Errorf("%s %s: got %v, %s; want %q", c.version, c.platform, err, out, c.want)
		}
	}
}

func TestDeployWorkflow(t *testing.T) {
	t.Parallel()
	actionlint := "../../bin/_tools/actionlint/bin/actionlint"
	if _, err := exec.LookPath(actionlint); err != nil {
		actionlint = requireProgram(t, "actionlint")
	}
	if out, err := exec.CommandContext(t.Context(), actionlint, "../../.github/workflows/release.yml").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
