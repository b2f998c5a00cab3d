package disk

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/test/loopfs"
)

const (
	hungFileVariable = "AIS_TEST_HUNG_FILE"
	hungWait         = 30 * time.Second // ends a failing test
)

// TestHungReadLeavesProcessRunning collects garbage while a read waits for a hung disk. The collector stops every
// goroutine, so it never finishes if the read bypasses the scheduler. The reader is a child process, because a process
// in that state could not thaw the disk.
func TestHungReadLeavesProcessRunning(t *testing.T) {
	if name := os.Getenv(hungFileVariable); name != "" {
		readAndCollect(t, name)
		return
	}
	outer := loopfs.Mount(t, "ext4", filepath.Join(t.TempDir(), "image"), 64<<20)
	inner := loopfs.Mount(t, "ext4", filepath.Join(outer, "image"), 32<<20, "-b4096", "-O^has_journal", "-Elazy_itable_init=0")
	name := filepath.Join(inner, "fragmented")
	writeFragmented(t, name)

	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env, child.Stderr = append(os.Environ(), hungFileVariable+"="+name), os.Stderr
	steps, err := child.StdinPipe()
	check(t, err)
	replies, output, err := os.Pipe()
	check(t, err)
	child.Stdout = output
	check(t, child.Start())
	check(t, output.Close())
	t.Cleanup(func() { _, _, _ = child.Process.Kill(), child.Wait(), replies.Close() })
	lines := bufio.NewReader(replies)
	step := func(want string) {
		t.Helper()
		_, err := fmt.Fprintln(steps)
		check(t, err)
		check(t, replies.SetReadDeadline(time.Now().Add(hungWait)))
		if got, err := lines.ReadString('\n'); got != want+"\n" {
			t.Fatalf("the reading process: got %q and %v, want %q", got, err, want)
		}
	}

	step("opened")
	device, thaw := hang(t, outer, inner)
	step("reading")
	device.await(t, "read")
	step("collected")
	thaw()
	step("read")
}

// readAndCollect is the child process. Each line of its input starts one step.
func readAndCollect(t *testing.T, name string) {
	steps := bufio.NewScanner(os.Stdin)
	step := func(reply string, do func()) {
		steps.Scan()
		do()
		_, err := fmt.Fprintln(os.Stdout, reply)
		check(t, err)
	}
	f, err := OS().OpenFile(name, ReadOnly)
	read := make(chan error)
	step("opened", func() { check(t, err) })
	step("reading", func() {
		go func() {
			_, err := f.ReadAt(make([]byte, 4096), 0)
			read <- err
		}()
	})
	step("collected", runtime.GC)
	step("read", func() { check(t, <-read) })
}

// writeFragmented leaves an uncached file whose extents do not fit in its inode. The kernel must read their map before
// it can submit a read, and waits for that even under RWF_NOWAIT.
func writeFragmented(t *testing.T, name string) {
	f := create(t, OS(), name, nil)
	for i := range int64(16) {
		_, err := f.WriteAt(pattern(4096, 1), i<<20)
		check(t, err)
	}
	check(t, f.Sync())
	check(t, f.Close())
	// Mounting again empties the caches of this filesystem alone.
	dir := filepath.Dir(name)
	loop, err := os.Readlink(string(blockDeviceOf(t, dir)))
	check(t, err)
	device, err := os.Open("/dev/" + filepath.Base(loop)) // keeps the loop device attached
	check(t, err)
	defer func() { check(t, device.Close()) }()
	check(t, unix.Unmount(dir, 0))
	check(t, unix.Mount(device.Name(), dir, "ext4", unix.MS_NOATIME, ""))
}

// hang stops the loop device of inner, whose image is in outer. A write blocks on the frozen image, and every later
// request queues behind it.
func hang(t *testing.T, outer, inner string) (device blockDevice, thaw func()) {
	device = blockDeviceOf(t, inner)
	f := create(t, OS(), filepath.Join(inner, "written"), pattern(4096, 2))
	var writer sync.WaitGroup
	loopfs.Run(t, "fsfreeze", "--freeze", outer)
	thaw = sync.OnceFunc(func() {
		loopfs.Run(t, "fsfreeze", "--unfreeze", outer)
		writer.Wait()
		check(t, f.Close())
	})
	t.Cleanup(thaw)
	writer.Go(func() {
		if err := f.Sync(); err != nil {
			t.Error(err)
		}
	})
	device.await(t, "write")
	return device, thaw
}

// blockDevice is the directory of a device in sysfs.
type blockDevice string

func blockDeviceOf(t *testing.T, dir string) blockDevice {
	var st unix.Stat_t
	check(t, unix.Stat(dir, &st))
	return blockDevice(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(st.Dev), unix.Minor(st.Dev)))
}

// await returns once a "read" or a "write" is in flight.
func (d blockDevice) await(t *testing.T, request string) {
	t.Helper()
	column := map[string]int{"read": 0, "write": 1}[request]
	poll, limit := time.NewTicker(time.Millisecond), time.After(hungWait)
	defer poll.Stop()
	for {
		counts, err := os.ReadFile(string(d) + "/inflight")
		check(t, err)
		if strings.Fields(string(counts))[column] != "0" {
			return
		}
		select {
		case <-poll.C:
		case <-limit:
			t.Fatalf("no %s is in flight on %s", request, d)
		}
	}
}
