package fullsize

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/api/client"
)

// memoryBudget is that of every node. A quarter of it is for the caches of the index.
const memoryBudget = 4 * gib

// node is one process with one disk.
type node struct {
	dir  string
	port int
	api  *client.Client

	process *os.Process
	ended   chan struct{}
}

func (n *node) host() string             { return fmt.Sprint("127.0.0.1:", n.port) }
func (n *node) clusterPort() int         { return n.port + 1 }
func (n *node) admin(path string) string { return fmt.Sprint("http://127.0.0.1:", n.port+3, path) }

// data returns a path in the directory that ais keeps on the disk.
func (n *node) data(names ...string) string {
	return filepath.Join(n.dir, "disk", ".ais", filepath.Join(names...))
}

// flags are those of `ais node` and `ais volume`.
func (n *node) flags() []string {
	return []string{"--dir", filepath.Join(n.dir, "state"), "--mountpath", filepath.Join(n.dir, "disk"),
		"--listen", n.host(), "--memory", fmt.Sprint(memoryBudget)}
}

// launch starts a command that writes to the node's log.
func (n *node) launch(t testing.TB, cmd *exec.Cmd) {
	log, err := os.OpenFile(filepath.Join(n.dir, "log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	must(t, err)
	cmd.Stdout = log
	cmd.Stderr = log
	must(t, cmd.Start())
	ended := make(chan struct{})
	n.process = cmd.Process
	n.ended = ended
	go func() {
		_ = cmd.Wait() // the log explains an early end
		close(ended)
	}()
	must(t, log.Close())
}

func (n *node) running() bool {
	select {
	case <-n.ended:
		return false
	default:
		return n.process != nil
	}
}

// stop ends some nodes together.
func stop(signal syscall.Signal, nodes ...*node) {
	for _, n := range nodes {
		if n.running() {
			_ = n.process.Signal(signal) // it may just have ended
		}
	}
	for _, n := range nodes {
		if n.running() {
			<-n.ended
		}
	}
}

func (n *node) log() string {
	text, _ := os.ReadFile(filepath.Join(n.dir, "log")) // there is none before the start
	return string(text)
}

// cpu returns the CPU time of the running process. Unlike /proc, its clock counts nanoseconds.
func (n *node) cpu(t testing.TB) time.Duration {
	const scheduledTime = 2 // as in clock_getcpuclockid(3)
	var now unix.Timespec
	must(t, unix.ClockGettime(^int32(n.process.Pid)<<3|scheduledTime, &now))
	return time.Duration(now.Nano())
}

// files counts those in a directory of the disk.
func (n *node) files(t testing.TB, dir string) (count int) {
	err := filepath.WalkDir(n.data(dir), func(_ string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && !entry.IsDir() {
			count++
		}
		return err
	})
	must(t, err)
	return count
}
