package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestEachDriveIsReplacedInTurn destroys the first and third drive of a server that was killed, and the others while it
// runs. The first two have the node's directory at that time. The test acts only as the supervisor.
func TestEachDriveIsReplacedInTurn(t *testing.T) { replaceEachDrive(t, false) }

// TestDrivesAreReplacedBeforeTheHostsOfTheLineJoin has a server whose line already names two more hosts.
func TestDrivesAreReplacedBeforeTheHostsOfTheLineJoin(t *testing.T) { replaceEachDrive(t, true) }

func replaceEachDrive(t *testing.T, namesHosts bool) {
	t.Parallel()
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	const driveBytes = 256 << 20
	top := t.TempDir()
	var drives []string
	for i := range 4 {
		drives = append(drives, filepath.Join(top, fmt.Sprint("disk", i+1)))
		importOK(t, os.Mkdir(drives[i], 0o755))
		mountTmpfs(t, drives[i], driveBytes)
	}
	_, n, _ := layOutServer(t)
	n.command = []string{"server", top + "/disk{1...4}", "--address", n.address()}
	n.startServer()
	if namesHosts {
		n.stop()
		n.command = []string{"server", "--address", n.address(), "http://" + n.address() + top + "/disk{1...4}"}
		for range 2 {
			_, late, dir := layOutServer(t)
			n.command = append(n.command, "http://"+late.address()+dir)
		}
		n.env = append(n.env, "AIS_CLUSTER_SECRET="+clusterSecret)
		n.startServer()
	}
	wantCLI(t, n, "", "config", "cluster", "mountpath.probe=1s")
	wantCLI(t, n, "", "user", "create", "app")
	c := newRaw(n)
	c.makeBucket(t, "photos")
	encrypted := http.Header{"X-Amz-Server-Side-Encryption": {"AES256"}}

	var kept, revoked []string
	for i, drive := range drives {
		c.must(t, call{method: "PUT", path: fmt.Sprint("/photos/", i), header: encrypted, body: []byte(drive)})
		kept = append(kept, newAppKey(t, n))
		revoked = append(revoked, newAppKey(t, n))
		importOK(t, restClient(t, n).DeleteAccessKey(t.Context(), revoked[i]))
		old := diskAt(t, n, drive)
		if i%2 == 0 {
			n.kill()
		}
		importOK(t, syscall.Unmount(drive, syscall.MNT_DETACH))
		importOK(t, syscall.Mount("tmpfs", drive, "tmpfs", 0, fmt.Sprint("size=", driveBytes)))

		awaitReplacement(t, n, old)
		state, err := cluster(t.Context(), n)
		importOK(t, err)
		wantCLI(t, n, "is enabled", "storage", "mountpath", "replace", state.Nodes[0].ID, old.Path) // a script may still do that
		for j := range i + 1 {
			if got := c.must(t, call{method: "GET", path: fmt.Sprint("/photos/", j)}).body; string(got) != drives[j] {
				t.Errorf("after the loss of %s: object %d has %q", drive, j, got)
			}
		}
		keys, err := restClient(t, n).AccessKeys(t.Context(), "app")
		importOK(t, err)
		for _, name := range slices.Concat(kept, revoked) {
			exists := slices.ContainsFunc(keys, func(k api.AccessKey) bool { return k.AccessKey == name })
			if exists != slices.Contains(kept, name) {
				t.Errorf("after the loss of %s: key %s exists: %t, but %q were revoked", drive, name, exists, revoked)
			}
		}
	}
	if log := n.logText(); strings.Count(log, "restored=false") != 2 || strings.Contains(log, "restored=true") {
		t.Error("want two starts from a mirror, and neither as a restore")
	}
}

func newAppKey(t *testing.T, n *node) string {
	key, err := restClient(t, n).CreateAccessKey(t.Context(), api.AccessKeyCreate{User: "app"})
	importOK(t, err)
	return key.AccessKey
}

func diskAt(t *testing.T, n *node, drive string) api.Mountpath {
	state, err := cluster(t.Context(), n)
	importOK(t, err)
	disks := state.Nodes[0].Mountpaths
	return disks[slices.IndexFunc(disks, func(m api.Mountpath) bool { return strings.HasPrefix(m.Path, drive) })]
}

// awaitReplacement starts the server whenever it has ended, until it has four other disks and its full redundancy.
func awaitReplacement(t *testing.T, n *node, old api.Mountpath) {
	eventually(t, readyMax, "a blank disk has replaced "+old.Path, func() error {
		if !n.running() {
			n.startServer()
		}
		state, err := cluster(t.Context(), n)
		if err != nil {
			return err
		}
		disks := state.Nodes[0].Mountpaths
		pending := func(m api.Mountpath) bool { return m.ID == old.ID || m.State != api.StateEnabled || m.Leaving > 0 }
		if len(disks) != 4 || slices.ContainsFunc(disks, pending) || state.State != api.StateOK {
			return fmt.Errorf("the server is %s, with the notes %q", state.State, state.Notes)
		}
		return nil
	})
}
