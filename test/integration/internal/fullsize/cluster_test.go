package fullsize

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/test/testport"
)

const (
	codedBucket  = "coded"
	copiesBucket = "copies"
)

// settings differ from the defaults. They keep jobs away from the missing payload, and out of the measurements.
var settings = map[string]string{
	"inspect.period": "87600h",
	"ec.idle":        "8760h",
	"vacuum.min_age": "8760h",

	// Little real data then fills volumes and sets.
	"volume.size":     "16MiB",
	"ec.set_size":     "1MiB",
	"ec.arrival_size": "512KiB",

	// A busy machine must not start a repair.
	"cluster.out_after": "24h",
	"mountpath.slow":    "0",
}

// cluster is some nodes on this machine.
type cluster struct {
	program string
	dir     string
	env     []string
	nodes   []*node
	http    *http.Client
	signer  *auth.Signer
}

// startCluster forms a cluster with two empty buckets. policy is that of codedBucket.
func startCluster(t testing.TB, program string, nodes int, policy string) *cluster {
	key := auth.Credential{AccessKey: rand.Text()[:20], Secret: rand.Text() + rand.Text()[:14]}
	transport := &http.Transport{MaxIdleConnsPerHost: clients, DisableCompression: true}
	c := &cluster{program: program, dir: t.TempDir(), signer: auth.NewSigner(key, "us-east-1"),
		http: &http.Client{Timeout: patience, Transport: transport}}
	c.env = []string{"HOME=" + c.dir, "AIS_CLUSTER_SECRET=" + rand.Text() + rand.Text(),
		"AIS_ROOT_ACCESS_KEY=" + key.AccessKey, "AIS_ROOT_SECRET_KEY=" + key.Secret}
	t.Cleanup(func() { c.remove(t) })
	for range nodes {
		c.addNode(t, key)
	}
	c.start(t, c.nodes...)

	change := client.SettingsChange{}
	for name, value := range settings {
		change[name] = &value
	}
	c.await(t, "the settings", func() error {
		_, err := c.api().ChangeConfig(t.Context(), change)
		return err
	})
	for name, policy := range map[string]string{codedBucket: policy, copiesBucket: "copies=2"} {
		_, err := c.api().CreateBucket(t.Context(), client.BucketCreate{Name: name, Policy: policy})
		must(t, err)
	}
	c.awaitSettled(t)
	return c
}

// startSeed is startCluster with the program of -from, if there is one.
func startSeed(t testing.TB, nodes int, policy string) *cluster {
	return startCluster(t, cmp.Or(*earlier, program(t)), nodes, policy)
}

func (c *cluster) addNode(t testing.TB, key auth.Credential) {
	const ports = 10
	n := &node{dir: filepath.Join(c.dir, fmt.Sprint("node", len(c.nodes)))}
	if *firstPort == 0 {
		n.port = testport.Take(t, ports)
	} else {
		n.port = *firstPort
		*firstPort += ports
	}
	must(t, os.MkdirAll(filepath.Join(n.dir, "disk"), 0o700))
	var err error
	n.api, err = client.New(client.Options{Endpoint: "http://" + n.host(), AccessKey: key.AccessKey, Secret: key.Secret, Transport: c.http.Transport})
	must(t, err)
	c.nodes = append(c.nodes, n)
}

// api reaches the first node, which no measurement stops alone.
func (c *cluster) api() *client.Client { return c.nodes[0].api }

// last is the node that is restarted.
func (c *cluster) last() *node { return c.nodes[len(c.nodes)-1] }

// sparePrimary keeps elections out of the restarts.
func (c *cluster) sparePrimary(t testing.TB) {
	status, err := c.api().Cluster(t.Context())
	must(t, err)
	if status.Primary == c.last().identity(t).node().String() {
		slices.Reverse(c.nodes)
	}
}

func (c *cluster) command(args ...string) *exec.Cmd {
	cmd := exec.Command(c.program, args...)
	cmd.Env = slices.Clone(c.env)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// start starts some nodes, and waits until they serve.
func (c *cluster) start(t testing.TB, nodes ...*node) {
	var hosts []string
	for _, n := range c.nodes {
		hosts = append(hosts, n.host())
	}
	slices.Sort(hosts)
	c.http.CloseIdleConnections()
	for _, n := range nodes {
		cmd := c.command(append([]string{"node", "--allow-shared-filesystem", "--bootstrap", strings.Join(hosts, ",")}, n.flags()...)...)
		cmd.Env = append(cmd.Env, fmt.Sprint("GODEBUG=memprofilerate=", heapSampling))
		n.launch(t, cmd)
	}
	for _, n := range nodes {
		c.await(t, n.host()+" to serve", func() error {
			if !n.running() {
				t.Fatal(n.host(), "ended at its start")
			}
			_, err := c.fetch(n.admin("/readyz"))
			return err
		})
	}
}

// remove ends the nodes and frees their space. It may be repeated.
func (c *cluster) remove(t testing.TB) {
	c.http.CloseIdleConnections()
	stop(syscall.SIGKILL, c.nodes...)
	for _, n := range c.nodes {
		log := n.log()
		if line := invariant.FirstViolation(log); line != "" {
			t.Errorf("the node at %s has violated an invariant: %s", n.host(), line)
		}
		if t.Failed() && log != "" {
			_, _ = fmt.Fprintf(os.Stderr, "end of the log of %s:\n%s", n.host(), log[max(0, len(log)-kib):])
		}
		must(t, os.RemoveAll(n.dir))
	}
}

// fetch gets a page that needs no signature.
func (c *cluster) fetch(url string) (string, error) {
	reply, err := c.http.Get(url)
	if err != nil {
		return "", err
	}
	defer func() { _ = reply.Body.Close() }()
	text, err := io.ReadAll(reply.Body)
	if reply.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s: %s", url, reply.Status, text)
	}
	return string(text), err
}

// view returns the control state.
func (c *cluster) view(t testing.TB) *control.View {
	file, err := c.api().Export(t.Context())
	must(t, err)
	snapshot, err := raftlog.DecodeFile(file)
	must(t, err)
	view, err := control.DecodeSnapshot(snapshot.Data)
	must(t, err)
	return view
}
