package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/test/testport"
)

const bootstrapBucket = "kept"

func bootstrapValues() (values []value) {
	for i := range 12 {
		values = append(values, value{fmt.Sprintf("object-%d", i), 1, 2000})
	}
	return values
}

// layOutIdentical makes nodes that name no other node yet and share a port number.
func layOutIdentical(t *testing.T, count int) *fleet {
	f := &fleet{t: t, whole: t, ids: map[*node]string{}}
	port := testport.Take(t, 10)
	for range count {
		f.layOut().port = port
	}
	return f
}

// awaitWaiting waits until the node logs that it waits for the given addresses, and checks that it does not serve.
func (n *node) awaitWaiting(reason string, addresses ...string) {
	n.t.Helper()
	eventually(n.t, hangMax, "the node says what it waits for", func() error {
		if !n.running() {
			n.t.Fatalf("the node has ended:\n%s", n.logTail(10))
		}
		for line := range strings.Lines(n.logText()) {
			_, nodes, _ := strings.Cut(line, " nodes=")
			if strings.Contains(line, reason) && strings.Fields(nodes)[0] == strings.Join(addresses, ",") {
				return nil
			}
		}
		return fmt.Errorf("the log ends with %s", n.logTail(3))
	})
	if n.ready() == nil {
		n.t.Fatalf("the node at %s is ready while it waits for %s", n.address(), addresses)
	}
}

// storeValues waits for three voters, stores the test's objects, and returns the cluster id.
func (f *fleet) storeValues() string {
	f.t.Helper()
	id := f.agree(agreeMax).ID
	f.awaitVoters(agreeMax, f.nodes[0], 3)
	f.awaitSettled(agreeMax)
	newRaw(f.nodes[0]).makeBucket(f.t, bootstrapBucket)
	for _, v := range bootstrapValues() {
		newRaw(f.nodes[0]).putValue(f.t, bootstrapBucket, v)
	}
	return id
}

// wantCluster checks that every node is in the cluster id under its own addresses, reads the objects, and takes a write.
func (f *fleet) wantCluster(id string, advertised func(i int) string) {
	f.t.Helper()
	f.agree(agreeMax)
	for i, n := range f.nodes {
		eventually(f.t, hangMax, "the node is on the map with its address, and takes a write", func() error {
			c, err := cluster(f.t.Context(), n)
			if err != nil {
				return err
			}
			if c.ID != id {
				f.t.Fatalf("the node at %s is in cluster %s, want %s", n.address(), c.ID, id)
			}
			if got := shownNode(c, f.id(n)).Addresses.Public; got != advertised(i) {
				return fmt.Errorf("its address is %s, want %s", got, advertised(i))
			}
			r, err := newRaw(n).do(f.t.Context(), call{method: "PUT", path: "/" + bootstrapBucket + "/new", body: []byte("new")})
			if err == nil && r.status != http.StatusOK {
				err = fmt.Errorf("PUT: %s", r)
			}
			return err
		})
		for _, v := range bootstrapValues() {
			awaitValue(f.t, newRaw(n), bootstrapBucket, v)
		}
	}
}

func (f *fleet) killAll() {
	for _, n := range f.nodes {
		n.kill()
	}
}

// TestClusterBootstrapByName runs identical nodes as a StatefulSet does: each in a network namespace, listening on all
// addresses, known by a name in a private hosts file. Three are listed and the fourth is not.
func TestClusterBootstrapByName(t *testing.T) {
	t.Parallel()
	const count = 4
	l, f, dir := newLAN(t, count+1), layOutIdentical(t, count), t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	name := func(i int) string { return fmt.Sprintf("ais-%d.test:%d", i, f.nodes[0].port) }
	nsswitch := write("nsswitch.conf", "hosts: files\n")
	// publish writes each node's hosts file. The last node has its own name on a loopback address, as on Debian.
	publish := func(names string) {
		for i, n := range f.nodes {
			if i == count-1 {
				names = strings.Replace(names, n.host+" ", "127.0.1.1 ", 1)
			}
			write(fmt.Sprint("hosts", i), "127.0.0.1 localhost\n"+names)
		}
	}
	config := write("ais.toml", fmt.Sprintf("bootstrap = [%q, %q, %q]\ncluster-secret-file = %q\n",
		name(0), name(1), name(2), write("secret", clusterSecret+"\r\n")))
	// place puts node i on host i+shift, and returns the hosts file for that.
	place := func(shift int) (names string) {
		for i, n := range f.nodes {
			n.host, n.env = l.address(i+shift), nil
			n.args = []string{"--config", config, "--listen", fmt.Sprintf("0.0.0.0:%d", n.port), "--advertise", fmt.Sprintf("ais-%d.test", i)}
			n.wrap = []string{l.ipPath, "netns", "exec", l.host(i + shift), "sh", "-c",
				`mount --bind "$1" /etc/hosts && mount --bind "$2" /etc/nsswitch.conf && shift 2 && exec "$@"`, "sh",
				filepath.Join(dir, fmt.Sprint("hosts", i)), nsswitch}
			names += fmt.Sprintf("%s ais-%d.test\n", n.host, i)
		}
		return names
	}
	var id string

	f.run(t, "form", func(*testing.T) {
		names := place(0)
		publish("")
		f.nodes[0].launch()
		f.nodes[0].awaitWaiting("no such host", name(0), name(1), name(2))
		publish(names)
		l.isolate(2, count)
		for _, n := range f.nodes[1:] {
			n.launch()
		}
		f.nodes[0].awaitWaiting("do not answer", name(2))
		f.nodes[2].awaitWaiting("do not answer", name(0), name(1))
		l.heal(count)
		id = f.storeValues()
		f.wantCluster(id, name)
	})
	f.run(t, "all move, most to the address of another", func(t *testing.T) {
		f.killAll()
		publish(place(1))
		f.begin(f.nodes...)
		f.wantCluster(id, name)
		for _, n := range f.nodes {
			eventually(t, hangMax, "gossip announces the node's new address", func() error {
				if !strings.Contains(n.logText(), `"gossip started" advertise=`+n.portAddress(2)) {
					return fmt.Errorf("the log of the node at %s does not say so", n.address())
				}
				return nil
			})
		}
		eventually(t, hangMax, "a client is redirected to a name", func() error {
			for _, n := range f.nodes {
				r, err := quick(n, hangMax).do(t.Context(), call{method: "GET", path: "/v1/objects/" + bootstrapBucket + "/object-0"})
				if err == nil && r.status == http.StatusTemporaryRedirect && strings.HasPrefix(r.header.Get("Location"), "http://ais-") {
					return nil
				}
			}
			return fmt.Errorf("none of %d nodes does", count)
		})
	})
	f.run(t, "the founder starts empty while the others are down", func(t *testing.T) {
		f.killAll()
		first := f.nodes[0]
		first.forgetData()
		delete(f.ids, first)
		first.log += ".wiped"
		first.launch()
		first.awaitWaiting("do not answer", name(1), name(2))
		f.begin(f.nodes[1:]...)
		first.awaitReady()
		if got := f.agree(agreeMax).ID; got != id {
			t.Errorf("got cluster %s, want %s", got, id)
		}
	})
}

// TestClusterBootstrapByAddress has nodes that advertise IP addresses. Gossip is not on its default port, so after
// a move only the public addresses in the list lead to the others.
func TestClusterBootstrapByAddress(t *testing.T) {
	t.Parallel()
	f := layOutIdentical(t, 3)
	address := func(i int) string { return f.nodes[i].address() }
	place := func(flag string, hosts ...int) {
		for i, n := range f.nodes {
			n.host = fmt.Sprintf("127.0.0.%d", hosts[i])
		}
		for _, n := range f.nodes {
			n.args = []string{flag, address(0) + "," + address(1) + "," + address(2), "--gossip", n.portAddress(7)}
		}
	}
	var id string

	f.run(t, "a wrong secret", func(t *testing.T) {
		place("--bootstrap", 11, 12, 13)
		odd := f.nodes[2]
		right := odd.env
		odd.env = []string{"AIS_CLUSTER_SECRET=another secret of a cluster"}
		odd.launch()
		f.nodes[0].launch()
		f.nodes[0].awaitWaiting("different cluster secret", address(2))
		f.nodes[1].launch()
		eventually(t, hangMax, "the node with the wrong secret ends", func() error {
			if odd.running() {
				return fmt.Errorf("its log ends with %s", odd.logTail(3))
			}
			return nil
		})
		if odd.cmd.ProcessState.Success() || !strings.Contains(odd.logTail(2), "different cluster secret") {
			t.Errorf("it ended with %v: %s", odd.cmd.ProcessState, odd.logTail(3))
		}
		odd.env = right
		odd.forgetData()
	})
	f.run(t, "the founder is killed after its proposal", func(t *testing.T) {
		first := f.nodes[0]
		first.kill()
		first.launch()
		f.nodes[2].launch()
		var record []byte
		eventually(t, hangMax, "the founder has stored a cluster id", func() (err error) {
			record, err = os.ReadFile(filepath.Join(first.dir, "data", "node.json"))
			return err
		})
		first.kill()
		f.begin(first)
		if id = f.storeValues(); !strings.Contains(string(record), id) {
			t.Errorf("got cluster %s, want the one in %s", id, record)
		}
	})
	f.run(t, "all move", func(*testing.T) {
		f.killAll()
		place("--bootstrap", 21, 22, 23)
		f.begin(f.nodes...)
		f.wantCluster(id, address)
	})
	f.run(t, "all swap, and one has lost its control log", func(*testing.T) {
		f.killAll()
		place("--join", 22, 23, 21)
		f.nodes[1].forgetData("control")
		f.begin(f.nodes...)
		f.wantCluster(id, address)
	})
}
