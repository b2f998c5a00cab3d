package integration

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/loopfs"
	"github.com/ais/ais/test/prereq"
)

// site is four hosts in network namespaces. Each sees its own disks at the same paths, disk1 and up.
type site struct {
	*fleet
	lan    *lan
	points string // has the mount points
	disks  map[*node][]string
	old    *node // the host that has the first drive
	load   *uploads
}

func newSite(t *testing.T) *site {
	s := &site{fleet: &fleet{t: t, whole: t, ids: map[*node]string{}}, lan: newLAN(t, 4), points: t.TempDir(), disks: map[*node][]string{}}
	var disks [4][]string // they must outlast the nodes, so they are made first
	for i := range 4 {
		importOK(t, os.Mkdir(s.point(i), 0o755))
		for range sized([]int{1, 1, 4, 1}[i], 4) {
			disks[i] = append(disks[i], newFilesystem(t))
		}
	}
	for i := range 4 {
		n := s.layOut()
		n.host, n.port = s.lan.address(i), 9000
		n.env = serverVariables(n, rootKey, rootSecret, "MINIO_DEFAULT_BUCKETS=photos")
		s.disks[n] = disks[i]
		s.mount(n, disks[i])
	}
	s.old = s.nodes[2] // neither the first on the line, nor the one that would found a cluster
	return s
}

func newFilesystem(t *testing.T) string {
	dir := t.TempDir()
	if full() {
		return loopfs.Mount(t, "ext4", filepath.Join(dir, "image"), 1<<30)
	}
	mountMemory(t, dir, "512m")
	return dir
}

func mountMemory(t *testing.T, dir, size string) {
	importOK(t, unix.Mount("tmpfs", dir, "tmpfs", 0, "size="+size))
	t.Cleanup(func() { importOK(t, unix.Unmount(dir, unix.MNT_DETACH)) })
}

func (s *site) point(i int) string { return filepath.Join(s.points, fmt.Sprint("disk", i+1)) }

// mount sets the disks that a host has at its next start.
func (s *site) mount(n *node, disks []string) {
	script := ""
	for i, dir := range disks {
		script += fmt.Sprintf("mount --bind '%s' '%s' && ", dir, s.point(i))
	}
	n.wrap = []string{s.lan.ipPath, "netns", "exec", s.lan.host(slices.Index(s.nodes, n)), "sh", "-c", script + `exec "$@"`, "sh"}
}

// lineOf returns the command for some hosts. Each host lists them from its own on.
func (s *site) lineOf(n *node, hosts []*node) []string {
	command := []string{"server"}
	own := slices.Index(hosts, n)
	for _, host := range slices.Concat(hosts[own:], hosts[:own]) {
		command = append(command, fmt.Sprintf("http://%s%s/disk{1...%d}", host.host, s.points, len(s.disks[host])))
	}
	return command
}

func (s *site) awaitLog(n *node, from int, text string) {
	s.t.Helper()
	eventually(s.t, hangMax, fmt.Sprintf("%s logs %q", n.host, text), func() error {
		if !strings.Contains(n.logText()[from:], text) {
			return fmt.Errorf("it has logged:\n%s", n.logTail(5))
		}
		return nil
	})
}

// wantWaiting checks that the new hosts have no cluster, and answer health checks as MinIO does meanwhile.
func (s *site) wantWaiting(t *testing.T) {
	for _, n := range s.others(s.old) {
		for probe, status := range map[string]int{"live": 200, "ready": 200, "cluster": 503, "cluster/read": 503} {
			wantUnsigned(t, status, "GET", n.url()+"/minio/health/"+probe)
		}
	}
}

func (s *site) restart(n *node) {
	n.stop()
	s.startServing(n)
}

func (s *site) startServing(n *node) {
	n.launch()
	eventually(s.t, readyMax, "the server serves", func() error {
		if !n.running() {
			s.t.Fatalf("the server has ended (%v):\n%s", n.cmd.ProcessState, n.logTail(40))
		}
		r, err := unsigned(s.t, "GET", n.url()+"/minio/health/cluster")
		if err == nil && r.status != http.StatusOK {
			err = fmt.Errorf("probe: %v", r)
		}
		return err
	})
}

// uploads stores objects through any host, and remembers those that were acknowledged.
type uploads struct {
	stop    context.CancelFunc
	running sync.WaitGroup
	mu      sync.Mutex
	stored  []value
}

func startUploads(t *testing.T, nodes []*node) *uploads {
	ctx, stop := context.WithCancel(t.Context())
	u := &uploads{stop: stop}
	t.Cleanup(u.running.Wait)
	for _, n := range nodes {
		u.running.Go(func() {
			for i := uint64(1); flow.Poll(ctx, sized(200*time.Millisecond, 50*time.Millisecond)); i++ {
				v := value{fmt.Sprint(n.host, "/", i), i, int64(i % 16 << 12)}
				if r, err := newRaw(n).do(ctx, call{method: "PUT", path: "/photos/" + v.key, stream: v.reader(), size: v.size}); err == nil && r.status == http.StatusOK {
					u.mu.Lock()
					u.stored = append(u.stored, v)
					u.mu.Unlock()
				}
			}
		})
	}
	return u
}

func (u *uploads) acknowledged() []value {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.stored)
}

func (u *uploads) awaitMore(t *testing.T) {
	want := len(u.acknowledged()) + sized(3, 50)
	eventually(t, hangMax, "uploads succeed", func() error {
		if got := len(u.acknowledged()); got < want {
			return fmt.Errorf("%d of %d", got, want)
		}
		return nil
	})
}

// TestServerGrowsByItsLine grows one drive to four, and then to four hosts, under load and without a command. The hosts that
// are added start while the old one runs its old line, while it is stopped, and while its disks are not mounted.
func TestServerGrowsByItsLine(t *testing.T) {
	t.Parallel()
	t.Run("with a generated secret", func(t *testing.T) { growByLine(t, false) })
	if full() {
		t.Run("with the same secret", func(t *testing.T) { growByLine(t, true) })
	}
}

func growByLine(t *testing.T, sameSecret bool) {
	const secret = "AIS_CLUSTER_SECRET=" + clusterSecret
	s := newSite(t)
	old, added := s.old, s.others(s.old)
	if sameSecret {
		old.env = append(old.env, secret)
	}
	old.command = []string{"server", s.point(2)}
	s.startServing(old)
	first, err := cluster(t.Context(), old)
	importOK(t, err)
	s.load = startUploads(t, s.nodes)
	s.load.awaitMore(t)

	s.run(t, "four drives", func(t *testing.T) {
		old.command = []string{"server", s.points + "/disk{1...4}"}
		s.restart(old)
		s.wantMountpaths(t, old, first.Nodes[0].ID)
		s.load.awaitMore(t)
	})
	s.run(t, "the old host is on its old line", func(t *testing.T) {
		for _, n := range added {
			n.command = s.lineOf(n, s.nodes)
			n.env = append(n.env, secret)
			wait := listenAsSystemd(t, n)
			n.launch()
			wait()
		}
		for _, n := range added {
			s.awaitLog(n, 0, map[bool]string{false: "have a different cluster secret", true: "restarted with the URLs of all hosts"}[sameSecret])
		}
		if !sameSecret {
			s.wantWaiting(t)
		}
		s.load.awaitMore(t)
	})
	s.run(t, "it is stopped, and then not mounted", func(t *testing.T) {
		logged := len(added[0].logText())
		old.stop()
		if !sameSecret {
			s.awaitLog(added[0], logged, "these nodes do not answer")
		}
		old.command = s.lineOf(old, s.nodes)
		old.env = append(old.env, secret)
		s.mount(old, nil)
		old.launch()
		<-old.ended
		wantTexts(t, old.logTail(3), "mounted?", "AIS_ALLOW_SHARED_FILESYSTEM")
		if !sameSecret {
			s.wantWaiting(t)
		}
	})
	s.run(t, "four hosts", func(t *testing.T) {
		s.mount(old, s.disks[old])
		s.startServing(old)
		state := s.agree(hangMax)
		if state.ID != first.ID || len(state.Nodes) != len(s.nodes) {
			t.Fatalf("got cluster %s with %d nodes, want %s with all", state.ID, len(state.Nodes), first.ID)
		}
		for _, n := range s.nodes {
			s.wantMountpaths(t, n, s.id(n))
		}
		s.load.awaitMore(t)
		s.awaitVoters(hangMax, old, 3)
		s.awaitSettled(hangMax)
	})
	s.run(t, "the new hosts have every write", func(t *testing.T) {
		s.load.stop()
		s.load.running.Wait()
		old.stop()
		for _, v := range s.load.acknowledged() {
			awaitValue(t, newRaw(added[0]), "photos", v)
		}
		if written, err := filepath.Glob(s.points + "/*/*"); len(written) > 0 || err != nil {
			t.Errorf("got %q, error %v, want nothing below the mount points", written, err)
		}
	})
	s.run(t, "a reboot brings no old password back", s.changePassword)
}

func (s *site) wantMountpaths(t *testing.T, n *node, id string) {
	var got api.Mountpaths
	importOK(t, newRaw(n).rest(t.Context(), "GET", "/v1/nodes/"+id+"/mountpaths", nil, &got))
	if len(got.Mountpaths) != len(s.disks[n]) {
		t.Errorf("%s: got the mountpaths %+v, want %d", n.host, got.Mountpaths, len(s.disks[n]))
	}
}

// changePassword changes it on the old host, which is stopped. It also has swapped disks then.
func (s *site) changePassword(t *testing.T) {
	const password = "another password"
	s.old.env = append(s.old.env, "MINIO_ROOT_PASSWORD="+password)
	swapped := slices.Clone(s.disks[s.old])
	slices.Reverse(swapped)
	s.mount(s.old, swapped)
	s.startServing(s.old)
	s.restart(s.nodes[0])
	c := newRaw(s.nodes[0])
	c.secret = password
	eventually(t, hangMax, "the new password works, and the cluster is well", func() error {
		var state api.Cluster
		if err := c.rest(t.Context(), "GET", "/v1/cluster", nil, &state); err != nil {
			return err
		}
		namesStaleHosts := func(note string) bool {
			return strings.Contains(note, "the cluster's root key") && strings.Contains(note, s.nodes[0].address()) && !strings.Contains(note, s.old.address())
		}
		if state.State != api.StateOK || !slices.ContainsFunc(state.Notes, namesStaleHosts) {
			return fmt.Errorf("got the state %s and %q, want ok and the hosts with the old password", state.State, state.Notes)
		}
		return nil
	})
}

// The line gets a drive that is mounted late, and one that cannot take a copy of the objects. Then it loses both.
func TestServerSaysWhatItsLineDoesNotGet(t *testing.T) {
	t.Parallel()
	prereq.Root(t, "to mount filesystems")
	first, small, large, late := t.TempDir(), t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "late")
	mountMemory(t, first, "256m")
	mountMemory(t, small, "48m")
	mountMemory(t, large, "256m")
	_, n, _ := layOutServer(t)
	n.env = append(n.env, "MINIO_DEFAULT_BUCKETS=photos")
	start := func(drives ...string) {
		n.kill()
		n.command = append([]string{"server", "--address", n.address()}, drives...)
		n.startServer()
	}
	awaitNote := func(code, command string) {
		eventually(t, hangMax, "the status has "+code+" with "+command, func() error {
			state, err := cluster(t.Context(), n)
			if err != nil {
				return err
			}
			if !slices.ContainsFunc(state.Health.Notes, func(note api.Note) bool { return note.Code == code && strings.Contains(note.String(), command) }) {
				return fmt.Errorf("got %q", state.Notes)
			}
			return nil
		})
	}
	start(first)
	for i := range uint64(8) {
		newRaw(n).putValue(t, "photos", value{fmt.Sprint(i), i + 1, 8 << 20})
	}

	start(small, late, first)
	awaitNote("drive-left-out", "attach --force")
	awaitNote("drive-left-out", "Mount all disks")
	importOK(t, os.Symlink(large, late)) // a mount in one step, wherever the test's folders are
	eventually(t, hangMax, "the late drive is attached", func() error {
		if !strings.Contains(n.logText(), "do=attach mountpath="+late) {
			return errUnlike
		}
		return nil
	})

	start(first)
	awaitNote("drive-unlisted", "mountpath detach")
	if written, err := os.ReadDir(small); len(written) > 0 || err != nil {
		t.Errorf("got %v, error %v, want nothing on the small drive", written, err)
	}
}

// listenAsSystemd gives a node's next start a socket. wait returns once that has got READY=1.
func listenAsSystemd(t *testing.T, n *node) (wait func()) {
	dir, err := os.MkdirTemp("", "ais") // the path of a socket must be short
	importOK(t, err)
	socket := filepath.Join(dir, "notify")
	systemd, err := new(net.ListenConfig).ListenPacket(t.Context(), "unixgram", socket)
	importOK(t, err)
	before := n.env
	n.env = append(slices.Clone(before), "NOTIFY_SOCKET="+socket)
	return func() {
		n.env = before
		importOK(t, systemd.SetReadDeadline(time.Now().Add(hangMax)))
		message := make([]byte, 64)
		if size, _, err := systemd.ReadFrom(message); err != nil || string(message[:size]) != "READY=1" {
			t.Errorf("systemd got %q, error %v", message, err)
		}
		importOK(t, systemd.Close())
		importOK(t, os.RemoveAll(dir))
	}
}

func TestNodeTellsSystemdWhenItHasStarted(t *testing.T) {
	t.Parallel()
	f := &fleet{t: t, whole: t, ids: map[*node]string{}}
	sole, joining := f.layOut(), f.layOut()
	for _, n := range []*node{joining, sole} { // the first must not wait for the second
		wait := listenAsSystemd(t, n)
		n.launch()
		wait()
	}
	newRaw(sole).must(t, call{method: "GET", path: "/"})
}

// Two servers that are put on one line would otherwise both serve, each with its own objects.
func TestServerRefusesTheLineOfAnotherCluster(t *testing.T) {
	t.Parallel()
	var servers []*node
	line := []string{"server"}
	for range 2 {
		_, n, volume := layOutServer(t)
		n.env = append(n.env, "AIS_CLUSTER_SECRET="+clusterSecret)
		n.startServer()
		n.stop()
		servers = append(servers, n)
		line = append(line, n.url()+volume)
	}
	for _, n := range servers {
		n.command = append(slices.Clone(line), "--address", n.address())
		n.env = append(n.env, "AIS_CLUSTER="+n.portAddress(1), "AIS_GOSSIP="+n.portAddress(2), "AIS_ADMIN="+n.portAddress(3))
	}
	servers[0].startServer()
	servers[1].launch()
	<-servers[1].ended
	wantTexts(t, servers[1].logTail(3), servers[0].address(), "two stores cannot be merged")
}
