package integration

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// mountProgram mounts a bucket through a node. It returns when the mount is ready.
type mountProgram func(t *testing.T, n *node, bucket, dir string, options []string) error

func mountRclone(command string) mountProgram {
	return func(t *testing.T, n *node, bucket, dir string, options []string) error {
		file := config(t, fmt.Sprintf("[ais]\ntype = s3\nprovider = Other\naccess_key_id = %s\nsecret_access_key = %s\nendpoint = %s\nlist_url_encode = true\n",
			rootKey, rootSecret, n.url()))
		return tool(t.Context(), nil, "rclone", append([]string{command, "ais:" + bucket, dir, "--config", file, "--daemon", "--daemon-wait", hangMax.String()}, options...)...)
	}
}

func mountS3FS(t *testing.T, n *node, bucket, dir string, options []string) error {
	passwords := config(t, rootKey+":"+rootSecret+"\n")
	return tool(t.Context(), nil, "s3fs", append([]string{bucket, dir, "-o", "url=" + n.url() + ",passwd_file=" + passwords, "-o", "use_path_request_style"}, options...)...)
}

// TestMountsAreCloseToOpenConsistent mounts a bucket through two nodes with the options of the guide, and once with the defaults.
func TestMountsAreCloseToOpenConsistent(t *testing.T) { withFUSE(t, compareMounts) }

func compareMounts(t *testing.T) {
	f := startFleet(t, 2)
	f.awaitSettled(hangMax)
	guide := sourceText(t, "../../docs/guides/mount.md")
	for _, client := range []struct {
		name, program string
		mount         mountProgram
		options       string
	}{
		{"rclone-mount", "rclone", mountRclone("mount"), between(guide, " --daemon ", "\n")},
		{"rclone-mount2", "rclone", mountRclone("mount2"), between(guide, " --daemon ", "\n")},
		{"s3fs", "s3fs", mountS3FS, between(guide, " -o use_path_request_style ", "\n")},
	} {
		t.Run(client.name, func(t *testing.T) {
			requireProgram(t, client.program)
			newRaw(f.nodes[0]).want(t, 200, client.name, "PUT /@")
			mount := func(n *node, options string) string {
				newRaw(n).want(t, 200, client.name, "HEAD /@")
				dir := t.TempDir()
				importOK(t, client.mount(t, n, client.name, dir, strings.Fields(options)))
				t.Cleanup(func() {
					if out, err := exec.Command("umount", "--lazy", dir).CombinedOutput(); err != nil {
						t.Errorf("unmount: %v: %s", err, out)
					}
				})
				return dir
			}
			a, b := mount(f.nodes[0], client.options), mount(f.nodes[1], client.options)
			importOK(t, os.Mkdir(filepath.Join(a, "dir"), 0o755))
			wantNoFile(t, filepath.Join(b, "dir/file"))
			if client.name == "rclone-mount" { // the guide's exception: a file that the mount has just created
				newRaw(f.nodes[0]).want(t, 200, client.name, "PUT /@/dir/file first")
			}
			checkCloseToOpen(t, a, b)
			checkStaleSize(t, a, mount(f.nodes[1], ""))
			err := appendTo(filepath.Join(a, "stale"), "!")
			if got, _ := os.ReadFile(filepath.Join(b, "stale")); (err == nil) != (client.name == "s3fs") || (err == nil) != strings.HasSuffix(string(got), "!") || len(got) < 2 {
				t.Errorf("an append gave %v, and the other mount reads %q", err, got)
			}
		})
	}
}

// checkCloseToOpen changes files on one mount and reads them at once on the other, which has seen their previous state.
func checkCloseToOpen(t *testing.T, a, b string) {
	wantValue := func(dir string, v value) {
		t.Helper()
		importOK(t, checkFile(filepath.Join(dir, v.key), v))
		if info, err := os.Stat(filepath.Join(dir, v.key)); err != nil || info.Size() != v.size {
			t.Fatalf("%s: got %v, %v, want %d bytes", v.key, info, err, v.size)
		}
	}
	var v value
	for i, size := range []int64{100, 100, 5000, 10, 300_000, 100} {
		v = value{"dir/file", uint64(i + 1), size}
		importOK(t, os.WriteFile(filepath.Join(a, v.key), v.bytes(), 0o644))
		wantValue(b, v)
		wantValue(a, v)
		a, b = b, a
	}
	importOK(t, os.Rename(filepath.Join(a, v.key), filepath.Join(a, "dir/renamed")))
	wantNoFile(t, filepath.Join(b, v.key))
	if got, err := os.ReadFile(filepath.Join(b, "dir/renamed")); err != nil || string(got) != string(v.bytes()) {
		t.Fatalf("the renamed file has %d bytes, %v", len(got), err)
	}
	if entries, err := os.ReadDir(filepath.Join(b, "dir")); err != nil || len(entries) != 1 {
		t.Fatalf("the directory has %v, %v, want the renamed file", entries, err)
	}
	importOK(t, os.Remove(filepath.Join(b, "dir/renamed")))
	wantNoFile(t, filepath.Join(a, "dir/renamed"))
}

// checkStaleSize shows that a mount with default options misses a write. Its caches last at least as long as hangMax.
func checkStaleSize(t *testing.T, writer, cached string) {
	for _, content := range []string{"1", "22"} {
		importOK(t, os.WriteFile(filepath.Join(writer, "stale"), []byte(content), 0o644))
		if info, err := os.Stat(filepath.Join(cached, "stale")); err != nil || info.Size() != 1 {
			t.Fatalf("with default options: got %v, %v, want the first size", info, err)
		}
	}
}

func appendTo(name, text string) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

func wantNoFile(t *testing.T, name string) {
	t.Helper()
	if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("%s: got %v, want no such file", name, err)
	}
}
