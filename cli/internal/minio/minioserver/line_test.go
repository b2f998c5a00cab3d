//go:build linux

package minioserver

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/ais/ais"
)

// testNetwork is that of node2, which is also store.example. No name but these resolves.
type testNetwork struct{}

func (testNetwork) Lookup(_ context.Context, host string) ([]netip.Addr, error) {
	known := map[string]string{"node1": "192.0.2.1", "node2": "192.0.2.2", "store.example": "::ffff:192.0.2.2", "localhost": "127.0.0.1"}
	for _, text := range []string{host, known[host]} {
		if address, err := netip.ParseAddr(text); err == nil {
			return []netip.Addr{address}, nil
		}
	}
	return nil, errors.New("no such host")
}

func (testNetwork) Addresses() ([]netip.Addr, error) {
	return []netip.Addr{netip.MustParseAddr("192.0.2.2"), netip.MustParseAddr("2001:db8::2")}, nil
}

func TestRanges(t *testing.T) {
	for arg, want := range map[string]string{
		"/d":                 "[/d]",
		"/d{1...1}":          "[/d1]",
		"/d{9...11}/x":       "[/d9/x /d10/x /d11/x]",
		"/d{0...1}":          "[/d0 /d1]",
		"/d{09...10}":        "[/d09 /d10]",
		"/d{9...b}":          "[/d9 /da /db]",
		"/d{0f...10}":        "[/d0f /d10]",
		"/r{1...2}/d{1...2}": "[/r1/d1 /r1/d2 /r2/d1 /r2/d2]",
		"/{braces}":          "[/{braces}]",
	} {
		if names, err := expand(arg, entriesMax); fmt.Sprint(names) != want || err != nil {
			t.Errorf("%s: got %s, error %v, want %s", arg, names, err, want)
		}
	}
}

const (
	withSecret = "AIS_CLUSTER_SECRET=0123456789abcdef "
	withShared = "AIS_ALLOW_SHARED_FILESYSTEM=true "
)

// translateHosts translates a line in which @ is a directory that has the blank drives d1 and d2.
func translateHosts(t *testing.T, s start) (*Server, error) {
	dir := t.TempDir()
	writeFiles(t, map[string]string{dir + "/d1/": "", dir + "/d2/": ""})
	s.args = strings.ReplaceAll(s.args, "@/", dir+"/")
	s.env += " " + withShared
	server, err := s.translate(t)
	if err == nil {
		err = server.ChoosePorts(t.Context())
	}
	return server, err
}

func TestAHostFindsItsEntryAndItsPorts(t *testing.T) {
	address := func(value string) map[string]string { return map[string]string{"address": value} }
	const three = "node1:9000,node2:9000,node3:9000"
	for name, c := range map[string]struct {
		start
		want string // advertise, number of drives, the four ports, bootstrap
	}{
		"a range":       {start{args: "http://node{1...3}@/d{1...2}"}, "node2 2 :9000 :9001 :9002 :9003 " + three},
		"another order": {start{args: "http://NODE3@/d1 http://node2:9000@/d2 http://node{1...2}@/d1"}, "node2 2 :9000 :9001 :9002 :9003 " + three},
		"one host":      {start{args: "http://store.example@/d1"}, "store.example 1 :9000 :9001 :9002 :9003 "},
		"the console":   {start{args: "http://node{1...3}@/d1", flags: map[string]string{"console-address": ":9001"}}, "node2 1 :9000 :9010 :9020 :9030 " + three},
		"a variable":    {start{args: "http://node{1...3}@/d1", env: "AIS_GOSSIP=:7"}, "node2 1 :9000 :9001  :9003 " + three},
		"a port":        {start{args: "http://node{1...2}:700@/d1"}, "node2 1 :700 :701 :702 :703 node1:700,node2:700"},
		"the port of --address": {start{args: "http://node{1...2}@/d1", flags: address("192.0.2.2:700")},
			"node2 1 192.0.2.2:700 192.0.2.2:701 192.0.2.2:702 192.0.2.2:703 node1:700,node2:700"},
		"IPv6":                 {start{args: "http://[2001:db8::{1...2}]@/d1"}, "2001:db8::2 1 :9000 :9001 :9002 :9003 [2001:db8::1]:9000,[2001:db8::2]:9000"},
		"a translated address": {start{args: "http://node{1...3}@/d1", env: "AIS_ADVERTISE=node3"}, "node3 1 :9000 :9001 :9002 :9003 " + three},
		"two ports of one host": {start{args: "http://localhost:9001@/d1 http://localhost:9002@/d2", flags: address(":9002")},
			"localhost 1 :9002 :9012 :9022 :9032 localhost:9001,localhost:9002"},
		"two addresses of one host": {start{args: "http://127.0.0.1@/d1 http://127.0.0.2@/d2", flags: address("127.0.0.2:9000")},
			"127.0.0.2 1 127.0.0.2:9000 127.0.0.2:9001 127.0.0.2:9002 127.0.0.2:9003 127.0.0.1:9000,127.0.0.2:9000"},
		"HTTPS": {start{args: "https://node{1...3}@/d1", files: map[string]string{"home/.minio/certs/public.crt": "", "home/.minio/certs/private.key": ""}},
			"node2 1 :9000 :9001 :9002 :9003 " + three},
	} {
		t.Run(name, func(t *testing.T) {
			c.env += " " + withSecret
			s, err := translateHosts(t, c.start)
			if err != nil {
				t.Fatal(err)
			}
			n := s.Node
			if got := fmt.Sprintf("%s %d %s %s %s %s %s", n["advertise"], len(s.Drives), n["listen"], n["cluster"], n["gossip"], n["admin"], n["bootstrap"]); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestWrongLinesOfHosts(t *testing.T) {
	for _, c := range []struct {
		start
		want string
	}{
		{start{args: "http://node{1...2}@/d1"}, "AIS_CLUSTER_SECRET=$(openssl rand -hex 32)"},
		{start{args: "http://node1@/d1 http://node3@/d1", env: withSecret}, "[192.0.2.2 2001:db8::2], but\n\n  node1 is [192.0.2.1]\n  node3 does not resolve: no such host"},
		{start{args: "http://node2:900{1...2}@/d1", env: withSecret}, "as in --address node2:9001"},
		{start{args: "http://node2:900{1...2}@/d1", env: withSecret + "MINIO_ADDRESS=:9001"}, "listed twice"},
		{start{args: "http://node2:9100@/d1", env: "MINIO_ADDRESS=:9000"}, "use the same port"},
		{start{args: "http://node2@/d1", env: "AIS_ADVERTISE=other"}, "AIS_ADVERTISE is other"},
		{start{args: "http://localhost@/d1 http://node1@/d1", env: withSecret}, "as the others reach it"},
		{start{args: "http://node2@/d1 @/d2"}, "different forms"},
		{start{args: "http://node2@/d1 https://node1@/d1"}, "with one scheme"},
		{start{args: "https://node2@/d1"}, "no certificate"},
		{start{args: "http://node2@/d1", env: "AIS_TLS_CERT=c"}, "write https://"},
		{start{args: "http://node2"}, "write http://HOST/DIR"},
		{start{args: "ftp://node2/d"}, "write http://HOST/DIR"},
		{start{args: "http://node2:70000/d"}, "write http://HOST/DIR"},
		{start{args: "http://node2:65534@/d1"}, "choose a lower one"},
		{start{args: "http://me:hunter2@node2/d"}, "has a user"},
	} {
		t.Run(c.want, func(t *testing.T) {
			if _, err := translateHosts(t, c.start); err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%+v: got %v, want %q and no secret", c.start, err, c.want)
			}
		})
	}
}

func record(cluster ais.ClusterID, node ais.NodeID, epoch int) string {
	return fmt.Sprintf(`{"format": 1, "cluster": %q, "node": %q, "epoch": %d}`, cluster, node, epoch)
}

func TestWrongDrives(t *testing.T) {
	with := func(name, text string) map[string]string {
		return map[string]string{"d1/": "", "d2/lost+found/#12": "", name: text}
	}
	const erasureCoded = `{"format": "xl", "xl": {"version": "3", "sets": [["a", "b"]]}}`
	for _, c := range []struct {
		start
		want string
	}{
		{start{args: "d{1..2}"}, "three dots, as in {1...2}"},
		{start{args: "d{1…2}"}, "three dots"},
		{start{args: "d{2...1}"}, "is no range"},
		{start{args: "d{x...z}"}, "is no range"},
		{start{args: "d1 d{1...2}"}, "listed twice"},
		{start{args: "d1/in d1"}, "is inside the drive"},
		{start{args: "d{1...2}", files: with("d1/", "")}, "d1 is on the root filesystem: is its disk mounted? Each of several drives needs a filesystem of its own; for a trial, set AIS_ALLOW_SHARED_FILESYSTEM"},
		{start{args: "d{1...3}", env: withShared, files: with("d1/", "")}, "d3 does not exist"},
		{start{args: "d{1...2}", env: withShared, files: with("d2/old/.ais.sys/node.json", "")}, "d2 is not blank"},
		{start{args: "d{1...2}", env: withShared + "AIS_MOUNTPATH=/x", files: with("d1/", "")}, "remove the variable"},
		{start{args: "d{1...2}", env: withShared, files: with("d2/.minio.sys/format.json", erasureCoded)}, "ais import old"},
		{start{args: "d{1...2}", env: withShared, files: with("d2/.minio.sys/format.json", `{"format": "xl-single", "xl": {"version": "3"}}`)}, "once, and then add the other drives"},
		{start{args: "d{1...2}", files: map[string]string{"d1/.ais.sys/node.json": record(1, 1, 1), "d2/.ais.sys/node.json": record(2, 2, 1)}}, "two stores cannot be merged"},
		{start{args: "d{1...2}", files: map[string]string{"d1/.ais.sys/node.json": record(1, 1, 1), "d2/.ais.sys/node.json": record(1, 2, 1)}}, "give each node its own drives"},
		{start{args: "d{1...2}", env: withShared, files: map[string]string{"d1/.ais.sys/node.json": record(1, 1, 0)}}, "d2 does not exist"}, // it has only waited
	} {
		t.Run(c.want, func(t *testing.T) {
			if _, err := c.translate(t); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%+v: got %v, want %q", c.start, err, c.want)
			}
		})
	}
}

func TestWhereTheNodeAndItsMountpathsAre(t *testing.T) {
	const damaged = "an identity"
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"a first start": {map[string]string{"d1/": "", "d2/lost+found/": "", "d3/": ""}, "d1/.ais.sys [d1/.ais.sys/mountpath d2 d3]"},
		"the old drive is the last": {map[string]string{"d1/": "", "d3/.ais.sys/node.json": record(1, 1, 1), "d3/.ais.sys/mountpath/.ais/identity": damaged},
			"d3/.ais.sys [d3/.ais.sys/mountpath]"},
		"the old drive is absent": {map[string]string{"d1/": "", "d2/.ais/identity": damaged, "d3/.ais/identity": damaged}, "d2/.ais.sys [d2 d3]"},
		"it has returned": {map[string]string{"d1/.ais.sys/node.json": record(1, 1, 1), "d2/.ais.sys/node.json": record(1, 1, 2), "d2/.ais/identity": damaged},
			"d2/.ais.sys [d2]"},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := start{args: "d{1...3}", env: withShared, files: c.files}.translate(t)
			if err != nil {
				t.Fatal(err)
			}
			here, err := os.Getwd()
			if got := strings.ReplaceAll(fmt.Sprint(s.Node["dir"], " ", s.Mountpaths), here+"/", ""); got != c.want || err != nil {
				t.Errorf("got %s, error %v, want %s", got, err, c.want)
			}
		})
	}
}

func TestANewNodeDoesNotHideAServer(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{"d1/.ais.sys/node.json": record(1, 1, 1), "d2/": ""})
	if err := RefuseHiddenStore("new", []string{"d2", "d1"}); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("a new node: got %v, want a refusal", err)
	}
	if err := RefuseHiddenStore("d1/.ais.sys", []string{"d2", "d1"}); err != nil {
		t.Errorf("the server's own node: %v", err)
	}
}

func TestATypoFoundsNoStore(t *testing.T) {
	for _, arg := range []string{"/d{3...5", "/d{1,2}", "/d1,/d2", "/d1 /d2", "node1:9000/d1", "http:/node1/d1"} {
		if _, err := parseLine([]string{arg}); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%q: got %v, want kind Invalid", arg, err)
		}
	}
	dir := t.TempDir()
	writeFiles(t, map[string]string{dir + "/{exists}/": ""})
	for _, arg := range []string{dir + "/{exists}", dir + "/my photos", dir + "/a,b", dir + "/12:30/x"} {
		if _, err := parseLine([]string{arg}); err != nil {
			t.Errorf("%q: %v", arg, err)
		}
	}
}
