package loopfs

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/test/prereq"
)

// Mount creates a filesystem of a kind such as "ext4" in a new sparse image, and returns its mount point.
// The end of the test unmounts it, which frees the loop device.
func Mount(t testing.TB, kind, image string, sizeBytes int64, mkfsFlags ...string) string {
	t.Helper()
	prereq.Root(t, "to mount a loop device")
	if err := os.WriteFile(image, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(image, sizeBytes); err != nil {
		t.Fatal(err)
	}
	Run(t, "mkfs."+kind, append([]string{"-q", image}, mkfsFlags...)...)
	return mount(t, "-t", kind, "-o", "loop,noatime", image)
}

// Bind mounts a directory a second time until the end of the test, and returns the new mount point.
func Bind(t testing.TB, dir string) string {
	t.Helper()
	return mount(t, "--bind", dir)
}

func mount(t testing.TB, args ...string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "mount")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	Run(t, "mount", append(args, dir)...)
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error("unmount", dir, err)
		}
	})
	return dir
}

// Run runs a filesystem tool, which must succeed. It also works in a cleanup function.
func Run(t testing.TB, name string, args ...string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		prereq.Missing(t, "the program "+name)
	}
	cmd := exec.Command(name, args...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}
