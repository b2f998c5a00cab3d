package integration

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/miniotest"
)

// cacheRig is a cluster whose bucket cached has the backend minio/source/data.
type cacheRig struct {
	*importRig
	source *miniotest.Server
	http   *http.Client
}

func newCacheRig(t testing.TB, f *fleet) *cacheRig {
	r := &cacheRig{newImportRig(t, f, f.nodes[0]), miniotest.Start(t), &http.Client{Transport: &http.Transport{}}}
	t.Cleanup(r.http.CloseIdleConnections)
	f.awaitSettled(agreeMax)
	r.source.Bucket("source", false)
	r.addRemote("minio", r.source.URL, r.source.AccessKey, r.source.SecretKey)
	r.ais("bucket", "create", "cached")
	eventually(t, hangMax, "the backend is set", func() error {
		_, err := r.try("", "bucket", "props", "cached", "backend=minio/source/data", "backend_max_age=none")
		return err
	})
	return r
}

func (r *cacheRig) seed(key string, size int) []byte {
	r.t.Helper()
	content := make([]byte, size)
	_, _ = rand.Read(content) // it never fails
	importPut(r.t, r.source.Client, "source", "data/"+key, string(content), minio.PutObjectOptions{DisableMultipart: true})
	return content
}

// open sends one GET, without retries.
func (r *cacheRig) open(c *minio.Client, bucket, key string) *http.Response {
	r.t.Helper()
	address, err := c.PresignedGetObject(r.t.Context(), bucket, key, time.Hour, nil)
	importOK(r.t, err)
	reply, err := r.http.Get(address.String())
	importOK(r.t, err)
	return reply
}

func (r *cacheRig) read(c *minio.Client, bucket, key string, into io.Writer) (status int, err error) {
	reply := r.open(c, bucket, key)
	defer func() { _ = reply.Body.Close() }() // it was only read
	_, err = io.Copy(into, reply.Body)
	return reply.StatusCode, err
}

// wantObject repeats a read after a 503 or a broken connection, as clients do.
func (r *cacheRig) wantObject(c *minio.Client, bucket, key string, want []byte) {
	r.t.Helper()
	eventually(r.t, hangMax, "reading "+key, func() error {
		var got bytes.Buffer
		status, err := r.read(c, bucket, key, &got)
		if err != nil || status == http.StatusServiceUnavailable {
			return fmt.Errorf("status %d: %v", status, err)
		}
		if status != http.StatusOK || !bytes.Equal(got.Bytes(), want) {
			r.t.Fatalf("%s: got %d and %d bytes %.200q, want %d others", key, status, got.Len(), got.Bytes(), len(want))
		}
		return nil
	})
}

func (r *cacheRig) sum(metric string) (sum float64) {
	for _, n := range r.nodes {
		sum += n.counter(metric)
	}
	return sum
}

// outdate caches objects and replaces them in the backend. Its result runs a function for all their keys at once.
func (r *cacheRig) outdate(bucket string, count int) (each func(func(key string))) {
	keys := make([]string, count)
	for i := range keys {
		keys[i] = fmt.Sprintf("outdated-%s-%03d", bucket, i)
		importPut(r.t, r.local, bucket, keys[i], "old", minio.PutObjectOptions{})
		r.seed(keys[i], 100)
	}
	return func(do func(string)) { flow.All(count, keys, func(_ int, key string) { do(key) }) }
}

// wantLatestAfterListing accepts a failure, after which no client would delete the object.
func (r *cacheRig) wantLatestAfterListing(key string) {
	var got bytes.Buffer
	entry := <-r.local.ListObjects(r.t.Context(), "cached", minio.ListObjectsOptions{Prefix: key})
	if status, _ := r.read(r.local, "cached", key, &got); entry.Err == nil && status == http.StatusOK && got.String() == "old" {
		r.t.Errorf("%s is outdated after a listing", key)
	}
}

// deleteSingle deletes an object of the bucket with one copy.
func (r *cacheRig) deleteSingle(key string) {
	if err := r.local.RemoveObject(r.t.Context(), "single", key, minio.RemoveObjectOptions{}); err != nil {
		r.t.Errorf("deleting %s: %v", key, err)
	}
}

// wantSingleGone fails if the copy of a deleted object has returned with its node.
func (r *cacheRig) wantSingleGone(key string) {
	object, err := r.local.GetObject(r.t.Context(), "single", key, minio.GetObjectOptions{})
	if err == nil {
		_, err = io.ReadAll(object)
		_ = object.Close() // it was only read
	}
	if minio.ToErrorResponse(err).StatusCode != http.StatusNotFound {
		r.t.Errorf("reading the deleted %s: got %v, want 404", key, err)
	}
}

// evictsWithoutANode needs a bucket with more than five copies of 100 bytes, whose other copies only a dead node has.
func (r *cacheRig) evictsWithoutANode(bucket string) {
	r.t.Helper()
	copies := func() int { return strings.Count(r.ais("ls", "--cached", "--no-headers", bucket), "\n") }
	if got := copies(); got <= 5 {
		r.t.Fatalf("got %d copies, want more than 5", got)
	}
	r.ais("bucket", "props", bucket, "backend_size=500")
	eventually(r.t, hangMax, "the limit is kept", func() error {
		if got := copies(); got > 5 {
			return fmt.Errorf("there are %d copies", got)
		}
		return nil
	})
	r.refuses("evict again when it is back", "start", "evict", bucket, "--progress")
	if got := copies(); got != 0 {
		r.t.Errorf("%d copies are left", got)
	}
}

func TestCacheOfMinIO(t *testing.T) {
	aloneIfFull(t)
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	disk := func() []string {
		dir := t.TempDir()
		mountTmpfs(t, dir, sized[int64](128, 256)<<20)
		return []string{"--mountpath", filepath.Join(dir, "m")}
	}
	f := startFleet(t, 1, disk()...)
	f.add(disk()...)
	f.add(disk()...)
	f.agree(agreeMax)
	r := newCacheRig(t, f)

	t.Log("writes, listings and jobs")
	importPutParts(t, r.local, "cached", "dir/parts", minio.PutObjectOptions{UserTags: map[string]string{"a": "b c"}}, 1, 3)
	importPut(t, r.local, "cached", "dir/a b+é", strings.Repeat("x", 1<<20), minio.PutObjectOptions{UserMetadata: map[string]string{"Color": "red"}})
	want := importHistory(t, r.source.Client, "source")
	for i := range want {
		want[i] = strings.Replace(want[i], "data/", "", 1)
	}
	r.wantHistory("cached", want)
	shards := [][]byte{r.seed("shard-0.tar", 1<<20), r.seed("shard-1.tar", 1<<20), r.seed("shard-2.tar", 24<<20)}
	if got := strings.Fields(r.ais("ls", "-d", "--no-headers", "cached")); len(got) != 14 || got[1] != "dir/" {
		t.Errorf("the listing is %q", got)
	}
	r.ais("start", "prefetch", "cached", "--template", "shard-{0..1}.tar", "--progress")
	r.ais("start", "evict", "cached", "--names", "shard-1.tar,dir/parts", "--progress")
	if got := r.ais("ls", "--cached", "--no-headers", "cached"); strings.Count(got, "\n") != 2 || !strings.Contains(got, "shard-0.tar") {
		t.Errorf("the copies are\n%s", got)
	}

	t.Log("MinIO is killed during a read")
	reply := r.open(r.local, "cached", "shard-2.tar")
	r.source.Kill()
	if got, err := io.ReadAll(reply.Body); err == nil && !bytes.Equal(got, shards[2]) {
		t.Errorf("the read ended well with %d wrong bytes", len(got))
	}
	importOK(t, reply.Body.Close())
	r.wantObject(r.local, "cached", "shard-0.tar", shards[0])
	for _, key := range []string{"shard-1.tar", "absent"} {
		if status, err := r.read(r.local, "cached", key, io.Discard); status != http.StatusServiceUnavailable {
			t.Errorf("%s without MinIO: got %d, %v, want 503", key, status, err)
		}
	}
	r.ais("start", "prefetch", "cached", "--prefix", "shard-")
	r.source.Restart()
	r.ais("wait", "prefetch")
	r.wantObject(r.local, "cached", "shard-2.tar", shards[2])

	t.Log("a node is killed during fills")
	r.ais("start", "evict", "cached", "--progress")
	var large [][]byte
	for i := range 6 {
		large = append(large, r.seed(fmt.Sprint("large-", i), 8<<20))
	}
	r.ais("bucket", "create", "single")
	r.ais("bucket", "props", "single", "backend=minio/source/data", "backend_max_age=none", "policy=copies=1", "--force")
	eachReplicated, eachSingle := r.outdate("cached", 48), r.outdate("single", 20)
	var small [20][]byte
	for i := range small {
		small[i] = r.seed(fmt.Sprint("small-", i), 100)
		r.wantObject(r.local, "single", fmt.Sprint("small-", i), small[i])
	}
	r.ais("start", "prefetch", "cached/large-")
	reply = r.open(r.local, "cached", "large-5")
	f.nodes[1].kill()
	importOK(t, reply.Body.Close())
	eachReplicated(r.wantLatestAfterListing)
	eachSingle(r.deleteSingle)
	for i := range large {
		r.wantObject(r.local, "cached", fmt.Sprint("large-", i), large[i])
		large[i] = large[i][:100]
	}
	sdk := newAIStoreClient(t, newRaw(f.nodes[0]))
	for i := range small { // the dead node has the only copy of some
		eventually(t, hangMax, "an AIStore client's HEAD and listing", func() error {
			for _, line := range []string{fmt.Sprint("HEAD objects/single/small-", i, "?provider=aws"), `GET buckets/single {"action":"list"}`} {
				if got, err := sdk.send(t, line); err != nil || got.status != http.StatusOK {
					return fmt.Errorf("%s: got %v, %w, want 200", line, got, err)
				}
			}
			return nil
		})
		eventually(t, hangMax, "a HEAD", func() error {
			_, err := r.local.StatObject(t.Context(), "single", fmt.Sprint("small-", i), minio.StatObjectOptions{})
			return err
		})
		r.wantObject(r.local, "single", fmt.Sprint("small-", i), small[i])
	}
	r.ais("wait", "prefetch")
	r.evictsWithoutANode("single")
	unbind := call{method: http.MethodPatch, path: "/v1/buckets/single", body: []byte(`{"backend":"","backend_size":0}`)}
	if got, err := newRaw(f.nodes[0]).do(t.Context(), unbind); err != nil || got.status != http.StatusServiceUnavailable {
		t.Errorf("removing the backend: got %v, %v; want 503, because the dead node's copies would return as objects", got, err)
	}
	for i := range large { // the dead node has the old copies
		importPut(t, r.local, "cached", fmt.Sprint("large-", i), string(large[i]), minio.PutObjectOptions{})
	}
	f.nodes[1].start()
	returned := importClient(t, f.nodes[1].address(), rootKey, rootSecret)
	for i := range large {
		r.wantObject(returned, "cached", fmt.Sprint("large-", i), large[i])
	}
	f.awaitSettled(agreeMax)
	eachSingle(r.wantSingleGone)

	t.Log("the data is larger than the disks")
	content, before := r.seed("full", 8<<20), r.sum("ais_cache_evicted_bytes_total")
	for i := range sized(28, 56) {
		key := fmt.Sprint("full-", i)
		_, err := r.source.Client.CopyObject(t.Context(), minio.CopyDestOptions{Bucket: "source", Object: "data/" + key}, minio.CopySrcOptions{Bucket: "source", Object: "data/full"})
		importOK(t, err)
		r.wantObject(r.local, "cached", key, content)
	}
	importPut(t, r.local, "cached", "written", string(content), minio.PutObjectOptions{})
	r.wantObject(r.source.Client, "source", "data/written", content)
	eventually(t, hangMax, "copies are evicted, and new ones fit", func() error {
		r.wantObject(r.local, "cached", "full", content)
		if got := r.ais("ls", "--cached", "cached/full"); r.sum("ais_cache_evicted_bytes_total") == before || !strings.Contains(got, " full\n") {
			return fmt.Errorf("the copies are\n%s", got)
		}
		return nil
	})
	r.ais("bucket", "rm", "--force", "cached")
	r.wantObject(r.source.Client, "source", "data/full", content)
}

// BenchmarkCacheWarm compares the CPU time of three nodes for reads of copies and of ordinary objects.
func BenchmarkCacheWarm(b *testing.B) {
	const ratioMax = 1.1
	f := startFleet(b, 3)
	r := newCacheRig(b, f)
	r.ais("bucket", "create", "ordinary")
	var pids []int
	for _, n := range f.nodes {
		pids = append(pids, n.cmd.Process.Pid)
	}
	for _, c := range []struct {
		name        string
		size, reads int
	}{{"4KiB", 4 << 10, 5000}, {"1MiB", 1 << 20, 1000}} {
		keys := c.reads / 2 // with few keys, the share that the first node has to forward differs between the buckets
		for i := range keys {
			key := fmt.Sprint(c.name, "/", i)
			importPut(b, r.local, "ordinary", key, string(r.seed(key, c.size)), minio.PutObjectOptions{})
		}
		r.ais("start", "prefetch", "cached", "--progress")
		b.Run(c.name, func(b *testing.B) {
			var cpu [2]time.Duration
			for round := 0; b.Loop(); round++ {
				for _, which := range [2]int{round % 2, 1 - round%2} {
					before := importCPU(b, pids...)
					for i := range c.reads {
						if status, err := r.read(r.local, [2]string{"cached", "ordinary"}[which], fmt.Sprint(c.name, "/", i%keys), io.Discard); status != http.StatusOK || err != nil {
							b.Fatalf("got %d, %v", status, err)
						}
					}
					cpu[which] += importCPU(b, pids...) - before
				}
			}
			b.ReportMetric(float64(cpu[1].Microseconds())/float64(b.N*c.reads), "ordinary-cpu-us")
			ratio := float64(cpu[0]) / float64(cpu[1])
			b.ReportMetric(ratio, "cached/ordinary")
			if ratio > ratioMax {
				b.Errorf("a hit takes %.2f times the CPU time of an ordinary GET, want at most %.1f", ratio, ratioMax)
			}
		})
	}
}

// BenchmarkCacheCold compares the time of a miss of 64 MiB on three nodes with a read from MinIO itself.
// Only the link has a limit: on loopback all processes compete for the same cores.
func BenchmarkCacheCold(b *testing.B) {
	const ratioMax = 1.3
	r := newCacheRig(b, startFleet(b, 3))
	b.Run("loopback", func(b *testing.B) { r.measureCold(b, "cached", r.source.Client) })

	link := httptest.NewServer(&httputil.ReverseProxy{Transport: r.http.Transport,
		Rewrite: func(p *httputil.ProxyRequest) {
			p.Out.URL.Scheme, p.Out.URL.Host = "http", r.source.Client.EndpointURL().Host
		},
		ModifyResponse: func(reply *http.Response) error {
			reply.Body = &gigabitBody{ReadCloser: reply.Body, ctx: b.Context()}
			return nil
		}})
	defer link.Close()
	r.addRemote("distant", link.URL, r.source.AccessKey, r.source.SecretKey)
	r.ais("bucket", "create", "distant")
	r.ais("bucket", "props", "distant", "backend=distant/source/data", "backend_max_age=none")
	direct := importClient(b, link.Listener.Addr().String(), r.source.AccessKey, r.source.SecretKey)
	b.Run("1Gbit", func(b *testing.B) {
		if ratio := r.measureCold(b, "distant", direct); ratio > ratioMax {
			b.Errorf("a miss takes %.2f times as long as a direct read, want at most %.1f", ratio, ratioMax)
		}
	})
}

// gigabitBody is read at 1 Gbit/s at most.
type gigabitBody struct {
	io.ReadCloser
	ctx context.Context
	due time.Time
}

func (g *gigabitBody) Read(p []byte) (int, error) {
	const perByte, buffered = 8 * time.Nanosecond, 10 * time.Millisecond
	n, err := g.ReadCloser.Read(p)
	if earliest := time.Now().Add(-buffered); g.due.Before(earliest) {
		g.due = earliest
	}
	g.due = g.due.Add(time.Duration(n) * perByte)
	return n, cmp.Or(err, flow.Sleep(g.ctx, time.Until(g.due)))
}

func (r *cacheRig) measureCold(b *testing.B, bucket string, direct *minio.Client) (ratio float64) {
	var took [2]time.Duration
	var cpu time.Duration
	for round := 0; b.Loop(); round++ {
		key := rand.Text() // a repeated run must not find a copy
		r.seed(key, 64<<20)
		for _, which := range [2]int{round % 2, 1 - round%2} {
			before := r.cpu()
			began := time.Now()
			status, err := r.read([2]*minio.Client{r.local, direct}[which], [2]string{bucket, "source"}[which], [2]string{key, "data/" + key}[which], io.Discard)
			if took[which] += time.Since(began); status != http.StatusOK || err != nil {
				b.Fatalf("got %d, %v", status, err)
			}
			if which == 0 { // so that the copy is stored before the next measurement
				r.ais("start", "prefetch", bucket, "--names", key, "--progress")
				cpu += r.cpu() - before
			}
		}
	}
	b.ReportMetric(float64(took[1].Milliseconds())/float64(b.N), "direct-ms")
	b.ReportMetric(float64(cpu.Milliseconds())/float64(b.N), "miss-cpu-ms")
	ratio = float64(took[0]) / float64(took[1])
	b.ReportMetric(ratio, "cold/direct")
	return ratio
}
