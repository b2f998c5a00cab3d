package miniotest

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ais/ais/test/prereq"
	"github.com/ais/ais/test/testport"
)

// Server is a MinIO process with one drive. It supports versioning, object lock and SSE-S3.
type Server struct {
	URL                  string // http://127.0.0.1:PORT
	AccessKey, SecretKey string // of its root user
	Client               *minio.Client

	t       testing.TB
	options Options
	address string
	dir     string
	process *exec.Cmd
	ended   chan struct{}
	reaper  sync.WaitGroup
}

// Program returns the path of a program that .ci/tools installs from conda-forge: "minio", or its client "mc".
func Program(t testing.TB, name string) string {
	t.Helper()
	return programOf(t, newest, name)
}

// newest is the release that most tests use.
const newest = "minio"

func programOf(t testing.TB, release, name string) string {
	t.Helper()
	for dir, _ := os.Getwd(); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if path, err := exec.LookPath(filepath.Join(dir, "bin", "_tools", release, "bin", name)); err == nil {
			return path
		}
	}
	path, err := exec.LookPath(name)
	if err != nil || release != newest {
		prereq.Missing(t, "the program "+name+" of "+release)
	}
	return path
}

// Options choose a server.
type Options struct {
	Release string   // its folder in bin/_tools, such as "minio-2023"; "" is the newest
	NoKMS   bool     // it has no SSE-S3, and does not encrypt its own settings
	Env     []string // further variables
}

// Start starts a server and waits until it is ready. The end of the test stops it.
func Start(t testing.TB) *Server {
	t.Helper()
	return StartWith(t, Options{})
}

// StartWith is Start with options.
func StartWith(t testing.TB, o Options) *Server {
	t.Helper()
	s := &Server{t: t, options: o, AccessKey: "minio-root", SecretKey: rand.Text(), dir: t.TempDir(), address: fmt.Sprint("127.0.0.1:", testport.Take(t, 1))}
	s.URL = "http://" + s.address
	transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 64}
	var err error
	s.Client, err = minio.New(s.address, &minio.Options{Creds: credentials.NewStaticV4(s.AccessKey, s.SecretKey, ""), Region: "us-east-1", Transport: transport})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		s.Kill()
		transport.CloseIdleConnections()
	})
	s.Restart()
	return s
}

// Pid returns the id of the running process.
func (s *Server) Pid() int { return s.process.Process.Pid }

// Drive returns the directory in which the server keeps its buckets.
func (s *Server) Drive() string { return filepath.Join(s.dir, "data") }

// Kill ends the server with SIGKILL, if it runs.
func (s *Server) Kill() {
	if s.process != nil {
		_ = s.process.Process.Kill() // it may have ended by itself
		s.reaper.Wait()
		s.process = nil
	}
}

// Restart kills the server if it runs, and starts it with the same data and address.
func (s *Server) Restart() {
	s.t.Helper()
	s.Kill()
	log, err := os.Create(filepath.Join(s.dir, "log"))
	if err != nil {
		s.t.Fatal(err)
	}
	process := exec.Command(programOf(s.t, cmp.Or(s.options.Release, newest), "minio"), "server", "--quiet", "--address", s.address, s.Drive())
	process.Env = []string{"HOME=" + s.dir, "MINIO_ROOT_USER=" + s.AccessKey, "MINIO_ROOT_PASSWORD=" + s.SecretKey,
		"MINIO_UPDATE=off", "MINIO_BROWSER=off", "MINIO_CALLHOME_ENABLE=off", "MINIO_CI_CD=1"} // the last allows a drive on the root disk
	if !s.options.NoKMS {
		process.Env = append(process.Env, "MINIO_KMS_SECRET_KEY=test:MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=")
	}
	process.Env = append(process.Env, s.options.Env...)
	process.Stdout, process.Stderr = log, log
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := process.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.process, s.ended = process, make(chan struct{})
	s.reaper.Go(func() {
		_ = process.Wait() // Restart reports an early end
		_ = log.Close()
		close(s.ended)
	})
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for !s.ready() {
		select {
		case <-s.ended:
			text, _ := os.ReadFile(log.Name())
			s.t.Fatalf("minio ended at its start:\n%s", text)
		case <-poll.C:
		}
	}
}

func (s *Server) ready() bool {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	reply, err := client.Get(s.URL + "/minio/health/cluster")
	if err != nil {
		return false
	}
	return reply.Body.Close() == nil && reply.StatusCode == http.StatusOK
}

// Bucket creates a bucket, with versioning if asked.
func (s *Server) Bucket(name string, versioned bool) {
	s.t.Helper()
	err := s.Client.MakeBucket(s.t.Context(), name, minio.MakeBucketOptions{})
	if err == nil && versioned {
		err = s.Client.EnableVersioning(s.t.Context(), name)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}
