package faultfs

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/test/prereq"
)

// TestMain runs the tests as root of a namespace where they do not run as root: who mounts must be.
func TestMain(m *testing.M) {
	if os.Getuid() == 0 {
		os.Exit(m.Run())
	}
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}},
	}
	// Without access to FUSE or to user namespaces, each test reports that it needs root.
	probe := exec.Command("/bin/sh", "-c", "test -w /dev/fuse && mount --make-rprivate /")
	probe.SysProcAttr = cmd.SysProcAttr
	if probe.Run() != nil {
		os.Exit(m.Run())
	}
	if err := cmd.Run(); err != nil {
		os.Exit(1)
	}
	os.Exit(0)
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// mount gives a filesystem with the file "a" of 10,000 bytes, and the directory below.
func mount(t testing.TB) (f *FS, at, below string) {
	t.Helper()
	prereq.Root(t, "to mount a FUSE filesystem")
	at, below = t.TempDir(), t.TempDir()
	f, err := Mount(below, at)
	check(t, err)
	t.Cleanup(func() {
		check(t, f.Close())
		if mounted(t, at) {
			t.Error("it is still mounted")
		}
	})
	check(t, os.WriteFile(filepath.Join(at, "a"), bytes.Repeat([]byte("0123456789"), 1000), 0o600))
	return f, at, below
}

func mounted(t testing.TB, at string) bool {
	t.Helper()
	mounts, err := os.ReadFile("/proc/self/mounts")
	check(t, err)
	return strings.Contains(string(mounts), at)
}

func TestErrors(t *testing.T) {
	f, at, _ := mount(t)
	a := filepath.Join(at, "a")
	open, err := os.OpenFile(a, os.O_RDWR, 0)
	check(t, err)
	defer open.Close()
	tries := map[string]func() error{
		"read":   func() error { _, err := open.ReadAt(make([]byte, 10), 0); return err },
		"write":  func() error { _, err := open.WriteAt([]byte("x"), 0); return err },
		"sync":   open.Sync,
		"create": func() error { return os.WriteFile(filepath.Join(at, "c"), nil, 0o600) },
		"mkdir":  func() error { return os.Mkdir(filepath.Join(at, "d"), 0o700) },
		"remove": func() error { return os.Remove(filepath.Join(at, "b")) },
		"stat":   func() error { _, err := os.Stat(a); return err },
		"list":   func() error { _, err := os.ReadDir(at); return err },
		"syncdir": func() error {
			d, err := os.Open(at)
			if err != nil {
				return err
			}
			return errors.Join(d.Sync(), d.Close())
		},
	}
	order := []string{"read", "write", "sync", "create", "mkdir", "remove", "stat", "list", "syncdir"}
	for _, c := range []struct {
		fault Fault
		fail  string
	}{
		{Fault{}, ""},
		{Fault{Ops: All, Error: syscall.EIO}, "read write sync create mkdir remove stat list syncdir"},
		{Fault{Ops: Write | Names, Error: syscall.EROFS}, "write create mkdir remove"},
		{Fault{Ops: Write, Error: syscall.ENOSPC}, "write"},
		{Fault{Ops: Sync, Error: syscall.EIO, Path: "a"}, "sync"},
		{Fault{Ops: All, Error: syscall.EIO, Path: "elsewhere"}, ""},
	} {
		f.Set()
		check(t, errors.Join(os.RemoveAll(filepath.Join(at, "c")), os.RemoveAll(filepath.Join(at, "d"))))
		check(t, os.WriteFile(filepath.Join(at, "b"), nil, 0o600))
		f.Set(c.fault)
		var failed []string
		for _, name := range order {
			if err := tries[name](); errors.Is(err, c.fault.Error) && err != nil {
				failed = append(failed, name)
			} else if err != nil {
				t.Errorf("%+v: %s: %v", c.fault, name, err)
			}
		}
		if got := strings.Join(failed, " "); got != c.fail {
			t.Errorf("%+v: got %q failing, want %q", c.fault, got, c.fail)
		}
	}
}

func TestWrongBytes(t *testing.T) {
	f, at, below := mount(t)
	a := filepath.Join(at, "a")
	want, err := os.ReadFile(a)
	check(t, err)
	f.Set(Fault{Ops: Read, Flip: true, Path: "a"})
	got, err := os.ReadFile(a)
	check(t, err)
	differ := 0
	for i := range got {
		if got[i] != want[i] {
			differ++
		}
	}
	if len(got) != len(want) || differ == 0 || differ > 10 {
		t.Errorf("flipped: got %d bytes, %d of them wrong; want %d, some", len(got), differ, len(want))
	}
	f.Set(Fault{Ops: Read, End: 4321})
	got, err = os.ReadFile(a)
	check(t, err)
	info, err := os.Stat(a)
	check(t, err)
	if !bytes.Equal(got, want[:4321]) || info.Size() != 4321 {
		t.Errorf("cut: got %d bytes of %d, want 4321", len(got), info.Size())
	}
	f.Set()
	got, err = os.ReadFile(a)
	check(t, err)
	if !bytes.Equal(got, want) {
		t.Error("the file below was changed")
	}
	check(t, os.WriteFile(filepath.Join(below, "a"), []byte("behind its back"), 0o600))
	if got, err = os.ReadFile(a); string(got) != "behind its back" {
		t.Errorf("after a change below: got %.20q, %v", got, err)
	}
}

func TestDelayAndHang(t *testing.T) {
	f, at, _ := mount(t)
	open, err := os.Open(filepath.Join(at, "a"))
	check(t, err)
	defer open.Close()
	read := func() error { _, err := open.ReadAt(make([]byte, 10), 0); return err }
	f.Set(Fault{Ops: Read, Delay: 50 * time.Millisecond})
	began := time.Now()
	check(t, read())
	if took := time.Since(began); took < 50*time.Millisecond {
		t.Errorf("a slow read took %v", took)
	}
	f.Set(Fault{Ops: Read, Hang: true, Error: syscall.EIO})
	done := make(chan error)
	go func() { done <- read() }()
	select {
	case err := <-done:
		t.Errorf("the read ended: %v", err)
	case <-time.After(50 * time.Millisecond):
	}
	check(t, open.Sync()) // others go on
	f.Set()
	if err := <-done; !errors.Is(err, syscall.EIO) {
		t.Errorf("a read that hung: got %v, want EIO", err)
	}
	check(t, read())
}

// A process that is killed while it waits for the filesystem ends, and one that holds a file of it does not keep the
// mount.
func TestHangingProcessAndOpenFile(t *testing.T) {
	f, at, _ := mount(t)
	open, err := os.Open(filepath.Join(at, "a"))
	check(t, err)
	t.Cleanup(func() { open.Close() }) // after the mount is gone
	f.Set(Fault{Ops: Read, Hang: true})
	cat := exec.Command("cat", filepath.Join(at, "a"))
	check(t, cat.Start())
	check(t, cat.Process.Kill())
	_ = cat.Wait()
}

// The mount goes with its process, however that ends.
func TestGuard(t *testing.T) {
	prereq.Root(t, "to mount a FUSE filesystem")
	if at := os.Getenv("FAULTFS_MOUNT"); at != "" {
		_, err := Mount(os.TempDir(), at)
		check(t, err)
		check(t, syscall.Kill(os.Getpid(), syscall.SIGKILL))
	}
	at := t.TempDir()
	cmd := exec.Command("/proc/self/exe", "-test.run=^TestGuard$")
	cmd.Env = append(os.Environ(), "FAULTFS_MOUNT="+at)
	if out, err := cmd.CombinedOutput(); err == nil {
		t.Fatalf("it should have been killed:\n%s", out)
	}
	deadline := time.After(20 * time.Second)
	for mounted(t, at) {
		select {
		case <-deadline:
			t.Fatal("it is still mounted")
		case <-time.After(5 * time.Millisecond):
		}
	}
}

func BenchmarkWrite(b *testing.B) {
	_, at, below := mount(b)
	for name, dir := range map[string]string{"mounted": at, "below": below} {
		b.Run(name, func(b *testing.B) {
			f, err := os.Create(filepath.Join(dir, name))
			check(b, err)
			defer f.Close()
			p := make([]byte, 64<<10)
			b.SetBytes(int64(len(p)))
			for i := 0; b.Loop(); i++ {
				_, err := f.WriteAt(p, int64(i%1000*len(p)))
				check(b, err)
			}
		})
	}
}
