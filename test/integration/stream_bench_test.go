package integration

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais/internal/flow"
)

const (
	streamBytes = 1 << 30
	streamPath  = "/stream/object"
)

// BenchmarkStream measures one upload or download of 1 GiB at a time, through each node in turn. It reports the median
// speed, and the CPU time of all nodes. The delay is that of a round trip between nodes.
func BenchmarkStream(b *testing.B) {
	b.Run("upload/single", func(b *testing.B) { startStreamRig(b, 1, "copies=1", linkDelay{}).measureUploads(false) })
	b.Run("upload/single-sha256", func(b *testing.B) { startStreamRig(b, 1, "copies=1", linkDelay{}).measureUploads(true) })
	for ms, delay := range []time.Duration{0, time.Millisecond} {
		// Only the direction with few bytes is delayed, so that the relay takes little CPU time from the nodes.
		b.Run(fmt.Sprintf("upload/copies-%dms", ms), func(b *testing.B) {
			startStreamRig(b, 3, "copies=2", linkDelay{replies: delay}).measureUploads(false)
		})
		b.Run(fmt.Sprintf("upload/coded-%dms", ms), func(b *testing.B) {
			startStreamRig(b, 3, "ec=2+1", linkDelay{replies: delay}).measureUploads(false)
		})
		b.Run(fmt.Sprintf("download/coded-%dms", ms), func(b *testing.B) {
			startStreamRig(b, 3, "ec=2+1", linkDelay{requests: delay}).measureDownloads()
		})
	}
}

type streamRig struct {
	*fleet
	b    *testing.B
	file string // the object, which is sent by sendfile
}

func startStreamRig(b *testing.B, nodes int, policy string, delay linkDelay) *streamRig {
	f := &fleet{t: b, whole: b, ids: map[*node]string{}, realBuild: true}
	for range nodes {
		n := f.layOut()
		if delay != (linkDelay{}) {
			delay.precede(b, n)
		}
	}
	f.nodes[0].start()
	f.begin(f.nodes[1:]...)
	f.agree(agreeMax)
	wantCLI(b, f.nodes[0], "", "bucket", "create", "stream", "--policy", policy)
	f.awaitSettled(hangMax)
	r := &streamRig{fleet: f, b: b, file: filepath.Join(b.TempDir(), "object")}
	importOK(b, os.WriteFile(r.file, nil, 0o600))
	importOK(b, os.Truncate(r.file, streamBytes))
	return r
}

func (r *streamRig) open() *os.File {
	file, err := os.Open(r.file)
	importOK(r.b, err)
	r.b.Cleanup(func() { _ = file.Close() }) // it was only read
	return file
}

func (r *streamRig) measureUploads(signed bool) {
	sum := sha256.New()
	_, err := io.Copy(sum, r.open()) // this also brings the file into the page cache
	importOK(r.b, err)
	hash := unsignedPayload
	if signed {
		hash = hex.EncodeToString(sum.Sum(nil))
	}
	r.measure(func(n *node) { r.upload(n, hash) })
}

func (r *streamRig) upload(n *node, hash string) {
	newRaw(n).must(r.b, call{method: http.MethodPut, path: streamPath, stream: r.open(), size: streamBytes, hash: hash})
}

func (r *streamRig) measureDownloads() {
	r.upload(r.nodes[0], unsignedPayload)
	for _, n := range r.nodes { // together they bring all shards into the page cache
		r.download(n)
	}
	r.measure(r.download)
}

func (r *streamRig) download(n *node) {
	got, err := newRaw(n).send(r.b.Context(), call{method: http.MethodGet, path: streamPath})
	importOK(r.b, err)
	defer func() { _ = got.Body.Close() }() // it was only read
	size, err := io.CopyBuffer(struct{ io.Writer }{io.Discard}, got.Body, make([]byte, 256<<10))
	if err != nil || size != streamBytes {
		r.b.Fatalf("status %d, %d bytes: %v", got.StatusCode, size, err)
	}
}

func (r *streamRig) measure(transfer func(*node)) {
	const mebibytes = streamBytes >> 20
	var speeds []float64
	before := r.cpu()
	for round := 0; r.b.Loop(); round++ {
		began := time.Now()
		transfer(r.nodes[round%len(r.nodes)])
		speeds = append(speeds, mebibytes/time.Since(began).Seconds())
	}
	r.b.Logf("MiB/s: %.0f", speeds)
	slices.Sort(speeds)
	r.b.ReportMetric(speeds[len(speeds)/2], "MiB/s")
	r.b.ReportMetric(float64((r.cpu()-before).Microseconds())/float64(len(speeds)*mebibytes), "cpu-us/MiB")
}

// cpu returns the CPU time that all nodes have used.
func (f *fleet) cpu() (sum time.Duration) {
	for _, n := range f.nodes {
		sum += importCPU(f.t, n.cmd.Process.Pid)
	}
	return sum
}

// linkDelay is how long bytes are under way on a connection between nodes.
type linkDelay struct{ requests, replies time.Duration }

// precede puts a relay before the cluster port of a node that has not started.
func (d linkDelay) precede(b *testing.B, n *node) {
	const host = "127.0.0.2"
	port := func(offset int) string { return net.JoinHostPort(host, fmt.Sprint(n.port+offset)) }
	n.args = append(n.args, "--cluster-advertise", host, "--gossip", port(2))
	listener, err := net.Listen("tcp", port(1))
	importOK(b, err)
	b.Cleanup(func() { _ = listener.Close() })
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			far, err := net.Dial("tcp", n.portAddress(1))
			if err != nil {
				_ = near.Close()
				continue
			}
			go carryLate(b.Context(), near, far, d.requests)
			go carryLate(b.Context(), far, near, d.replies)
		}
	}()
}

// carryLate copies until from ends. Errors only end the connection.
func carryLate(ctx context.Context, from, to net.Conn, delay time.Duration) {
	if delay == 0 {
		_, _ = io.Copy(to, from)
		_ = to.Close()
		return
	}
	packets := make(chan farPacket, 4096)
	defer close(packets)
	go func() {
		for p := range packets {
			_ = flow.Sleep(ctx, time.Until(p.sent.Add(delay)))
			_, _ = to.Write(p.data)
		}
		_ = to.Close()
	}()
	buffer := make([]byte, 256<<10)
	for n, err := from.Read(buffer); err == nil; n, err = from.Read(buffer) {
		packets <- farPacket{data: slices.Clone(buffer[:n]), sent: time.Now()}
	}
}
