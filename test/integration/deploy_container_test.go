package integration

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	api "github.com/ais/ais/api/client"
)

// container is the root directory and the settings of one container. Only its volumes are writable.
type container struct {
	t        *testing.T
	lan      *lan
	host     int // in lan
	hostname string
	root     string
	uid, gid int
	command  []string
	env      []string
	main     *process
}

func (im *image) newContainer(t *testing.T, l *lan, host int, hostname string) *container {
	t.Helper()
	c := &container{t: t, lan: l, host: host, hostname: hostname, root: t.TempDir(), uid: im.uid, gid: im.gid,
		env: slices.Clone(im.env)}
	stdoutOf(t, "cp", "--archive", "--link", im.root+"/.", c.root)
	for _, path := range im.volumes { // the test mounts one
		succeed(t, os.RemoveAll(filepath.Join(c.root, path)))
	}
	return c
}

// mountVolume gives a container a new volume, which takes the owner and mode of the image's directory.
func (im *image) mountVolume(c *container, path string) {
	c.t.Helper()
	var stat syscall.Stat_t
	succeed(c.t, syscall.Stat(filepath.Join(im.root, path), &stat))
	c.mkdir(path, os.FileMode(stat.Mode).Perm(), int(stat.Uid), int(stat.Gid))
}

func (c *container) mkdir(path string, mode os.FileMode, uid, gid int) {
	c.t.Helper()
	if path == "/" {
		return
	}
	c.mkdir(filepath.Dir(path), 0o755, 0, 0)
	path = filepath.Join(c.root, path)
	if err := os.Mkdir(path, mode); !errors.Is(err, os.ErrExist) {
		succeed(c.t, errors.Join(err, os.Chown(path, uid, gid), os.Chmod(path, mode)))
	}
}

// writeFile creates a file that belongs to root and to the group gid.
func (c *container) writeFile(path, content string, mode os.FileMode, gid int) {
	c.t.Helper()
	c.mkdir(filepath.Dir(path), 0o755, 0, 0)
	path = filepath.Join(c.root, path)
	succeed(c.t, errors.Join(os.WriteFile(path, []byte(content), mode), os.Chown(path, 0, gid), os.Chmod(path, mode)))
}

// process is a command that runs in a container.
type process struct {
	cmd   *exec.Cmd
	log   string // file with its standard output and error
	ended chan struct{}
	err   error // valid after ended is closed
}

func (p *process) output() string {
	text, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

func (c *container) spawn(command []string) *process {
	c.t.Helper()
	log, err := os.CreateTemp(c.root, "output")
	succeed(c.t, err)
	defer func() { _ = log.Close() }()
	cmd := &exec.Cmd{Path: command[0], Args: command, Env: c.env, Dir: "/", Stdout: log, Stderr: log}
	if !filepath.IsAbs(cmd.Path) {
		cmd.Path = "/usr/bin/" + cmd.Path
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: c.root, Pdeathsig: syscall.SIGKILL,
		Credential: &syscall.Credential{Uid: uint32(c.uid), Gid: uint32(c.gid)}}
	p, started := &process{cmd: cmd, log: log.Name(), ended: make(chan struct{})}, make(chan error)
	go func() {
		defer close(p.ended)
		err := c.startInNamespaces(cmd)
		started <- err
		if err == nil {
			p.err = cmd.Wait()
		}
	}()
	succeed(c.t, <-started)
	return p
}

// startInNamespaces returns its thread to the original namespaces. The thread must not end: it may have started the
// processes of other tests, which Pdeathsig would kill then.
func (c *container) startInNamespaces(cmd *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for _, kind := range []string{"net", "uts"} {
		original, err := os.Open("/proc/thread-self/ns/" + kind)
		if err != nil {
			return err
		}
		defer func() {
			if err := errors.Join(unix.Setns(int(original.Fd()), 0), original.Close()); err != nil {
				panic(err) // other tests would run in the container's namespace
			}
		}()
	}
	if err := c.enterNamespaces(); err != nil {
		return err
	}
	return cmd.Start()
}

func (c *container) enterNamespaces() error {
	network, err := os.Open("/var/run/netns/" + c.lan.host(c.host))
	if err != nil {
		return err
	}
	defer func() { _ = network.Close() }()
	if err := errors.Join(unix.Setns(int(network.Fd()), unix.CLONE_NEWNET), unix.Unshare(unix.CLONE_NEWUTS)); err != nil {
		return err
	}
	return unix.Sethostname([]byte(c.hostname))
}

// exec runs a command to its end and returns its output.
func (c *container) exec(command ...string) (string, error) {
	c.t.Helper()
	p := c.spawn(command)
	<-p.ended
	if p.err != nil {
		return "", fmt.Errorf("%s: %w: %s", strings.Join(command, " "), p.err, p.output())
	}
	return p.output(), nil
}

func (c *container) mustRun(args ...string) string {
	c.t.Helper()
	out, err := c.exec(append([]string{"ais"}, args...)...)
	succeed(c.t, err)
	return out
}

func (c *container) start() {
	c.t.Helper()
	p := c.spawn(c.command)
	c.main = p
	c.t.Cleanup(func() {
		_ = p.cmd.Process.Kill() // fails if it has ended
		<-p.ended
		if text := p.output(); c.t.Failed() {
			c.t.Logf("end of the log of %s:\n%s", c.hostname, text[max(0, len(text)-4000):])
		}
	})
}

func (c *container) stop() {
	c.t.Helper()
	succeed(c.t, c.main.cmd.Process.Signal(syscall.SIGTERM))
	<-c.main.ended
	succeed(c.t, c.main.err)
}

// await waits for a probe to pass, and fails at once if the container exits.
func (c *container) await(what string, probe func() error) {
	c.t.Helper()
	eventually(c.t, hangMax, c.hostname+" passes its "+what, func() error {
		select {
		case <-c.main.ended:
			c.t.Fatalf("%s exited: %v", c.hostname, c.main.cmd.ProcessState)
		default:
		}
		return probe()
	})
}

// newClient returns a container in which the CLI has the root key.
func (im *image) newClient(t *testing.T, l *lan, host int, endpoint string) *container {
	c := im.newContainer(t, l, host, "client")
	c.env = append(c.env, "AIS_ENDPOINT="+endpoint, "AIS_ACCESS_KEY="+rootKey, "AIS_SECRET_KEY="+rootSecret)
	return c
}

// awaitCluster waits until the endpoint reports a healthy cluster of three voters, and returns its id.
func (c *container) awaitCluster(endpoint string) string {
	c.t.Helper()
	return c.awaitClusterOf(endpoint, 3)
}

func (c *container) awaitClusterOf(endpoint string, nodes int) string {
	c.t.Helper()
	var cluster api.Cluster
	eventually(c.t, hangMax, endpoint+" is in a cluster of three voters", func() error {
		text, err := c.exec("ais", "--endpoint", endpoint, "show", "cluster", "--json")
		if err != nil {
			return err
		}
		cluster = api.Cluster{}
		succeed(c.t, json.Unmarshal([]byte(text), &cluster))
		if cluster.State != "ok" || len(cluster.Nodes) != nodes || voters(&cluster) != 3 {
			return errors.New(text)
		}
		return nil
	})
	return cluster.ID
}

// storedObjects is enough for the endpoint to be the home of only some of them.
const storedObjects = 8

func (c *container) storeObjects() {
	c.t.Helper()
	for i := range storedObjects {
		c.writeFile(fmt.Sprint("/files/", i), fmt.Sprint("content ", i), 0o644, 0)
	}
	_, err := c.exec("ais", "bucket", "create", "deployed")
	succeed(c.t, err)
	_, err = c.exec("ais", "put", "/files", "deployed/")
	succeed(c.t, err)
}

func (c *container) checkObjects(endpoint string) {
	c.t.Helper()
	for i := range storedObjects {
		got, err := c.exec("ais", "--endpoint", endpoint, "get", fmt.Sprint("deployed/", i), "-")
		if want := fmt.Sprint("content ", i); got != want {
			c.t.Fatalf("object %d from %s: got %q, %v; want %q", i, endpoint, got, err, want)
		}
	}
}

// commandLine applies the overrides of Compose or Kubernetes. A new entry point discards the default arguments.
func (im *image) commandLine(entrypoint, arguments []string) []string {
	switch {
	case entrypoint != nil:
		return slices.Concat(entrypoint, arguments)
	case arguments != nil:
		return slices.Concat(im.entrypoint, arguments)
	}
	return slices.Concat(im.entrypoint, im.cmd)
}

const deployedSecret = "a cluster secret for the deploy tests"

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// stdoutOf runs a program on the host and returns its standard output.
func stdoutOf(t *testing.T, name string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, cmp.Or(stderr.String(), string(out)))
	}
	return string(out)
}
