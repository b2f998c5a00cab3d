package integration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/test/testport"
)

const (
	rootKey    = "AKINTEGRATION"
	rootSecret = "integration/secret+of=forty+characters00"
	region     = "us-east-1"

	// hangMax is the deadline of every wait and request. It only detects hangs: limits on speed are in the benchmarks.
	hangMax  = 5 * time.Minute
	readyMax = hangMax // from start to ready, replay included
	drainMax = hangMax // from SIGTERM to the end
)

// node is one ais process, which may be ended and started again on the same data and ports.
type node struct {
	t    testing.TB
	dir  string   // holds data, log and whatever else the test needs
	port int      // public; the next three are the node's too
	args []string // beside --dir and --listen
	env  []string // beside the root keys
	host string   // of its addresses; "": loopback
	wrap []string // what the process is run by, such as ip netns exec; none: it is run as it is
	bin  string   // "": the program under test

	command []string // replaces the verb node and all its flags

	cmd   *exec.Cmd
	ended chan struct{} // closed when the process of cmd has ended
	log   string        // path
}

// startNode makes a node in a new folder and waits until it is ready. Its log is shown if the test
// fails, and it ends with the test.
func startNode(t testing.TB, args ...string) *node {
	t.Helper()
	return startNodeIn(t, t.TempDir(), args...)
}

// startNodeIn is startNode with a folder of the caller's.
func startNodeIn(t testing.TB, dir string, args ...string) *node {
	t.Helper()
	n := &node{t: t, dir: dir, port: testport.Take(t, 4), args: args, log: filepath.Join(dir, "log")}
	t.Cleanup(func() {
		n.kill()
		n.wantNoViolation(t)
		if t.Failed() {
			t.Logf("end of the node's log:\n%s", n.logTail(25))
		}
	})
	n.start()
	return n
}

// start runs the process and waits until it is ready.
func (n *node) start() {
	n.t.Helper()
	n.launch()
	began := time.Now()
	eventually(n.t, readyMax, "the node is ready", func() error {
		select {
		case <-n.ended:
			// Release 0.1.0 crashes if it becomes the primary before it has built its event sender.
			if n.bin != "" && strings.Contains(n.logTail(20), "notify.(*Sender).Run(0x0") {
				n.launch()
				break
			}
			n.t.Fatalf("the node ended before it was ready (%v):\n%s", n.cmd.ProcessState, n.logTail(40))
		default:
		}
		return n.ready()
	})
	recordSince(n.t, "ready-s", began)
	n.t.Logf("node %d ready after %v", n.cmd.Process.Pid, time.Since(began).Round(time.Millisecond))
}

// launch runs the process and does not wait for anything.
func (n *node) launch() {
	n.t.Helper()
	log, err := os.OpenFile(n.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		n.t.Fatal(err)
	}
	defer log.Close()
	args := append([]string{"node"}, withDefaults(n.args, "--dir", filepath.Join(n.dir, "data"), "--listen", n.address())...)
	if n.command != nil {
		args = n.command
	}
	bin := n.bin
	if bin == "" {
		bin = program
	}
	command := append(append(slices.Clone(n.wrap), bin), args...)
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = append(environment(), "AIS_ROOT_ACCESS_KEY="+rootKey, "AIS_ROOT_SECRET_KEY="+rootSecret)
	cmd.Env = append(cmd.Env, n.env...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // no orphan if the test binary dies
	if err := cmd.Start(); err != nil {
		n.t.Fatalf("start the node: %v", err)
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // how it ended is in ProcessState
		close(ended)
	}()
	n.cmd, n.ended = cmd, ended
}

// kill is kill -9; it returns when the process is gone.
func (n *node) kill() {
	if n.cmd == nil {
		return
	}
	_ = n.cmd.Process.Kill() // an error means that it has ended already
	<-n.ended
}

// stop is SIGTERM: drain and end with 0.
func (n *node) stop() {
	n.t.Helper()
	defer recordSince(n.t, "drain-s", time.Now())
	n.signal(syscall.SIGTERM)
	n.awaitDrained()
}

// awaitDrained waits until the process ends after SIGTERM, and wants the exit code 0.
func (n *node) awaitDrained() {
	n.t.Helper()
	select {
	case <-n.ended:
	case <-time.After(drainMax):
		n.t.Fatalf("the node has not ended %v after SIGTERM", drainMax)
	}
	if code := n.cmd.ProcessState.ExitCode(); code != 0 {
		n.t.Errorf("SIGTERM: got exit %v, want 0", n.cmd.ProcessState)
	}
}

// running reports whether the process still runs.
func (n *node) running() bool {
	select {
	case <-n.ended:
		return false
	default:
		return true
	}
}

func (n *node) ready() error {
	ctx, cancel := context.WithTimeout(n.t.Context(), hangMax)
	defer cancel()
	_, err := n.askAdmin(ctx, "/readyz")
	return err
}

// askAdmin reads a page of the admin port. The request is signed: a node in a network of its own takes it
// for one from another machine.
func (n *node) askAdmin(ctx context.Context, path string) (string, error) {
	signed := &raw{url: n.adminURL(), key: rootKey, secret: rootSecret, region: region, now: time.Now, client: plain}
	r, err := signed.do(ctx, call{method: "GET", path: path})
	if err == nil && r.status != http.StatusOK {
		err = fmt.Errorf("%s: %d: %s", path, r.status, r.body)
	}
	return string(r.body), err
}

// metrics reads the admin port's /metrics.
func (n *node) metrics() string {
	n.t.Helper()
	text, err := n.askAdmin(n.t.Context(), "/metrics")
	if err != nil {
		n.t.Fatal(err)
	}
	return text
}

func (n *node) address() string  { return n.portAddress(0) }
func (n *node) url() string      { return "http://" + n.address() }
func (n *node) adminURL() string { return "http://" + n.portAddress(3) }

// portAddress is the address of one of the node's ports: 0 the public one, 1 the cluster's, 2 gossip's,
// 3 the admin's.
func (n *node) portAddress(offset int) string {
	host := n.host
	if host == "" {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, strconv.Itoa(n.port+offset))
}

// mountpath is where the node keeps its volumes by default.
func (n *node) mountpath() string { return filepath.Join(n.dir, "data", "mountpath") }

// peakMemory is the largest resident set of the process so far, in bytes.
func (n *node) peakMemory() int64 {
	n.t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.cmd.Process.Pid))
	if err != nil {
		n.t.Fatal(err)
	}
	for line := range strings.Lines(string(status)) {
		if rest, ok := strings.CutPrefix(line, "VmHWM:"); ok {
			kib, err := strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
			if err != nil {
				n.t.Fatal(err)
			}
			return kib << 10
		}
	}
	n.t.Fatalf("no VmHWM in\n%s", status)
	return 0
}

func (n *node) logText() string {
	text, err := os.ReadFile(n.log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

func (n *node) wantNoViolation(t testing.TB) {
	if line := invariant.FirstViolation(n.logText()); line != "" {
		t.Errorf("the node at %s has violated an invariant: %s", n.address(), line)
	}
}

func (n *node) logTail(lines int) string {
	all := bytes.Split([]byte(n.logText()), []byte("\n"))
	return string(bytes.Join(all[max(0, len(all)-lines):], []byte("\n")))
}

// environment is what a child process gets of ours: nothing that would lead a client elsewhere.
func environment() []string {
	// Dozens of processes share the cores. With one thread each, they spend less time looking for work.
	threads := "GOMAXPROCS=" + sized("1", "")
	garbage := "GOGC=" + sized("400", "") // their heaps are small
	return []string{threads, garbage, "TMPDIR=" + os.TempDir(), "PATH=/usr/bin:/bin:/usr/sbin:/sbin", "HOME=" + os.TempDir(), "LANG=C.UTF-8", "LC_ALL=C.UTF-8",
		"AWS_EC2_METADATA_DISABLED=true"}
}

// plain is for unsigned requests and the admin port. It asks for no compression, which doubles the cost of /metrics.
var plain = &http.Client{Timeout: hangMax, Transport: &http.Transport{DisableCompression: true, IdleConnTimeout: 90 * time.Second}}

// eventually waits until try gives no error; after limit it fails the test with the last one.
func eventually(t testing.TB, limit time.Duration, what string, try func() error) {
	t.Helper()
	deadline := time.NewTimer(limit)
	defer deadline.Stop()
	// Polls cost more CPU than an idle cluster, so a long wait polls less often.
	const pauseMin = 20 * time.Millisecond
	pauseMax := sized(400*time.Millisecond, pauseMin)
	began := time.Now()
	for {
		err := try()
		if err == nil {
			return
		}
		select {
		case <-time.After(min(pauseMin+time.Since(began)/8, pauseMax)):
		case <-deadline.C:
			failure := fmt.Sprintf("waited %v for this and it did not come: %s: %v", limit, what, err)
			noteFailure(t, failure)
			t.Fatal(failure)
		case <-t.Context().Done():
			t.Fatalf("canceled while waiting: %s", what)
		}
	}
}

var errUnlike = errors.New("not what was written")

// withDefaults puts each pair of a flag and its value before args, unless args has that flag.
func withDefaults(args []string, pairs ...string) []string {
	var defaults []string
	for pair := range slices.Chunk(pairs, 2) {
		if !slices.Contains(args, pair[0]) {
			defaults = append(defaults, pair...)
		}
	}
	return append(defaults, args...)
}
