package storetest

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/prereq"
	"github.com/ais/ais/test/testport"
)

// Kind is a store's program.
type Kind string

// The kinds.
const (
	MinIO     Kind = "minio"
	Garage    Kind = "garage" // it has no versions and no tags, and signs for the region "garage"
	SeaweedFS Kind = "weed"
)

// startMax only ends a start that hangs.
const startMax = 5 * time.Minute

// Store is one process. It contacts no other host.
type Store struct {
	URL                  string // http://127.0.0.1:PORT
	AccessKey, SecretKey string // they may create buckets
	Client               *minio.Client

	t     testing.TB
	kind  Kind
	dir   string
	ended chan struct{}
}

// Start starts a store and waits until it takes objects. The end of the test stops it.
func Start(t testing.TB, kind Kind) *Store {
	t.Helper()
	if kind == MinIO {
		m := miniotest.Start(t)
		return &Store{URL: m.URL, AccessKey: m.AccessKey, SecretKey: m.SecretKey, Client: m.Client, t: t}
	}
	port, region := testport.Take(t, 8), "us-east-1"
	address := fmt.Sprint("127.0.0.1:", port)
	s := &Store{URL: "http://" + address, AccessKey: "GK" + randomHex(12), SecretKey: randomHex(32), t: t, kind: kind, dir: t.TempDir()}
	if kind == Garage {
		region = "garage"
		s.startGarage(port)
	} else {
		s.startSeaweedFS(port)
	}
	transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 64}
	t.Cleanup(transport.CloseIdleConnections)
	var err error
	s.Client, err = minio.New(address, &minio.Options{Creds: credentials.NewStaticV4(s.AccessKey, s.SecretKey, ""), Region: region, Transport: transport, MaxRetries: 2})
	if err != nil {
		t.Fatal(err)
	}
	s.await(func(ctx context.Context) error {
		_ = s.Client.MakeBucket(ctx, "ready", minio.MakeBucketOptions{}) // an earlier try may have made it
		_, err := s.Client.PutObject(ctx, "ready", "key", strings.NewReader("x"), 1, minio.PutObjectOptions{DisableContentSha256: true})
		return err
	})
	return s
}

// Bucket creates a bucket.
func (s *Store) Bucket(name string) {
	s.t.Helper()
	if err := s.Client.MakeBucket(s.t.Context(), name, minio.MakeBucketOptions{}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *Store) startSeaweedFS(port int) {
	line := "server -filer -s3 -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=200" +
		" -volume.minFreeSpace=0 -s3.port.iceberg=0 -filer.localSocket=filer.sock -s3.localSocket=s3.sock"
	for i, service := range []string{"s3", "master", "filer", "volume"} {
		line += fmt.Sprintf(" -%s.port=%d -%[1]s.port.grpc=%[3]d", service, port+2*i, port+2*i+1)
	}
	s.serve(line)
}

const garageConfig = `metadata_dir = "meta"
data_dir = "data"
db_engine = "sqlite"
replication_factor = 1
rpc_secret = %q
rpc_bind_addr = "127.0.0.1:%[2]d"
rpc_public_addr = "127.0.0.1:%[2]d"

[s3_api]
api_bind_addr = "127.0.0.1:%d"
s3_region = "garage"
`

func (s *Store) startGarage(port int) {
	if err := os.WriteFile(filepath.Join(s.dir, "garage.toml"), fmt.Appendf(nil, garageConfig, randomHex(32), port+1, port), 0o600); err != nil {
		s.t.Fatal(err)
	}
	s.serve("server")
	run := func(line string) (out []byte) {
		s.await(func(ctx context.Context) (err error) {
			out, err = s.command(ctx, line).Output()
			return err
		})
		return out
	}
	node, _, _ := strings.Cut(string(run("node id --quiet")), "@")
	run("layout assign --zone here --capacity 1G " + node)
	run("layout apply --version 1")
	run("key import --yes " + s.AccessKey + " " + s.SecretKey)
	run("key allow --create-bucket " + s.AccessKey)
}

func (s *Store) command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, s.program(), strings.Fields(line)...)
	cmd.Dir, cmd.SysProcAttr = s.dir, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Env = []string{"HOME=" + s.dir, "TMPDIR=" + s.dir, "GARAGE_CONFIG_FILE=garage.toml", "AWS_ACCESS_KEY_ID=" + s.AccessKey, "AWS_SECRET_ACCESS_KEY=" + s.SecretKey}
	return cmd
}

// program returns the path of what .ci/peers has installed from conda-forge.
func (s *Store) program() string {
	for dir, _ := os.Getwd(); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if path, err := exec.LookPath(filepath.Join(dir, "bin", "_tools", "peers", "bin", string(s.kind))); err == nil {
			return path
		}
	}
	path, err := exec.LookPath(string(s.kind))
	if err != nil {
		prereq.Missing(s.t, "the program "+string(s.kind))
	}
	return path
}

func (s *Store) serve(line string) {
	server := s.command(s.t.Context(), line)
	log, err := os.Create(filepath.Join(s.dir, "log"))
	if err != nil {
		s.t.Fatal(err)
	}
	server.Stdout, server.Stderr = log, log
	if err := server.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.ended = make(chan struct{})
	go func() {
		_ = server.Wait() // await reports an early end
		_ = log.Close()
		close(s.ended)
	}()
	s.t.Cleanup(func() { <-s.ended })
}

// await repeats a step of the start until it succeeds.
func (s *Store) await(step func(context.Context) error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), startMax)
	defer cancel()
	poll := time.NewTicker(200 * time.Millisecond)
	defer poll.Stop()
	for err := step(ctx); err != nil; err = step(ctx) {
		select {
		case <-poll.C:
			continue
		case <-s.ended:
		case <-ctx.Done():
		}
		log, _ := os.ReadFile(filepath.Join(s.dir, "log"))
		s.t.Fatalf("%s did not start: %v\n%s", s.kind, err, log)
	}
}

func randomHex(bytes int) string {
	b := make([]byte, bytes)
	_, _ = rand.Read(b) // it never fails
	return hex.EncodeToString(b)
}
