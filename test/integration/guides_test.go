package integration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/prereq"
	"github.com/ais/ais/test/testport"
)

// TestGuides runs the ```sh blocks of the README, the guides and the API references. Each page gets one shell, an
// empty directory and a new three-node `ais dev` cluster, because a reader may start with any page.
// Package cli checks the commands in ```console blocks, which cannot run here.
func TestGuides(t *testing.T) {
	t.Parallel()
	runGuides(t, workingTree, guidePages(t, workingTree), func(page string) (cli, server string) {
		if page == "README.md" {
			return realProgram, realProgram
		}
		return program, program
	})
}

// TestCompatGuides runs the guides of the previous release, with its CLI, against the current server.
func TestCompatGuides(t *testing.T) {
	t.Parallel()
	source := extractRelease(t, previousRelease(t))
	released := buildSource(t, source)
	pages := sized([]string{"docs/guides/usage.md"}, guidePages(t, source))
	runGuides(t, source, pages, func(string) (cli, server string) { return released, realProgram })
}

// guidePages returns the pages of a source directory whose commands can run, relative to it.
func guidePages(t *testing.T, source string) []string {
	pages, err := fs.Glob(os.DirFS(source), "docs/guides/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no guides found: %v", err)
	}
	pages = append(pages, "README.md", "docs/reference/rest.md", "docs/reference/s3.md")
	return slices.DeleteFunc(pages, func(page string) bool {
		return strings.TrimSpace(guideScript(sourceText(t, source, page))) == ""
	})
}

func runGuides(t *testing.T, source string, pages []string, programs func(page string) (cli, server string)) {
	for _, page := range pages {
		script := guideScript(sourceText(t, source, page))
		t.Run(strings.TrimSuffix(filepath.Base(page), ".md"), func(t *testing.T) {
			t.Parallel()
			cli, bin := programs(page)
			script := withOwnServers(t, script)
			shell := newGuideShell(t, cli, script)
			shell.source = source
			var flags []string
			if strings.Contains(script, "ais block ") {
				flags = []string{"--iscsi"}
			}
			cluster := startDevCluster(t, bin, flags...)
			if filepath.Base(page) == "README.md" { // its reader is in a checkout where `make dev` runs
				symlink(t, cluster, filepath.Join(shell.dir, "dev"))
				symlink(t, shell.bin, filepath.Join(shell.dir, "bin"))
			}
			if strings.Contains(script, "$MINIO_URL") {
				old := miniotest.Start(t)
				symlink(t, miniotest.Program(t, "mc"), filepath.Join(shell.bin, "mc"))
				shell.env = []string{"MINIO_URL=" + old.URL, "MINIO_ROOT_USER=" + old.AccessKey, "MINIO_ROOT_PASSWORD=" + old.SecretKey}
			}
			for _, variable := range []string{"SFTP_PORT", "SERVER_PORT"} { // in the guides of 0.7.0
				if strings.Contains(script, variable) {
					shell.env = append(shell.env, variable+"="+strconv.Itoa(testport.Take(t, 1)))
				}
			}
			if strings.Contains(script, "import webdataset") {
				shell.env = append(shell.env, webDatasetPath(t))
			}
			if strings.Contains(script, "$WEST_URL") {
				shell.env = append(shell.env, "WEST_URL="+startNode(t).url(), "WEST_ACCESS_KEY="+rootKey, "WEST_SECRET_KEY="+rootSecret)
			}
			if strings.Contains(script, "tofu ") {
				prepareTerraform(t, shell, cluster)
			}
			if err := shell.run(t.Context(), filepath.Join(cluster, "env")); err != nil {
				t.Errorf("%s: %v", page, err)
			}
		})
	}
}

var (
	// guideServer matches the line that a reader runs in a terminal of its own.
	guideServer = regexp.MustCompile(`(?m)^ais server .*$`)
	// guideSFTPPort matches the port of the SFTP server, and no longer number.
	guideSFTPPort = regexp.MustCompile(`(:|-P )2022\b`)
)

// inServerTerminal defines a shell function that does what a reader does in the server's terminal: it stops the
// previous server, starts the one in its arguments, and waits until that serves. It is one line, to keep the page's numbers.
const inServerTerminal = `in_server_terminal() { ` +
	`if [[ -v server_pid ]]; then kill "$server_pid"; wait "$server_pid"; fi; ` +
	`"$@" --address 127.0.0.1:9000 & server_pid=$!; ` +
	`until curl -sf http://127.0.0.1:9000/minio/health/cluster; do kill -0 "$server_pid"; sleep 1; done; }; `

// withOwnServers adapts a script that starts servers: `ais server` runs in the background, and each server gets a free port.
func withOwnServers(t *testing.T, script string) string {
	if guideServer.MatchString(script) {
		script = inServerTerminal + guideServer.ReplaceAllString(script, "in_server_terminal $0")
		script = strings.ReplaceAll(script, "127.0.0.1:9000", "127.0.0.1:"+strconv.Itoa(testport.Take(t, 1)))
	}
	if strings.Contains(script, "rclone serve sftp") {
		script = guideSFTPPort.ReplaceAllString(script, "${1}"+strconv.Itoa(testport.Take(t, 1)))
	}
	return script
}

// webDatasetPath returns the PYTHONPATH under which python3 finds what .ci/tools installs of WebDataset.
func webDatasetPath(t *testing.T) string {
	dir, err := filepath.Abs("../../bin/_tools/webdataset")
	if err != nil {
		t.Fatal(err)
	}
	python := requireProgram(t, "python3")
	check := exec.CommandContext(t.Context(), python, "-c", "import webdataset")
	check.Env = append(programEnvironment(python), "PYTHONPATH="+dir)
	if check.Run() != nil {
		prereq.Missing(t, "the Python package webdataset")
	}
	return "PYTHONPATH=" + dir
}

func TestGuideShellReportsTheFailingLine(t *testing.T) {
	t.Parallel()
	const start = "Text\n```console\n$ false\n```\n1. Step\n   ```sh\n   cat >file <<EOF\n   word\n   EOF\n   ```\n```sh\ngrep -qx word file\n"
	for last, want := range map[string]string{
		"true":           "<nil>",
		"false":          "line 13: false",
		"false | cat":    "line 13",
		"x=$(false)":     "line 13",
		"echo $MISTYPED": "MISTYPED: unbound variable",

		"cat file  # prints: word": "<nil>",
		"cat file  # prints: wor":  "line 13",
		"cat gone  # fails: gone":  "<nil>",
		"cat gone  # fails: quota": "line 13",
		"cat file  # fails: word":  "line 13",
	} {
		shell := newGuideShell(t, program, guideScript(start+last+"\ntrue\n```\n"))
		if got := fmt.Sprint(shell.run(t.Context(), os.DevNull)); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q in it", last, got, want)
		}
	}
}

// guideScript blanks every line of a page that is outside its ```sh blocks, so the shell's line numbers are the page's.
func guideScript(page string) string {
	var script strings.Builder
	indent, inside := "", false
	for line := range strings.SplitSeq(page, "\n") {
		switch text := strings.TrimSpace(line); {
		case inside && text == "```":
			inside = false
		case inside:
			script.WriteString(withExpectation(strings.TrimPrefix(line, indent)))
		case text == "```sh":
			indent, _, inside = strings.Cut(line, text)
		}
		script.WriteByte('\n')
	}
	return script.String()
}

// withExpectation turns the comment of a command into its check. "# prints: TEXT" demands that line in the output,
// and "# fails: TEXT" a failure whose message has the text.
func withExpectation(line string) string {
	if command, text, ok := strings.Cut(line, "  # prints: "); ok {
		return fmt.Sprintf("%s | grep -Fx '%s'", command, text)
	}
	if command, text, ok := strings.Cut(line, "  # fails: "); ok {
		return fmt.Sprintf("{ ! %s; } 2>&1 | grep -F '%s'", command, text)
	}
	return line
}

// guideShell runs one page's script in an empty directory, with a home directory of its own.
type guideShell struct {
	script, log    string // files
	dir, bin, home string
	source         string // the directory that the page is from
	env            []string
	limit          time.Duration // 0 stands for hangMax
}

// guidePrograms finds the programs that a guide may use besides ais and the base system.
var guidePrograms = regexp.MustCompile(`(?m)(?:^|[\s(|])(aws|curl|e2fsck|iscsi-ls|jq|mke2fs|openssl|python3|qemu-img|qemu-io|rclone|restic|rsync|s3cmd|sftp|ssh-keygen)\s`)

func newGuideShell(t *testing.T, bin, script string) *guideShell {
	t.Helper()
	s := &guideShell{script: config(t, script), log: filepath.Join(t.TempDir(), "log"), dir: t.TempDir(), bin: t.TempDir(), home: t.TempDir()}
	symlink(t, bin, filepath.Join(s.bin, "ais"))
	seen := map[string]bool{}
	for _, match := range guidePrograms.FindAllStringSubmatch(script, -1) {
		if name := match[1]; !seen[name] {
			seen[name] = true
			symlink(t, requireProgram(t, name), filepath.Join(s.bin, name))
		}
	}
	return s
}

// run sources envFile and runs the script up to its first failing command. It ends whatever the script left running.
func (s *guideShell) run(ctx context.Context, envFile string) error {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(s.limit, hangMax))
	defer cancel()
	log, err := os.Create(s.log)
	if err != nil {
		return err
	}
	const driver = `source "$1"; trap 'echo "failed at line $LINENO: $BASH_COMMAND" >&2' ERR; source "$2"`
	cmd := exec.CommandContext(ctx, "bash", "-Eeuo", "pipefail", "-c", driver, "guide", envFile, s.script)
	cmd.Dir = s.dir
	cmd.Env = append(environment(), "HOME="+s.home, "PATH="+s.bin+":/usr/bin:/bin:"+os.Getenv("PATH"),
		"PYTHONUSERBASE="+filepath.Join(os.Getenv("HOME"), ".local"))
	cmd.Env = append(cmd.Env, s.env...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	err = cmd.Run()
	if cmd.Process != nil {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // fails if the group is empty, as it usually is
	}
	if err = errors.Join(err, log.Close()); err != nil {
		return fmt.Errorf("%w; end of the output:\n%s", err, (&node{log: s.log}).logTail(30))
	}
	return nil
}

// startDevCluster runs `ais dev` until the test ends. It returns the cluster's directory once all three nodes vote
// and the map is settled, which happens before a reader has typed a command.
func startDevCluster(t *testing.T, bin string, flags ...string) string {
	t.Helper()
	dir, port := t.TempDir(), testport.Take(t, 30)
	first := &node{t: t, port: port, log: filepath.Join(dir, "node0.log")}
	var output strings.Builder
	cmd := exec.Command(bin, append([]string{"dev", "--dir", dir, "--port", strconv.Itoa(port)}, flags...)...)
	cmd.Env = append(environment(), "AIS_ROOT_ACCESS_KEY="+rootKey, "AIS_ROOT_SECRET_KEY="+rootSecret)
	cmd.Stdout, cmd.Stderr = &output, &output
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // its output says how it ended
		close(ended)
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // an error means that it has ended already
		<-ended
		for i := range 3 {
			n := &node{t: t, port: port + 10*i, log: filepath.Join(dir, fmt.Sprintf("node%d.log", i))}
			n.wantNoViolation(t)
		}
		if t.Failed() {
			t.Logf("end of the first node's log:\n%s", first.logTail(15))
		}
	})
	eventually(t, readyMax, "ais dev is ready", func() error {
		select {
		case <-ended:
			t.Fatalf("ais dev ended:\n%s", &output)
		default:
		}
		if _, err := os.Stat(filepath.Join(dir, "cluster.json")); err != nil {
			return err
		}
		c, err := cluster(t.Context(), first)
		if err == nil && (c.State != "ok" || voters(c) != 3 || c.Map.Settled != c.Map.Version) {
			err = fmt.Errorf("%s, %d voters, map %+v: %q", c.State, voters(c), c.Map, c.Notes)
		}
		return err
	})
	return dir
}

func symlink(t *testing.T, target, link string) {
	t.Helper()
	absolute, err := filepath.Abs(target)
	if err == nil {
		err = os.Symlink(absolute, link)
	}
	if err != nil {
		t.Fatal(err)
	}
}
