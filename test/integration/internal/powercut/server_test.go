package powercut

import (
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/test/hdd"
	"github.com/ais/ais/test/testport"
	"github.com/ais/ais/test/testsize"
)

const (
	rootUser     = "root-user"
	rootPassword = "root-password"
)

// server is 'ais server' on volatile disks, which also hold its node's directory. It is an hdd.Machine.
type server struct {
	t      *testing.T
	random *rand.Rand
	rack   *hdd.Rack
	disks  []*hdd.Disk
	port   int
	env    []string

	http *http.Client
	s3   minio.Core
	rest *api.Client

	starts  int
	process *os.Process
	ended   chan struct{}
	killed  atomic.Bool // since the last start
}

// newServer prepares a server, and does not start it.
func newServer(t *testing.T, filesystem hdd.Filesystem, disks int) *server {
	random := rand.New(rand.NewPCG(testsize.Random(t).Uint64(), uint64(crc32.ChecksumIEEE([]byte(t.Name()))))) // each test cuts elsewhere
	s := &server{t: t, random: random, rack: hdd.Start(t), port: testport.Take(t, 4)}
	for range disks {
		d := s.rack.AddVolatile(t, filesystem)
		must(t, os.Mkdir(driveOn(d), 0o700))
		d.Sync(t)
		s.disks = append(s.disks, d)
	}
	s.env = []string{"HOME=" + s.rack.Dir, "MINIO_ROOT_USER=" + rootUser, "MINIO_ROOT_PASSWORD=" + rootPassword, "AIS_MEMORY=1GiB",
		"AIS_CLUSTER=" + s.address(1), "AIS_GOSSIP=" + s.address(2), "AIS_ADMIN=" + s.address(3),
		"AIS_ACTIVE_MUTANT=" + os.Getenv("AIS_ACTIVE_MUTANT")}
	s.http = &http.Client{Timeout: patience, Transport: &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 16}}
	client, err := minio.New(s.address(0), &minio.Options{Creds: credentials.NewStaticV4(rootUser, rootPassword, ""), Region: "us-east-1",
		Transport: s.http.Transport, MaxRetries: 1})
	must(t, err)
	s.s3 = minio.Core{Client: client}
	s.rest, err = api.New(api.Options{Endpoint: "http://" + s.address(0), AccessKey: rootUser, Secret: rootPassword, Transport: s.http.Transport})
	must(t, err)
	t.Cleanup(s.end)
	return s
}

func driveOn(d *hdd.Disk) string { return filepath.Join(d.Dir, "drive") }

func (s *server) address(offset int) string { return fmt.Sprint("127.0.0.1:", s.port+offset) }

func (s *server) logFile() string { return filepath.Join(s.rack.Dir, fmt.Sprint("log-", s.starts)) }

// log returns that of the last start.
func (s *server) log() string {
	text, err := os.ReadFile(s.logFile())
	must(s.t, err)
	return string(text)
}

// launch starts the process.
func (s *server) launch() {
	args := []string{"server", "--address", s.address(0)}
	for _, d := range s.disks {
		args = append(args, driveOn(d))
	}
	s.starts++
	log, err := os.Create(s.logFile())
	must(s.t, err)
	cmd := exec.Command(program(s.t), args...)
	cmd.Env = s.env
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(s.t, cmd.Start())
	s.process = cmd.Process
	s.ended = make(chan struct{})
	s.killed.Store(false)
	go func() {
		_ = cmd.Wait() // the log explains an early end
		close(s.ended)
	}()
	must(s.t, log.Close())
}

// start starts the server, which must become healthy without help.
func (s *server) start() {
	s.t.Helper()
	s.launch()
	s.await("the server is ready", s.ready)
	s.await("the server's state is ok", func() bool {
		cluster, err := s.rest.Cluster(s.t.Context())
		return err == nil && cluster.State == "ok"
	})
}

// The node of a takeover logs "during" before "listen".
var readyLine = regexp.MustCompile(`msg=ready listen=`)

// ready reports whether the server has begun to serve. It does not wait for a disk.
func (s *server) ready() bool { return readyLine.MatchString(s.log()) }

func (s *server) Kill() {
	s.killed.Store(true)
	_ = s.process.Kill() // it may have ended
}

func (s *server) Wait() {
	<-s.ended
	s.http.CloseIdleConnections()
	if line := invariant.FirstViolation(s.log()); line != "" {
		s.t.Error("the server has violated an invariant:", line)
	}
}

func (s *server) end() {
	if s.process == nil {
		return
	}
	s.Kill()
	s.Wait()
	if s.t.Failed() {
		log := s.log()
		s.t.Logf("the end of the log of start %d:\n%s", s.starts, log[max(0, len(log)-6*kib):])
	}
}

// cut cuts the power when due says so, as hdd.Rack.CutPower describes.
func (s *server) cut(during string, due func(flushes int) bool) {
	s.t.Helper()
	deadline := time.Now().Add(patience)
	var last int
	lost := s.rack.CutPower(s.t, s, s.disks, s.random, func(flushes int) bool {
		s.wantProgress("the cut "+during, deadline)
		last = flushes
		return due(flushes)
	})
	s.t.Logf("start %d was cut %s, at flush %d: the disks lost %d pages", s.starts, during, last, lost)
}

// await waits for a condition while the server runs.
func (s *server) await(what string, holds func() bool) {
	s.t.Helper()
	deadline := time.Now().Add(patience)
	for !holds() {
		s.wantProgress(what, deadline)
		<-time.After(pollInterval)
	}
}

func (s *server) wantProgress(awaited string, deadline time.Time) {
	s.t.Helper()
	select {
	case <-s.ended:
		s.t.Fatal("the server has ended while the test waited for this:", awaited)
	default:
	}
	if time.Now().After(deadline) {
		s.t.Fatal("timed out waiting for this:", awaited)
	}
}

func (s *server) startJob(start api.XactionStart) (id string) {
	s.t.Helper()
	job, err := s.rest.StartXaction(s.t.Context(), start)
	must(s.t, err)
	return job.ID
}

// finishJob waits for a job, which must succeed.
func (s *server) finishJob(id string) {
	s.t.Helper()
	s.await("job "+id+" has ended", func() bool {
		job, err := s.rest.Xaction(s.t.Context(), id)
		must(s.t, err)
		if job.Ended != nil && job.State != "completed" {
			s.t.Fatalf("the job did not complete: %+v", job)
		}
		return job.Ended != nil
	})
}

// inspect has the server read all that it stores. It must find no damage, and no difference between its disks.
func (s *server) inspect() {
	s.t.Helper()
	s.await("the audit is complete", func() bool {
		audit, err := s.rest.Audit(s.t.Context(), true)
		must(s.t, err)
		for _, finding := range audit.Findings {
			if finding.Severity == "wrong" {
				s.t.Fatalf("the audit has found: %+v", finding)
			}
		}
		return audit.Proven
	})
	s.finishJob(s.startJob(api.XactionStart{Kind: "inspect"}))
	for _, name := range []string{"ais_inspect_found_total", "ais_inspect_unrepairable", "ais_store_damaged_total", "ais_store_volumes_quarantined"} {
		if found := s.metric(name); found != 0 {
			s.t.Fatalf("after an inspection, %s is %v", name, found)
		}
	}
}

// metric returns the sum of a metric's series, of which there must be one.
func (s *server) metric(name string) (sum float64) {
	s.t.Helper()
	reply, err := s.http.Get("http://" + s.address(3) + "/metrics")
	must(s.t, err)
	defer func() { _ = reply.Body.Close() }()
	page, err := io.ReadAll(reply.Body)
	must(s.t, err)
	series := regexp.MustCompile(`(?m)^`+name+`(?:\{.*\})? (\S+)$`).FindAllStringSubmatch(string(page), -1)
	if len(series) == 0 {
		s.t.Fatal("the server has no metric", name)
	}
	for _, match := range series {
		value, err := strconv.ParseFloat(match[1], 64)
		must(s.t, err)
		sum += value
	}
	return sum
}
