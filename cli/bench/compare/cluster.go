package compare

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/bench"
)

const (
	bucket   = "bench"
	startMax = 2 * time.Minute // for each step of a system's start
	stopMax  = 5 * time.Second // after SIGTERM; the data is discarded anyway
)

// cluster is the running processes of one system. It serves S3 on its first port.
type cluster struct {
	system
	program, dir   string
	host           net.IP
	port           int
	tls            *tls.Config // of its clients; nil: plain HTTP
	certify        func(dir string, host net.IP) (certificate, key string, err error)
	access, secret string
	env            []string
	compresses     bool // has an effect on Garage only
	servers        []server
	pids           []int // whose CPU time counts
}

type server struct {
	cmd   *exec.Cmd
	ended chan struct{}
}

// program returns the absolute path of a system's binary.
func (o *Options) program(s system) (string, error) {
	name := o.Program
	if s.isMinIO() {
		name = filepath.Join(o.Peers, "minio")
	} else if s.isPeer() {
		name = filepath.Join(o.Peers, s.product)
	} else if s.isFloor() {
		name = filepath.Join(o.Peers, "bare")
	}
	if _, err := os.Stat(name); err != nil {
		return "", ais.Errorf(ais.NotFound, "%s is not installed ('make compare' installs the peers): %w", products[s.product], err)
	}
	return filepath.Abs(name)
}

func (o *Options) newCluster(s system, dir string) (*cluster, error) {
	// Garage accepts only keys of this form.
	c := &cluster{system: s, host: net.IPv4(127, 0, 0, 1), certify: o.Certify, port: o.Port, access: "GK" + randomHex(12), secret: randomHex(32)}
	if s.isMinIOCluster() {
		c.host = o.MinIOHost
	}
	var err error
	if c.program, err = o.program(s); err != nil {
		return nil, err
	}
	if c.dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	c.env = []string{"HOME=" + c.dir, "TMPDIR=" + c.dir, "PATH=/usr/bin:/bin", "AWS_EC2_METADATA_DISABLED=true"}
	// Otherwise the load could go to a server that somebody else runs.
	for offset := range 10 * s.nodes {
		l, err := net.Listen("tcp", c.address(offset))
		if err != nil {
			return nil, ais.Errorf(ais.Unavailable, "choose another --port: %w", err)
		}
		if err := l.Close(); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func randomHex(n int) string {
	b := make([]byte, n)
	_, _ = rand.Read(b) // it never fails
	return hex.EncodeToString(b)
}

func (c *cluster) address(offset int) string {
	return net.JoinHostPort(c.host.String(), strconv.Itoa(c.port+offset))
}

func (c *cluster) url(offset int) string {
	if c.usesTLS() {
		return "https://" + c.address(offset)
	}
	return "http://" + c.address(offset)
}

// trust has all clients accept the certificate in a file.
func (c *cluster) trust(certificate string) error {
	text, err := os.ReadFile(certificate)
	c.tls, c.env = &tls.Config{RootCAs: x509.NewCertPool()}, append(c.env, "AIS_CA_CERT="+certificate)
	if err == nil && !c.tls.RootCAs.AppendCertsFromPEM(text) {
		err = fmt.Errorf("%s holds no certificate", certificate)
	}
	return err
}

func (c *cluster) launch(ctx context.Context) error {
	switch {
	case c.isAIS():
		return c.startAIS(ctx)
	case c.isMinIO():
		return c.startMinIO(ctx)
	case c.product == "garage":
		return c.startGarage(ctx)
	case c.product == "weed":
		return c.startSeaweedFS(ctx)
	default:
		return c.startFloor(ctx)
	}
}

// start returns when the system has stored objects over all of its connections.
func (c *cluster) start(ctx context.Context) error {
	if err := c.launch(ctx); err != nil {
		return err
	}
	// SeaweedFS creates its volumes on first use.
	first := c.plan(row{prefix: "first/", op: bench.Put, size: 4 << 10, keys: 200, conns: 16})
	first.Prepare, first.ErrorMax = true, 0
	return c.retry(ctx, func(ctx context.Context) error {
		_, err := bench.Run(ctx, first)
		return err
	})
}

// plan returns the plan of a row, without warm-up or duration.
func (c *cluster) plan(r row) bench.Plan {
	p := bench.Default()
	p.TLS = c.tls
	p.Endpoint, p.AccessKey, p.SecretKey, p.Bucket, p.PIDs = c.url(0), c.access, c.secret, bucket, c.pids
	p.Op, p.Prefix, p.Size, p.Keys, p.Conns, p.Warmup, p.Duration = r.op, r.prefix, r.size, r.keys, r.conns, 0, 0
	return p
}

// store writes the objects that a plan reads.
func (c *cluster) store(ctx context.Context, p bench.Plan) error {
	p.Prepare, p.ErrorMax = true, 0
	if _, err := bench.Run(ctx, p); err != nil || !c.isCoded() {
		return err
	}
	if _, err := c.call(ctx, "start", "ec", bucket); err != nil {
		return err
	}
	_, err := c.call(ctx, "wait", "ec", "--timeout", startMax.String())
	return err
}

func (c *cluster) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, c.program, args...)
	cmd.Dir, cmd.Env = c.dir, c.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// serve starts a server, which runs until stop.
func (c *cluster) serve(ctx context.Context, args ...string) error {
	log, err := os.OpenFile(filepath.Join(c.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	s := server{cmd: c.command(context.WithoutCancel(ctx), args...), ended: make(chan struct{})}
	s.cmd.Stdout, s.cmd.Stderr = log, log
	if err := s.cmd.Start(); err != nil {
		return errors.Join(err, log.Close())
	}
	go func() {
		defer close(s.ended)
		_ = s.cmd.Wait() // retry reports an early end
	}()
	c.servers, c.pids = append(c.servers, s), append(c.pids, s.cmd.Process.Pid)
	return log.Close()
}

// call runs the system's program as a client and returns its output.
func (c *cluster) call(ctx context.Context, args ...string) (string, error) {
	cmd := c.command(ctx, args...)
	var complaints bytes.Buffer
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", c.product, strings.Join(args, " "), err, bytes.TrimSpace(complaints.Bytes()))
	}
	return string(bytes.TrimSpace(out)), nil
}

// callWhenUp repeats a call until it succeeds.
func (c *cluster) callWhenUp(ctx context.Context, args ...string) (out string, err error) {
	err = c.retry(ctx, func(ctx context.Context) (err error) {
		out, err = c.call(ctx, args...)
		return err
	})
	return out, err
}

// retry repeats a step of the start until it succeeds, a server ends or startMax has passed.
func (c *cluster) retry(ctx context.Context, step func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, startMax)
	defer cancel()
	again := time.NewTicker(100 * time.Millisecond)
	defer again.Stop()
	for {
		err := step(ctx)
		if err == nil || ctx.Err() != nil {
			return err
		}
		for _, s := range c.servers {
			select {
			case <-s.ended:
				return fmt.Errorf("a server ended with %s: %w", s.cmd.ProcessState, err)
			default:
			}
		}
		select {
		case <-again.C:
		case <-ctx.Done():
			return err
		}
	}
}

// stop returns when all servers have ended.
func (c *cluster) stop() {
	for _, s := range c.servers {
		_ = s.cmd.Process.Signal(syscall.SIGTERM) // it may have ended
		// `ais dev` limits the time itself, and must outlive its nodes.
		if !c.isAIS() {
			defer time.AfterFunc(stopMax, func() { _ = s.cmd.Process.Kill() }).Stop()
		}
	}
	for _, s := range c.servers {
		<-s.ended
	}
}

func (c *cluster) logTail() []byte {
	log, _ := os.ReadFile(filepath.Join(c.dir, "log")) // without a log there is nothing to show
	return log[max(0, len(log)-2000):]
}
