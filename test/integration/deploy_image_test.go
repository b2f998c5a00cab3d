package integration

import (
	"regexp"
	"strings"
	"testing"
)

func TestDeployImageBuildsWithoutBuildKit(t *testing.T) {
	t.Parallel()
	withoutDefault := regexp.MustCompile(`\$(\w|\{\w+\})`)
	onlyBuildKit := regexp.MustCompile(`^(RUN|COPY|ADD) .*(--(mount|network|security|chmod|link|parents|exclude)\b|<<)`)
	for _, s := range readStages(t) {
		if withoutDefault.MatchString(s.from) {
			t.Errorf("%s: only BuildKit sets this variable, so it needs a default", s.from)
		}
		for _, line := range s.instructions {
			if onlyBuildKit.MatchString(line) {
				t.Errorf("%s: this needs BuildKit", line)
			}
		}
	}
}

// The linker ignores -X for a variable that does not exist.
func TestDeployImageKnowsItsCommit(t *testing.T) {
	t.Parallel()
	variable := regexp.MustCompile(`(?s)\nARG COMMIT\n.*-X \S+/cli\.(\w+)=\$COMMIT`).FindStringSubmatch(shipped(t, "Dockerfile", nil))
	if variable == nil || !strings.Contains(sourceText(t, "../../cli/version.go"), "\nvar "+variable[1]+" = ") {
		t.Error("the Dockerfile does not pass COMMIT to a variable of cli/version.go")
	}
	for _, name := range []string{"../../docs/guides/containers.md", "../../.github/workflows/release.yml"} {
		if !strings.Contains(sourceText(t, name), "--build-arg COMMIT=") {
			t.Errorf("%s builds the image without COMMIT", name)
		}
	}
}

// TestDeployImageInAStrictEngine starts the image with an arbitrary user of group 0, few open files, and a proxy
// that leads nowhere.
func TestDeployImageInAStrictEngine(t *testing.T) {
	t.Parallel()
	im := readImage(t)
	c := im.newContainer(t, newLAN(t, 1), 0, "ais")
	c.uid, c.gid = 1000680000, 0
	c.env = append(c.env, "AIS_ROOT_ACCESS_KEY="+rootKey, "AIS_ROOT_SECRET_KEY="+rootSecret,
		"http_proxy=http://127.0.0.1:3128", "no_proxy=localhost,127.0.0.1")
	c.command = append([]string{"sh", "-c", `ulimit -n 4096 && exec "$@"`, "sh"}, im.commandLine(nil, nil)...)
	c.writeFile("/etc/hosts", "127.0.0.1 ais\n", 0o644, 0)
	im.mountVolume(c, "/var/lib/ais")
	c.start()
	c.awaitCommand(im.healthcheck...)
	c.mustRun("show", "cluster")

	const warning = `level=WARN msg="setting lowered`
	if log := c.main.output(); strings.Contains(log, warning) || !strings.Contains(log, "key=limits.connections") {
		t.Errorf("want limits.connections lowered without a warning, because nobody has set it:\n%s", log)
	}
	c.mustRun("config", "cluster", "limits.connections=100000")
	c.stop()
	c.start()
	c.awaitCommand(im.healthcheck...)
	if log := c.main.output(); !strings.Contains(log, warning) {
		t.Errorf("no warning that a configured limit is lowered:\n%s", log)
	}
}

func TestDeployImageOnAFolderOfRoot(t *testing.T) {
	t.Parallel()
	im := readImage(t)
	c := im.newContainer(t, newLAN(t, 1), 0, "ais")
	c.mkdir("/var/lib/ais", 0o755, 0, 0)
	for dir, want := range map[string]string{
		"/var/lib/ais":       "chown -R 65532:65532 /var/lib/ais",
		"/var/lib/ais/below": "install -d -m 700 -o 65532 -g 65532 /var/lib/ais/below",
	} {
		_, err := c.exec("ais", "node", "--dir", dir)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "--user") {
			t.Errorf("got %v, want the advice %q, and --user", err, want)
		}
	}
}

// awaitCommand waits until a command succeeds in the container.
func (c *container) awaitCommand(command ...string) {
	c.t.Helper()
	c.await(strings.Join(command, " "), func() error {
		_, err := c.exec(command...)
		return err
	})
}
