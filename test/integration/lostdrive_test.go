package integration

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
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

// layOutLine returns the hosts of one line on loopback. The first has the two drives that are returned, and the others one.
func layOutLine(t *testing.T, count int) (hosts []*node, drives []string) {
	f := &fleet{t: t, whole: t, ids: map[*node]string{}}
	line := []string{"server"}
	for i := range count {
		n := f.layOut()
		n.env = serverVariables(n, rootKey, rootSecret, "AIS_CLUSTER_SECRET="+clusterSecret, "AIS_ALLOW_SHARED_FILESYSTEM=true",
			"AIS_CLUSTER="+n.portAddress(1), "AIS_GOSSIP="+n.portAddress(2), "AIS_ADMIN="+n.portAddress(3))
		own := []string{filepath.Join(n.dir, "drives", "1")}
		if i == 0 {
			own = append(own, filepath.Join(n.dir, "drives", "2"))
			drives = own
		}
		for _, drive := range own {
			importOK(t, os.MkdirAll(drive, 0o755))
			line = append(line, n.url()+drive)
		}
	}
	for _, n := range f.nodes {
		n.command = append(slices.Clone(line), "--address", n.address())
	}
	return f.nodes, drives
}

// runAlone runs the first host of a line on its drives, without the others.
func runAlone(n *node, drives []string) {
	line := n.command
	n.command = slices.Concat([]string{"server", "--address", n.address()}, drives)
	n.startServer()
	n.command = line
}

func awaitProbe(t *testing.T, n *node, probe string, want int) {
	t.Helper()
	eventually(t, hangMax, fmt.Sprint("the probe ", probe, " gets ", want), func() error {
		if !n.running() {
			t.Fatalf("the server has ended (%v):\n%s", n.cmd.ProcessState, n.logTail(40))
		}
		r, err := unsigned(t, "GET", n.url()+"/minio/health/"+probe)
		if err == nil && r.status != want {
			err = fmt.Errorf("got %d after:\n%s", r.status, n.logTail(10))
		}
		return err
	})
}

func awaitLogged(t *testing.T, n *node, text string) {
	t.Helper()
	eventually(t, hangMax, fmt.Sprintf("the server logs %q", text), func() error {
		if !strings.Contains(n.logText(), text) {
			return fmt.Errorf("it has logged:\n%s", n.logTail(5))
		}
		return nil
	})
}

// The first of two hosts is the only voter, so it cannot rejoin without the log on its first drive.
func TestAHostReturnsWithAFirstDriveThatIsMountedLate(t *testing.T) {
	t.Parallel()
	hosts, drives := layOutLine(t, 2)
	first := hosts[0]
	runAlone(first, drives)
	first.stop()
	first.startServer()
	hosts[1].launch()
	awaitProbe(t, hosts[1], "cluster", http.StatusOK)
	first.kill()

	importOK(t, os.Rename(drives[0], drives[0]+".away"))
	first.launch()
	awaitLogged(t, first, "has lost its control state")
	awaitProbe(t, first, "live", http.StatusOK)
	importOK(t, os.Rename(drives[0]+".away", drives[0]))
	awaitProbe(t, first, "cluster", http.StatusOK)
}

// A host gets back the drives of the time when it ran alone, and starts before the others. The backup has no usable log, as is
// common for one of a running server, so its mirrors would begin a generation. The snapshot cannot be told from the original.
func TestAHostThatIsRestoredToItsTimeAloneRejoins(t *testing.T) {
	t.Parallel()
	hosts, drives := layOutLine(t, 3)
	first, top := hosts[0], filepath.Dir(drives[0])
	runAlone(first, drives)
	wantCLI(t, first, "", "user", "create", "app")
	revoked := newAppKey(t, first)
	first.stop()
	snapshot, backup := top+".snapshot", top+".backup"
	importOK(t, os.Rename(top, snapshot))
	for _, copied := range []string{top, backup} {
		importOK(t, exec.Command("cp", "-a", snapshot, copied).Run())
	}
	importOK(t, os.RemoveAll(filepath.Join(backup, "1", ".ais.sys", "control")))

	startOthers := func() {
		for _, n := range hosts[1:] {
			n.launch()
		}
		for _, n := range hosts {
			awaitProbe(t, n, "cluster", http.StatusOK)
		}
	}
	first.launch()
	awaitLogged(t, first, "waiting for the other hosts")
	awaitProbe(t, first, "live", http.StatusOK)
	awaitProbe(t, first, "cluster", http.StatusServiceUnavailable)
	startOthers()
	all := &fleet{t: t, whole: t, nodes: hosts}
	all.awaitVoters(hangMax, first, len(hosts))
	importOK(t, restClient(t, first).DeleteAccessKey(t.Context(), revoked))
	kept := newAppKey(t, first)

	for _, restored := range []string{backup, snapshot} {
		all.awaitVoters(hangMax, hosts[1], len(hosts))
		for _, n := range hosts {
			n.kill()
		}
		importOK(t, os.RemoveAll(top))
		importOK(t, os.Rename(restored, top))
		first.launch()
		awaitProbe(t, first, "live", http.StatusOK)
		startOthers()
		for _, n := range hosts {
			eventually(t, hangMax, n.address()+" has the newer keys after the return of "+restored, func() error {
				keys, err := restClient(t, n).AccessKeys(t.Context(), "app")
				has := func(name string) bool {
					return slices.ContainsFunc(keys, func(k api.AccessKey) bool { return k.AccessKey == name })
				}
				if err == nil && (!has(kept) || has(revoked)) {
					err = fmt.Errorf("got %+v, want %s and not %s", keys, kept, revoked)
				}
				return err
			})
		}
	}
}

func TestForceNewFindsTheMountpathOfASecondDrive(t *testing.T) {
	t.Parallel()
	hosts, drives := layOutLine(t, 1)
	n := hosts[0]
	runAlone(n, drives)
	wantCLI(t, n, "", "config", "cluster", "cluster.lease=2s")
	before, err := cluster(t.Context(), n)
	importOK(t, err)
	n.stop()
	importOK(t, os.RemoveAll(drives[0]))

	dir := filepath.Join(drives[1], ".ais.sys")
	wantCLI(t, n, "a new generation has begun", "cluster", "force-new", "--yes", "--dir", dir, "--snapshot", filepath.Join(drives[1], ".ais", "control"))
	runAlone(n, drives)
	after, err := cluster(t.Context(), n)
	if err != nil || after.Nodes[0].ID != before.Nodes[0].ID {
		t.Errorf("got %+v, error %v, want node %s again", after, err, before.Nodes[0].ID)
	}
}

func TestANewDriveIsAddedOnceAMissingOneIsReplaced(t *testing.T) {
	t.Parallel()
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	top := t.TempDir()
	drive := func(i int) string { return filepath.Join(top, fmt.Sprint("disk", i)) }
	for i := 1; i <= 4; i++ {
		importOK(t, os.Mkdir(drive(i), 0o755))
		mountTmpfs(t, drive(i), 256<<20)
	}
	_, n, _ := layOutServer(t)
	n.command = []string{"server", top + "/disk{1...3}", "--address", n.address()}
	n.startServer()
	n.stop()
	importOK(t, syscall.Unmount(drive(3), 0))
	n.command[1] = top + "/disk{1...4}"
	n.startServer()
	awaitLogged(t, n, "it is new while")
	importOK(t, syscall.Mount("tmpfs", drive(3), "tmpfs", 0, "size=256m"))
	awaitLogged(t, n, "do=attach mountpath="+drive(4))
}
