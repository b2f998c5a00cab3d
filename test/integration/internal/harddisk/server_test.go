package harddisk

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/test/hdd"
	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/testport"
)

// bucket is the one that every server has.
const bucket = "data"

// node is one process of a server.
type node struct {
	dir     string // not on a simulated disk
	port    int
	disks   []*hdd.Disk
	command []string
	readyAt string // a URL

	process *os.Process
	ended   chan struct{}
}

func (n *node) host() string { return fmt.Sprint("127.0.0.1:", n.port) }

func (n *node) start(t testing.TB, env []string) {
	log, err := os.Create(filepath.Join(n.dir, "log"))
	must(t, err)
	cmd := exec.Command(n.command[0], n.command[1:]...)
	cmd.Env = env
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, cmd.Start())
	n.process = cmd.Process
	n.ended = make(chan struct{})
	go func() {
		_ = cmd.Wait() // the log explains an early end
		close(n.ended)
	}()
	must(t, log.Close())
}

func (n *node) stop(signal os.Signal) {
	if n.process != nil {
		_ = n.process.Signal(signal) // it may have ended
		<-n.ended
	}
}

func (n *node) log() string {
	text, _ := os.ReadFile(filepath.Join(n.dir, "log")) // there is none before the start
	return string(text)
}

func mountpath(d *hdd.Disk) string { return filepath.Join(d.Dir, "data") }

// server is ais or MinIO on a rack of its own. Its disks are instant, except during a measurement.
type server struct {
	*client
	rack  *hdd.Rack
	key   auth.Credential
	env   []string
	nodes []*node
}

func newServer(t testing.TB) *server {
	s := &server{rack: hdd.Start(t), key: auth.Credential{AccessKey: rand.Text()[:20], Secret: rand.Text() + rand.Text()[:14]}}
	s.rack.Model = hdd.Model(*model)
	s.client = newClient(s.key)
	s.env = []string{"HOME=" + s.rack.Dir}
	t.Cleanup(func() {
		s.http.CloseIdleConnections()
		for _, n := range s.nodes {
			n.stop(syscall.SIGKILL)
			log := n.log()
			if line := invariant.FirstViolation(log); line != "" {
				t.Errorf("the node at %s has violated an invariant: %s", n.host(), line)
			}
			if t.Failed() {
				_, _ = fmt.Fprintf(os.Stderr, "end of the log of %s:\n%s", n.host(), log[max(0, len(log)-2*kib):])
			}
		}
	})
	return s
}

// startMinIO starts one process. On six disks it codes 4+2.
func startMinIO(t testing.TB, disks int) *server {
	s := newServer(t)
	s.env = append(s.env, "MINIO_ROOT_USER="+s.key.AccessKey, "MINIO_ROOT_PASSWORD="+s.key.Secret,
		"MINIO_UPDATE=off", "MINIO_BROWSER=off", "MINIO_CALLHOME_ENABLE=off", "MINIO_CI_CD=on")
	if disks > 1 {
		s.env = append(s.env, "MINIO_STORAGE_CLASS_STANDARD=EC:2")
	}
	n := s.addNode(t, disks)
	n.readyAt = "http://" + n.host() + "/minio/health/cluster"
	n.command = []string{miniotest.Program(t, "minio"), "server", "--quiet", "--address", n.host()}
	for _, d := range n.disks {
		n.command = append(n.command, mountpath(d))
	}
	s.hosts = []string{n.host()}
	s.start(t, n)
	must(t, s.do(call{method: "PUT", path: "/" + bucket}))
	return s
}

func (s *server) addNode(t testing.TB, disks int) *node {
	dir, err := os.MkdirTemp(s.rack.Dir, "node")
	must(t, err)
	n := &node{dir: dir, port: testport.Take(t, 10)}
	for range disks {
		d := s.rack.Add(t)
		must(t, os.Mkdir(mountpath(d), 0o700))
		n.disks = append(n.disks, d)
	}
	s.nodes = append(s.nodes, n)
	return n
}

// start starts some nodes, and waits until they are ready.
func (s *server) start(t testing.TB, nodes ...*node) {
	for _, n := range nodes {
		n.start(t, s.env)
	}
	for _, n := range nodes {
		await(t, n.readyAt, func() bool {
			select {
			case <-n.ended:
				t.Fatal(n.host(), "ended at its start")
			default:
			}
			_, err := s.fetch(n.readyAt)
			return err == nil
		})
	}
}

// shutDown stops all nodes, and empties all caches of their disks.
func (s *server) shutDown(t testing.TB) {
	s.http.CloseIdleConnections()
	for _, n := range s.nodes {
		n.stop(syscall.SIGTERM)
	}
	for _, d := range s.disks() {
		d.Remount(t)
	}
}

func (s *server) reboot(t testing.TB) {
	s.shutDown(t)
	s.start(t, s.nodes...)
}

func (s *server) disks() (all []*hdd.Disk) {
	for _, n := range s.nodes {
		all = append(all, n.disks...)
	}
	return all
}

func (s *server) setSlowness(t testing.TB, slowness hdd.Slowness) {
	s.rack.SetSlowness(t, slowness, s.disks()...)
}

func (s *server) counts(t testing.TB) hdd.Counts { return s.rack.Counts(t, s.disks()...) }

func (s *server) dropCaches(t testing.TB) {
	for _, d := range s.disks() {
		d.DropCache(t)
	}
}

func (s *server) fill(t testing.TB, o objects)   { startLoad(16, o.count, s.put(o)).wait(t) }
func (s *server) verify(t testing.TB, o objects) { startLoad(8, o.count, s.get(o)).wait(t) }

// measure does some units of work on healthy disks.
func (s *server) measure(t testing.TB, units int, work func()) cost {
	s.setSlowness(t, hdd.Healthy)
	defer s.setSlowness(t, hdd.Instant)
	before := s.counts(t)
	began := time.Now()
	work()
	return cost{elapsed: time.Since(began), Counts: s.counts(t).Since(before), units: float64(units)}
}

// measureRequests sends requests to healthy disks with an empty page cache.
func (s *server) measureRequests(t testing.TB, clients, requests int, send request) cost {
	s.dropCaches(t)
	return s.measure(t, requests, func() { startLoad(clients, requests, send).wait(t) })
}

// observe returns the cost of the requests of a running load during a period.
func (s *server) observe(t testing.TB, l *load, period time.Duration) cost {
	before := s.counts(t)
	answered := l.answered.Load()
	began := time.Now()
	<-time.After(period)
	return cost{elapsed: time.Since(began), units: float64(l.answered.Load() - answered), Counts: s.counts(t).Since(before)}
}
