package remote

import (
	"bytes"
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/test/cloudtest"
)

func dialects() map[string]cloudtest.Dialect {
	return map[string]cloudtest.Dialect{"AWS": cloudtest.AWS(), "KMS": cloudtest.AWSWithKMS(), "GCS": cloudtest.GCS(), "R2": cloudtest.R2()}
}

func startCloud(t *testing.T, d cloudtest.Dialect) (*cloudtest.Cloud, Bucket) {
	cloud := cloudtest.Start(t, d)
	cloud.Bucket("bucket")
	c, err := NewClient(sockets.OS(), &control.Remote{Name: "far", URL: cloud.URL}, Keys{Access: cloudtest.AccessKey, Secret: cloudtest.SecretKey}, 1)
	must(t, err)
	t.Cleanup(c.Close)
	b := c.Bucket("bucket")
	must(t, b.Probe(t.Context(), ""))
	return cloud, b
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func noise(size int) []byte {
	p := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(p) // it never fails
	return p
}

// local is an object of the cluster.
type local struct {
	ais.ObjectReader
	data []byte
}

func (l local) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	_, err := io.Copy(w, io.NewSectionReader(bytes.NewReader(l.data), offset, size))
	return err
}

func ofJob(data []byte, parts ...int64) Transfer {
	return Transfer{Key: "key", Object: local{data: data}, Size: int64(len(data)), Parts: parts}
}

func ofClient(data []byte, parts ...int64) Transfer {
	return Transfer{Key: "key", Body: bytes.NewReader(data), Size: int64(len(data)), Parts: parts}
}

// withoutRoom makes the bodies of clients travel as they arrive.
func withoutRoom(b Bucket) { b.client.flights.clients = newFlights(0).clients }

func TestNoDamagedUploadStays(t *testing.T) {
	data := noise(ais.PartMin + 1)
	short := data[:smallMax+trailerChunk+1]
	for name, d := range dialects() {
		for form, transfer := range map[string]func() Transfer{
			"held":     func() Transfer { return ofJob(short) },
			"streamed": func() Transfer { return ofClient(short) },
			"parts":    func() Transfer { return ofJob(data, ais.PartMin, 1) },
		} {
			t.Run(name+" "+form, func(t *testing.T) {
				cloud, b := startCloud(t, d)
				withoutRoom(b)
				for _, ignores := range []bool{false, true} {
					cloud.IgnoresDigests.Store(ignores)
					cloud.DamagesUploads.Store(100)
					_, err := b.Send(t.Context(), transfer())
					if objects, uploads := cloud.Count("bucket"); VerdictOf(err) == None || objects+uploads != 0 {
						t.Fatalf("digests ignored = %t: got %v, %d objects and %d uploads", ignores, err, objects, uploads)
					}
				}
				cloud.DamagesUploads.Store(0)
				cloud.Downloaded.Store(0)
				sound := transfer()
				_, err := b.Send(t.Context(), sound)
				if got, _ := cloud.Content("bucket", "key"); err != nil || !bytes.Equal(got, data[:sound.Size]) || cloud.Downloaded.Load() != 0 {
					t.Errorf("without damage: got %v and %d bytes, and read %d back", err, len(got), cloud.Downloaded.Load())
				}
			})
		}
	}
}

func TestDamageOnTheWayIsRepaired(t *testing.T) {
	cloud, b := startCloud(t, cloudtest.R2())
	cloud.DamagesUploads.Store(1)
	data := noise(smallMax + 1)
	_, err := b.Send(t.Context(), ofClient(data))
	if got, _ := cloud.Content("bucket", "key"); err != nil || !bytes.Equal(got, data) {
		t.Errorf("got %v and %d bytes", err, len(got))
	}
}

func TestAStoreThatDemandsADigestGetsOne(t *testing.T) {
	d := cloudtest.AWS()
	d.Server = "a gateway"
	_, b := startCloud(t, d)
	withoutRoom(b)
	data := noise(smallMax + 1)
	known := ofClient(data)
	known.MD5 = md5.Sum(data)
	if _, err := b.Send(t.Context(), known); err != nil {
		t.Errorf("with the client's MD5: %v", err)
	}
	for _, want := range []Verdict{Away, None} {
		if _, err := b.Send(t.Context(), ofClient(data)); VerdictOf(err) != want || (err == nil) != (want == None) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestLargeBodiesArriveWhole(t *testing.T) {
	data := noise(holdMax + 3)
	unsized := ofClient(data)
	unsized.Size = -1
	for name, transfer := range map[string]Transfer{"a job's": ofJob(data, holdMax+1, 2), "a client's": ofClient(data, holdMax+1, 2), "unsized": unsized} {
		cloud, b := startCloud(t, cloudtest.AWS())
		var hashed bytes.Buffer
		transfer.Hash = &hashed
		_, err := b.Send(t.Context(), transfer)
		if got, _ := cloud.Content("bucket", "key"); err != nil || !bytes.Equal(got, data) || !bytes.Equal(hashed.Bytes(), data) {
			t.Errorf("%s: got %v, %d bytes stored and %d hashed", name, err, len(got), hashed.Len())
		}
	}
}

func TestAFailedSourceMakesNoObject(t *testing.T) {
	cloud, b := startCloud(t, cloudtest.R2())
	broken := errors.New("broken")
	cut := ofClient(nil, ais.PartMin, 1)
	cut.Size = ais.PartMin + 1
	cut.Body = io.MultiReader(bytes.NewReader(noise(ais.PartMin)), iotest.ErrReader(broken))
	stale := ofJob([]byte("x"), 1)
	stale.Alive = func() error { return broken }
	for _, transfer := range []Transfer{cut, stale} {
		_, err := b.Send(t.Context(), transfer)
		if objects, uploads := cloud.Count("bucket"); !errors.Is(err, broken) || objects+uploads != 0 {
			t.Errorf("got %v, %d objects and %d uploads", err, objects, uploads)
		}
	}
}

// stalled is a store inside a synctest bubble. It holds the requests with content until it is opened, and then refuses them.
type stalled struct {
	open chan struct{}
	mu   sync.Mutex
	held int
}

func (s *stalled) RoundTrip(r *http.Request) (*http.Response, error) {
	reply := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Last-Modified": {modified}}, ContentLength: -1,
		Body: io.NopCloser(bytes.NewBufferString("<Result/>"))}
	if r.Method != http.MethodPut && r.Method != http.MethodGet {
		reply.ContentLength = 100 * partDefault
		return reply, nil
	}
	s.mu.Lock()
	s.held++
	s.mu.Unlock()
	<-s.open
	reply.StatusCode = http.StatusPreconditionFailed
	return reply, nil
}

func TestRequestsInFlight(t *testing.T) {
	const part = 2 * smallMax
	data := noise(20 * part)
	parts := slices.Repeat([]int64{part}, 20)
	send := func(transfer func() Transfer) func(context.Context, Bucket) {
		return func(ctx context.Context, b Bucket) { _, _ = b.Send(ctx, transfer()) }
	}
	large, written := send(func() Transfer { return ofJob(data, parts...) }), send(func() Transfer { return ofClient(data, parts...) })
	medium, small := send(func() Transfer { return ofJob(data[:part]) }), send(func() Transfer { return ofJob(data[:smallMax]) })
	unsized := send(func() Transfer { return Transfer{Key: "key", Body: bytes.NewReader(data[:smallMax]), Size: -1} })
	fetch := func(ctx context.Context, b Bucket) {
		if body, err := b.Fetch(ctx, "key", 100*partDefault); err == nil {
			_, _ = io.Copy(io.Discard, body)
			_ = body.Close()
		}
	}
	paired := func(ctx context.Context, b Bucket) {
		_ = b.SendEach(ctx, local{data: data}, parts, func(ctx context.Context, _ int, _ ais.ObjectReader) error {
			_, err := b.Get(ctx, "key", Read{})
			return err
		})
	}
	type work = []func(context.Context, Bucket)
	for name, c := range map[string]struct {
		bound int64
		work  work
		want  int
	}{
		"the parts of an object":          {flightMax, work{large}, partsAtOnce},
		"those of a client's body":        {flightMax, work{written}, partsAtOnce},
		"those for another cluster":       {flightMax, work{paired}, partsAtOnce},
		"the ranges of a download":        {flightMax, work{fetch}, partsAtOnce},
		"ranges within the bound":         {3 * partDefault, work{fetch, fetch}, 3},
		"all objects share the bound":     {5 * part, work{large, paired, medium, medium}, 5},
		"clients do not wait for jobs":    {3 * part, work{large, written}, 3 + 3},
		"small objects do not wait":       {3 * part, work{large, small, small}, 3 + 2},
		"nor do those without a length":   {3 * part, work{written, unsized}, 3 + 1},
		"objects go side by side as well": {flightMax, slices.Repeat(work{medium}, 32), 32},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, err := NewClient(sockets.OS(), &control.Remote{Name: "far", URL: "http://store.test"}, Keys{Access: "key", Secret: "secret"}, 1)
			must(t, err)
			store := &stalled{open: make(chan struct{})}
			client.transport.RegisterProtocol("http", store)
			client.flights = newFlights(c.bound)
			var all sync.WaitGroup
			for _, do := range c.work {
				all.Go(func() { do(t.Context(), client.Bucket("bucket")) })
			}
			synctest.Wait()
			if store.held != c.want {
				t.Errorf("%s: got %d requests, want %d", name, store.held, c.want)
			}
			close(store.open)
			all.Wait()
			if !client.flights.jobs.bytes.TryAcquire(c.bound) || !client.flights.clients.bytes.TryAcquire(c.bound) {
				t.Errorf("%s: the failed transfers have kept room", name)
			}
		})
	}
}

func TestFetchReturnsTheObjectInOrder(t *testing.T) {
	_, b := startCloud(t, cloudtest.R2())
	data := noise(holdMax + 1)
	_, err := b.Send(t.Context(), ofJob(data))
	must(t, err)
	body, err := b.Fetch(t.Context(), "key", int64(len(data)))
	must(t, err)
	got, err := io.ReadAll(body)
	if must(t, body.Close()); err != nil || !bytes.Equal(got, data) {
		t.Errorf("got %d bytes, %v", len(got), err)
	}
	_, err = b.Fetch(t.Context(), "key", int64(len(data))+1)
	if _, wrong := errors.AsType[*SizeError](err); !wrong {
		t.Errorf("with another size: got %v", err)
	}
}

func TestEveryDownloadWithADigestIsVerified(t *testing.T) {
	data := noise(2*ais.PartMin + 2)
	all := dialects()
	all["AWS before its default checksum"] = cloudtest.Dialect{Server: "AmazonS3", Encryption: "AES256"}
	for name, d := range all {
		cloud, b := startCloud(t, d)
		layouts := []Transfer{ofJob(data[:10]), ofJob(data[:ais.PartMin+1], ais.PartMin, 1)}
		if !d.CRC64 && !d.Google && !d.Cloudflare {
			layouts = append(layouts, ofJob(data, ais.PartMin, ais.PartMin+1, 1))
		}
		for _, layout := range layouts {
			_, err := b.Send(t.Context(), layout)
			must(t, err)
			for _, damaged := range []bool{true, false} {
				cloud.DamagesDownloads.Store(damaged)
				o, err := b.Get(t.Context(), "key", Read{Checksum: true})
				must(t, err)
				v, err := b.NewVerifier(t.Context(), "key", "", o)
				must(t, err)
				_, err = io.Copy(v, o.Body)
				must(t, errors.Join(err, o.Body.Close()))
				if err := v.Check(t.Context()); (err != nil) != damaged || damaged && !ais.IsKind(err, ais.Corrupt) {
					t.Errorf("%s, parts %v, damaged = %t: got %v", name, layout.Parts, damaged, err)
				}
			}
		}
	}
}

func TestDigestOf(t *testing.T) {
	const sum, crc = "0123456789abcdef0123456789abcdef", "AAAAAQ=="
	for _, c := range []struct {
		header []string
		want   string
	}{
		{[]string{"ETag", sum, encryptionHeader, "AES256"}, "MD5 0"},
		{[]string{"ETag", sum, encryptionHeader, "AES256", "Server", "MinIO"}, " 0"},
		{[]string{"ETag", sum, encryptionHeader, "aws:kms"}, " 0"},
		{[]string{"ETag", sum + "-1"}, " 0"},
		{[]string{"ETag", sum + "-2", "X-Amz-Checksum-Crc32", crc}, "MD5 2"},
		{[]string{"ETag", sum + "-2", "X-Amz-Checksum-Crc32", crc, "X-Amz-Checksum-Type", "FULL_OBJECT"}, "CRC32 0"},
		{[]string{"ETag", sum + "-2", "X-Amz-Checksum-Crc32", crc + "-2", encryptionHeader, "aws:kms"}, "CRC32 2"},
		{[]string{"ETag", "-CKih16GjycICEAE=", "X-Goog-Hash", "md5=x, crc32c=" + crc}, "CRC32C 0"},
	} {
		h := http.Header{}
		for pair := range slices.Chunk(c.header, 2) {
			h.Set(pair[0], pair[1])
		}
		digest := DigestOf(h)
		if got := fmt.Sprint(checksum.Name(digest.Algorithm), " ", digest.Parts); got != c.want {
			t.Errorf("%q: got %q, want %q", c.header, got, c.want)
		}
	}
}
