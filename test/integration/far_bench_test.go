package integration

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/cloudtest"
)

// BenchmarkFar uploads over 1 Gbit/s and 50 ms to an imitation of Amazon S3: by replication, by archiving, by `ais put` through a
// cached bucket, and by `rclone copy` with its defaults. The store measures from the first write that it gets to the end of the
// last, so the start of a job or a program does not count. It reports the median speed as a multiple of rclone's.
func BenchmarkFar(b *testing.B) {
	for _, c := range []struct {
		name        string
		count, size int
	}{{"large", 1, 208 << 20}, {"small", 200, 16 << 10}} {
		b.Run(c.name, func(b *testing.B) {
			r := newFarRig(b, c.count, c.size)
			ratios := map[string][]float64{}
			for b.Loop() {
				took := r.round()
				b.Log(took)
				for name := range took {
					ratios[name] = append(ratios[name], float64(took["rclone"])/float64(took[name]))
				}
			}
			delete(ratios, "rclone")
			for name, all := range ratios {
				slices.Sort(all)
				b.ReportMetric(all[len(all)/2], name+"/rclone")
			}
		})
	}
}

type farRig struct {
	*importRig
	b           *testing.B
	cloud       *cloudtest.Cloud
	link, files string
	count, size int
	buckets     int

	mu                       sync.Mutex
	began, written, readBack time.Time
}

func newFarRig(b *testing.B, count, size int) *farRig {
	f, dialect := startFleet(b, 1), cloudtest.AWS()
	r := &farRig{importRig: newImportRig(b, f, f.nodes[0]), b: b, cloud: cloudtest.Start(b, dialect), files: b.TempDir(), count: count, size: size}
	r.link = "http://" + startFarLink(b, strings.TrimPrefix(r.cloud.URL, "http://"))
	r.addRemote("far", r.link, cloudtest.AccessKey, cloudtest.SecretKey)
	r.cloud.Intercept(r.observe)
	content := make([]byte, size)
	for i := range count {
		_, _ = rand.Read(content) // it never fails
		importOK(b, os.WriteFile(filepath.Join(r.files, fmt.Sprint(i)), content, 0o600))
	}
	return r
}

func (r *farRig) observe(w http.ResponseWriter, q *http.Request, store http.Handler) {
	arrived := time.Now()
	store.ServeHTTP(w, q)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case importDownloads(q):
		r.readBack = time.Now()
	case q.Method == http.MethodPost, q.Method == http.MethodPut && importDownloads(&http.Request{Method: http.MethodGet, URL: q.URL}):
		r.written = time.Now()
		if r.began.IsZero() || arrived.Before(r.began) {
			r.began = arrived
		}
	}
}

// measure runs an upload into a new bucket of the store, until that has all objects and the downloads have ended.
func (r *farRig) measure(downloads int, upload func(far string)) (written, readBack time.Duration) {
	r.buckets++
	far := fmt.Sprint("far-", r.buckets)
	r.cloud.Bucket(far)
	defer r.cloud.Bucket(far) // frees its memory
	r.cloud.Downloaded.Store(0)
	r.mu.Lock()
	r.began = time.Time{}
	r.mu.Unlock()
	upload(far)
	eventually(r.b, hangMax, "the store has all objects", func() error {
		if objects, _ := r.cloud.Count(far); objects < r.count || r.cloud.Downloaded.Load() < int64(downloads*r.count*r.size) {
			return fmt.Errorf("it has %d", objects)
		}
		return nil
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.written.Sub(r.began).Round(time.Millisecond), r.readBack.Sub(r.began).Round(time.Millisecond)
}

func (r *farRig) newBucket() string {
	r.buckets++
	name := fmt.Sprint("near-", r.buckets)
	r.ais("bucket", "create", name)
	return name
}

func (r *farRig) newCache(far string) string {
	name := r.newBucket()
	r.ais("bucket", "props", name, "backend=far/"+far, "backend_max_age=none")
	return name
}

func (r *farRig) round() map[string]time.Duration {
	took := map[string]time.Duration{}
	took["rclone"], _ = r.measure(0, func(far string) {
		to := fmt.Sprintf(":s3,provider=Other,endpoint='%s',access_key_id=%s,secret_access_key=%s:%s", r.link, cloudtest.AccessKey, cloudtest.SecretKey, far)
		cmd := exec.CommandContext(r.b.Context(), requireProgram(r.b, "rclone"), "copy", "--s3-no-check-bucket", "--s3-list-version=2", r.files, to)
		cmd.Env = environment()
		if out, err := cmd.CombinedOutput(); err != nil {
			r.b.Fatalf("rclone: %v\n%s", err, out)
		}
	})
	bucket := r.newBucket()
	r.ais("put", "-r", r.files, bucket)
	took["replicate"], _ = r.measure(0, func(far string) {
		r.ais("bucket", "props", bucket, "replicate=far/"+far)
		r.ais("start", "replicate", bucket, "--progress")
		r.ais("bucket", "props", bucket, "replicate=none")
	})
	took["archive"], took["archive+readback"] = r.measure(1, func(far string) {
		r.ais("bucket", "props", bucket, "archive=far/"+far)
		newRaw(r.asked).must(r.b, call{method: "PUT", path: "/" + bucket, query: map[string][]string{"lifecycle": {""}}, body: []byte(archiveRules)})
	})
	took["cache"], _ = r.measure(0, func(far string) {
		r.ais("put", "-r", r.files, r.newCache(far))
	})
	return took
}

const (
	farDelay   = 25 * time.Millisecond // one way
	farPerByte = 8.5                   // nanoseconds: 1 Gbit/s less the headers of its packets
	farWindow  = 3 << 20               // unacknowledged bytes of a connection, about what Linux allows by default
)

// startFarLink starts a TCP proxy with a delay and a bandwidth, but without loss or slow start. It returns its address.
func startFarLink(b *testing.B, to string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	importOK(b, err)
	b.Cleanup(func() { _ = listener.Close() })
	var up, down farWire
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			go func() {
				_ = flow.Sleep(b.Context(), 2*farDelay) // the handshake
				far, err := net.Dial("tcp", to)
				if err != nil {
					_ = near.Close()
					return
				}
				go up.carry(b.Context(), near, far)
				down.carry(b.Context(), far, near)
			}()
		}
	}()
	return listener.Addr().String()
}

// farWire is one direction of the link, which all connections share.
type farWire struct {
	mu   sync.Mutex
	free time.Time
}

type farPacket struct {
	data []byte
	size int
	sent time.Time
}

// occupy returns when so many further bytes have left.
func (w *farWire) occupy(size int) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.free = time.Now().Add(max(time.Until(w.free), 0) + time.Duration(farPerByte*float64(size)))
	return w.free
}

// carry copies until from ends. Errors only end the connection.
func (w *farWire) carry(ctx context.Context, from, to net.Conn) {
	packets := make(chan farPacket, 4096)
	defer close(packets)
	go func() {
		for p := range packets {
			_ = flow.Sleep(ctx, time.Until(p.sent.Add(farDelay)))
			_, _ = to.Write(p.data)
		}
		_ = to.Close()
	}()
	var unacknowledged []farPacket
	for buffer, flying := make([]byte, 256<<10), 0; ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		sent := w.occupy(n)
		packets <- farPacket{data: slices.Clone(buffer[:n]), sent: sent}
		unacknowledged = append(unacknowledged, farPacket{size: n, sent: sent})
		for flying += n; flying > farWindow; unacknowledged = unacknowledged[1:] {
			_ = flow.Sleep(ctx, time.Until(unacknowledged[0].sent.Add(2*farDelay)))
			flying -= unacknowledged[0].size
		}
	}
}
