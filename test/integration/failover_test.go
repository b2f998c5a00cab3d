package integration

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
)

const (
	failoverBucket = "failover"
	pyarrowPython  = "../../bin/_tools/clients/bin/python"
)

// outage is the end of a node at the moment when a client sends a request.
type outage struct {
	name    string
	request string // a regular expression
	signal  syscall.Signal
	primary bool
}

func outages() []outage {
	const (
		upload   = `PUT /failover/first/1`
		large    = `PUT /failover/first/large`
		copying  = `PUT /failover/second/1`
		listing  = `GET /failover/?\?\S*prefix=second`
		download = `GET /failover/second/1`
		deletion = `POST /failover/?\?delete|DELETE /failover/`
	)
	return []outage{
		{"primary killed in uploads", upload, syscall.SIGKILL, true},
		{"node killed in deletes", deletion, syscall.SIGKILL, false},
		{"node killed in copies", copying, syscall.SIGKILL, false},
		{"primary stopped in uploads", upload, syscall.SIGTERM, true},
		{"node killed in a large upload", large, syscall.SIGKILL, false},
		{"primary killed in a listing", listing, syscall.SIGKILL, true},
		{"node killed in downloads", download, syscall.SIGKILL, false},
		{"primary killed in deletes", deletion, syscall.SIGKILL, true},
		{"node stopped in copies", copying, syscall.SIGTERM, false},
		{"node stopped in deletes", deletion, syscall.SIGTERM, false},
	}
}

// application is a client on its defaults. Its commands upload a directory to first/, copy that to second/, download
// the copy, and empty the bucket.
type application struct {
	name, program string
	commands      func(url, dir, back string) [][]string
}

// applications returns the applications for a place, which is BUCKET or BUCKET/FOLDER.
func applications(place string) []application {
	script := func(client string) func(url, dir, back string) [][]string {
		return func(url, dir, back string) [][]string {
			return [][]string{{"testdata/failover.py", client, url, place, dir, back}}
		}
	}
	return []application{
		{"pyarrow", pyarrowPython, script("pyarrow")},
		{"s5cmd", "s5cmd", func(_, dir, back string) [][]string {
			b := "s3://" + place
			return [][]string{{"cp", dir + "/", b + "/first/"}, {"cp", b + "/first/*", b + "/second/"}, {"cp", b + "/second/*", back}, {"rm", b + "/*"}}
		}},
		{"boto3", "python3", script("boto3")},
		{"rclone", "rclone", func(_, dir, back string) [][]string {
			b := ":s3:" + place
			return [][]string{{"copy", dir, b + "/first"}, {"copy", b + "/first", b + "/second"}, {"copy", b + "/second", back}, {"delete", b}}
		}},
	}
}

// TestApplicationsOutliveANode runs each application through one outage of a node other than its endpoint. The long form
// runs each through all, repeats nothing, and needs a quiet machine.
func TestApplicationsOutliveANode(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for i := range 30 {
		v := value{fmt.Sprint(i), uint64(i), int64(1000 * (i + 1))}
		if i == 0 {
			v = value{"large", 0, 12 << 20}
		}
		writeFile(t, filepath.Join(dir, v.key), bytes.NewReader(v.bytes()))
	}
	for i, app := range applications(failoverBucket) {
		all := outages()
		if !long() {
			all = all[i : i+1]
		}
		for _, o := range all {
			t.Run(app.name+"/"+o.name, func(t *testing.T) {
				if !full() || long() && app.name != "pyarrow" {
					t.Parallel() // in the long form after pyarrow, which then needs the machine to itself
				}
				requireProgram(t, app.program)
				err := app.outlive(t, o, dir)
				// pyarrow's timeout of 3 s also measures the machine. No other failure is repeated.
				for again := 0; again < 3 && !long() && err != nil && strings.Contains(err.Error(), "curlCode: 28"); again++ {
					t.Logf("repeating after a timeout: %v", err)
					err = app.outlive(t, o, dir)
				}
				if err != nil {
					t.Fatal(err)
				}
			})
		}
	}
}

func (a application) outlive(t *testing.T, o outage, dir string) error {
	f, victim := startFailoverCluster(t, o.primary)
	for _, n := range f.nodes {
		defer n.kill()
	}
	var struck atomic.Bool
	request := regexp.MustCompile(o.request)
	url := watchRequests(t, f.nodes[1], func(sent []byte) {
		if !struck.Load() && request.Match(sent[:min(len(sent), 256)]) && !struck.Swap(true) {
			if err := victim.cmd.Process.Signal(o.signal); err != nil {
				t.Error(err)
			}
		}
	})
	back := t.TempDir()
	if err := a.run(t, url, rootKey, rootSecret, dir, back); err != nil {
		return err
	}
	if !struck.Load() {
		return fmt.Errorf("no request matched %q", o.request)
	}
	left, err := newRaw(f.nodes[1]).tryList(t.Context(), failoverBucket, false, 1000)
	if err != nil {
		return err
	}
	if len(left) > 0 {
		return fmt.Errorf("objects were not deleted: %q", names(left))
	}
	return sameTrees(back, dir)
}

func (a application) run(t *testing.T, url, key, secret, dir, back string) error {
	env := []string{"AWS_ACCESS_KEY_ID=" + key, "AWS_SECRET_ACCESS_KEY=" + secret, "AWS_REGION=" + region, "AWS_DEFAULT_REGION=" + region,
		"AWS_EC2_METADATA_DISABLED=true", "S3_ENDPOINT_URL=" + url, "RCLONE_S3_ENDPOINT=" + url, "RCLONE_S3_PROVIDER=Other",
		"RCLONE_S3_ACCESS_KEY_ID=" + key, "RCLONE_S3_SECRET_ACCESS_KEY=" + secret, "RCLONE_CONFIG=" + config(t, "")}
	for _, args := range a.commands(url, dir, back) {
		if err := tool(t.Context(), env, a.program, args...); err != nil {
			return err
		}
	}
	return nil
}

// startFailoverCluster starts three nodes with a bucket, and picks a victim other than the second.
func startFailoverCluster(t testing.TB, primary bool) (f *fleet, victim *node) {
	f = startFleet(t, 3)
	f.awaitVoters(hangMax, f.nodes[0], 3)
	f.awaitSettled(hangMax)
	newRaw(f.nodes[1]).makeBucket(t, failoverBucket)
	f.makePrimary(f.nodes[0])
	if primary {
		return f, f.nodes[0]
	}
	return f, f.nodes[2]
}

type watchingWriter func([]byte)

func (see watchingWriter) Write(p []byte) (int, error) {
	see(p)
	return len(p), nil
}

// watchRequests returns a URL that leads to a node. see gets what clients send, before the node does.
func watchRequests(t *testing.T, n *node, see watchingWriter) string {
	port, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var relays sync.WaitGroup
	t.Cleanup(func() {
		_ = port.Close()
		relays.Wait()
	})
	relay := func(to net.Conn, from io.Reader) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	relays.Go(func() {
		for {
			client, err := port.Accept()
			if err != nil {
				return
			}
			server, err := new(net.Dialer).DialContext(t.Context(), "tcp", n.address())
			if err != nil {
				_ = client.Close()
				continue
			}
			relays.Go(func() { relay(server, io.TeeReader(client, see)) })
			relays.Go(func() { relay(client, server) })
		}
	})
	return "http://" + port.Addr().String()
}

// BenchmarkTimingFailover times writes to slots of every home after kill -9, with the default lease.
func BenchmarkTimingFailover(b *testing.B) {
	measure(b, func(t testing.TB) {
		for figure, primary := range map[string]bool{"resume-s": false, "resume-primary-s": true} {
			f, victim := startFailoverCluster(t, primary)
			c := newRaw(f.nodes[1])
			write := func() {
				for i := range 30 {
					eventually(t, hangMax, "a write succeeds", func() error {
						return c.rest(t.Context(), "PUT", fmt.Sprintf("/%s/%d", failoverBucket, i), i, nil)
					})
				}
			}
			write()
			timed(t, figure, func() {
				victim.kill()
				write()
			})
			for _, n := range f.nodes {
				n.kill()
			}
		}
	}, atMost("resume-s", 3), atMost("resume-primary-s", 3))
}
