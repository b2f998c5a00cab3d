package integration

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/testport"
)

// testCertificate is valid for 127.0.0.1.
type testCertificate struct {
	leaf        *x509.Certificate
	cert, key   string // PEM
	clientTrust *tls.Config
}

func newTestCertificate(t *testing.T) testCertificate {
	server := httptest.NewTLSServer(nil)
	server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	encode := func(kind string, b []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: b}))
	}
	return testCertificate{server.Certificate(), encode("CERTIFICATE", server.Certificate().Raw), encode("PRIVATE KEY", key),
		server.Client().Transport.(*http.Transport).TLSClientConfig}
}

// shipped returns a file of deploy/ with the parts replaced that an operator adapts.
func shipped(t testing.TB, name string, adapt map[string]string) string {
	t.Helper()
	text := sourceText(t, "../..", "deploy", name)
	for example, actual := range adapt {
		if !strings.Contains(text, example) {
			t.Fatalf("deploy/%s lacks %q", name, example)
		}
		text = strings.ReplaceAll(text, example, actual)
	}
	return text
}

// startDaemon runs a program until the test ends, and returns the file that gets its output.
func startDaemon(t testing.TB, name string, args ...string) (log string) {
	cmd := exec.CommandContext(t.Context(), requireProgram(t, name), args...)
	out, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	cmd.Env, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = environment(), out, out, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has killed it
		_ = out.Close()
		if t.Failed() {
			t.Logf("end of the output of %s:\n%s", name, (&node{log: out.Name()}).logTail(15))
		}
	})
	return out.Name()
}

// balancer is a client that reaches a load balancer over TLS from 127.0.0.7.
type balancer struct {
	*raw
	name, log, caFile string
}

func connectBalancer(t *testing.T, n *node, name, address, log string, c testCertificate) *balancer {
	b := &balancer{raw: newRaw(n), name: name, log: log, caFile: config(t, c.cert)}
	b.url = "https://" + address
	transport := b.client.Transport.(*http.Transport)
	transport.TLSClientConfig = c.clientTrust
	transport.DialContext = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 7)}}).DialContext
	eventually(t, hangMax, name+" answers", func() error {
		_, err := b.do(t.Context(), call{method: "GET", path: "/"})
		return err
	})
	return b
}

// nginxMain includes the shipped file, so that nginx runs as one process within its own directory.
const nginxMain = `daemon off; master_process off; pid pid; events {}
http {
	access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
	include %s;
}`

// startNginx runs deploy/balancer/nginx.conf in front of up to three nodes.
func startNginx(t *testing.T, nodes ...*node) *balancer {
	c, address := newTestCertificate(t), fmt.Sprint("127.0.0.1:", testport.Take(t, 1))
	adapt := map[string]string{"listen 443": "listen " + address, "/etc/ssl/s3.crt": config(t, c.cert), "/etc/ssl/s3.key": config(t, c.key)}
	for i := range 3 {
		adapt[fmt.Sprintf("10.0.0.%d:8080", i+1)] = nodes[i%len(nodes)].address()
	}
	site := config(t, shipped(t, "balancer/nginx.conf", adapt))
	log := startDaemon(t, "nginx", "-e", "stderr", "-p", t.TempDir(), "-c", config(t, fmt.Sprintf(nginxMain, site)))
	return connectBalancer(t, nodes[0], "nginx", address, log, c)
}

// startHAProxy runs deploy/balancer/haproxy.cfg in front of three nodes.
func startHAProxy(t *testing.T, nodes ...*node) *balancer {
	c, address := newTestCertificate(t), fmt.Sprint("127.0.0.1:", testport.Take(t, 1))
	adapt := map[string]string{"bind :443": "bind " + address, "/etc/ssl/s3.pem": config(t, c.cert+c.key),
		"user haproxy": "", "group haproxy": "", "maxconn 4000": "maxconn 200"} // an ordinary user can run it
	for i, n := range nodes {
		adapt[fmt.Sprintf("10.0.0.%d:8080 port 8083", i+1)] = fmt.Sprintf("%s port %d", n.address(), n.port+3)
	}
	log := startDaemon(t, "haproxy", "-db", "-f", config(t, shipped(t, "balancer/haproxy.cfg", adapt)))
	return connectBalancer(t, nodes[0], "haproxy", address, log, c)
}

// exercise stores and reads objects. A 503 is repeated, as clients do; a redirect or a gateway error fails the test.
func (b *balancer) exercise(t *testing.T, n *node, round string) {
	prefix := "/@/" + b.name + round
	for _, key := range []string{"/plain", "//two/../slashes/./", "/a%20b%2B%25%C3%A9"} {
		b.want(t, 200, "balanced", "PUT "+prefix+key+" text", "X-Amz-Meta-Snake_case", "kept")
		if got := b.want(t, 200, "balanced", "GET "+prefix+key); string(got.body) != "text" || got.header.Get("X-Amz-Meta-Snake_case") != "kept" {
			t.Errorf("%s: GET %s: got %v, %v", b.name, key, got, got.header)
		}
	}
	for i := range 8 { // most of these arrive at a node that would redirect a direct client
		for _, method := range []string{"PUT", "GET"} {
			eventually(t, hangMax, "a REST request through "+b.name, func() error {
				got, err := b.do(t.Context(), call{method: method, path: fmt.Sprint("/v1/objects/balanced/", b.name, round, i)})
				if err != nil || got.status >= 300 && got.status != http.StatusServiceUnavailable {
					t.Fatalf("%s: %s: got %v, %v", b.name, method, got, err)
				}
				if got.status == http.StatusServiceUnavailable {
					return fmt.Errorf("got %v", got)
				}
				return nil
			})
		}
	}
	large := strings.Repeat("0123456789abcdef", 3<<16) // more than nginx accepts by default
	b.want(t, 200, "balanced", "PUT "+prefix+"/large "+large)
	object, copied := "balanced/cli-"+b.name+round, filepath.Join(t.TempDir(), "copied")
	for _, args := range [][]string{{"put", config(t, large), object}, {"get", object, copied}, {"show", "cluster"}} {
		eventually(t, hangMax, "ais "+args[0]+" through "+b.name, func() error {
			if out, err := tryCLI(t, n, append(args, "--endpoint", b.url, "--ca-cert", b.caFile)...); err != nil {
				return fmt.Errorf("%w: %s", err, out)
			}
			return nil
		})
	}
	if got, err := os.ReadFile(copied); err != nil || !bytes.Equal(got, []byte(large)) {
		t.Errorf("%s: got %d bytes, %v", b.name, len(got), err)
	}
}

func TestLoadBalancers(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 3)
	f.awaitVoters(agreeMax, f.nodes[0], 3)
	first, last := f.nodes[0], f.nodes[2]
	newRaw(first).makeBucket(t, "balanced")
	f.awaitSettled(agreeMax)
	nginx, haproxy := startNginx(t, f.nodes...), startHAProxy(t, f.nodes...)
	for _, b := range []*balancer{nginx, haproxy} {
		b.exercise(t, first, "-all")
	}

	f.set(map[string]string{"net.trusted_proxies": "127.0.0.1/32"})
	haproxy.want(t, 204, "balanced", `PUT /@?policy {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::@",
		"Condition": {"Bool": {"aws:SecureTransport": "true"}, "IpAddress": {"aws:SourceIp": "127.0.0.7/32"}}}}`)
	for _, b := range []*balancer{nginx, haproxy} {
		eventually(t, hangMax, b.name+" reports the client's address and scheme", func() error {
			if got := b.ask(t, "balanced", "GET /@", "X-Forwarded-For", "192.0.2.1", "X-Forwarded-Proto", "http"); got.status != 403 {
				return fmt.Errorf("got %v", got)
			}
			return nil
		})
	}

	last.stop()
	for _, b := range []*balancer{haproxy, nginx} {
		b.exercise(t, first, "-stopped")
	}
	awaitOutput := func(text string) {
		eventually(t, hangMax, "HAProxy says "+text, func() error {
			if !strings.Contains(sourceText(t, haproxy.log), text) {
				return os.ErrNotExist
			}
			return nil
		})
	}
	awaitOutput("ais/node3 is DOWN")
	last.start()
	awaitOutput("ais/node3 is UP")

	eventually(t, hangMax, "maintenance starts", func() error { return verb(t.Context(), first, f.id(last), api.Maintain) })
	eventually(t, hangMax, "the node is not ready", func() error {
		if err := last.ready(); err == nil || !strings.Contains(err.Error(), "in state maintenance") {
			return fmt.Errorf("/readyz: %w", err)
		}
		return nil
	})
	if got, err := newRaw(last).do(t.Context(), call{method: "GET", path: "/_readyz"}); err != nil || got.status != 503 {
		t.Errorf("/_readyz in maintenance: got %v, %v, want 503", got, err)
	}
}
