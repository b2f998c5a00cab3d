package s3

import (
	"archive/tar"
	"context"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/member"
)

const minioGo = "MinIO (linux; amd64) minio-go/v7.0.95"

func TestHowBulkUploadsAreKeptAlive(t *testing.T) {
	var ctx fasthttp.RequestCtx
	ctx.Request.Header.SetMethod("PUT")
	ctx.Request.Header.Set(headerUnpack, "true")
	for _, agent := range []string{"Boto3/1.40", "aws-sdk-cpp/1.11", "MinIO (Linux; x86_64) minio-py/7.2"} {
		ctx.Request.Header.SetUserAgent(agent)
		if k := new(Handler).KeepAlive(&ctx); k == nil || !k.PadHeader || k.ErrorInBody {
			t.Errorf("%s: got %+v, want a padded header that a failure cuts", agent, k)
		}
	}
	ctx.Request.Header.SetUserAgent(minioGo)
	if k := new(Handler).KeepAlive(&ctx); k != nil {
		t.Errorf("minio-go: got %+v, want the real status", k)
	}
}

func TestRetriedBulkUploadIsStoredOnce(t *testing.T) {
	var puts atomic.Int64
	dir := t.TempDir()
	w := newTown(t, func(c *setup) {
		c.TemporaryFile = func() (member.Spill, error) { return os.CreateTemp(dir, "") }
		c.PutAnywhere = func(ctx context.Context, r *ais.PutRequest) error {
			if puts.Add(1) == 1 {
				return ais.Errorf(ais.Unavailable, "no home")
			}
			_, err := c.Objects.Put(ctx, r)
			return err
		}
	})
	w.tell("alice PUT /bucket = 200")
	const generated = "snowball-upload-0123456789abcdef.tar"
	for _, c := range []struct {
		name, key, agent, member string
		status                   int
		puts                     int64
	}{
		{"a failure", generated, minioGo, "a", 503, 1},
		{"its retry", generated, minioGo, "a", 200, 2},
		{"a retry after success", generated, minioGo, "a", 200, 2},
		{"other members", generated, minioGo, "b", 409, 2},
		{"another client", generated, "Boto3/1.40", "a", 200, 3},
		{"a chosen key", "snowball-upload-1.tar", minioGo, "a", 200, 4},
		{"that key again", "snowball-upload-1.tar", minioGo, "a", 200, 5},
	} {
		got := w.as("alice", "PUT", "/bucket/"+c.key, tarOf(t, tar.Header{Name: c.member}), headerUnpack, "true", "User-Agent", c.agent)
		if got.status != c.status || puts.Load() != c.puts {
			t.Errorf("%s: got %d after %d writes, want %d after %d", c.name, got.status, puts.Load(), c.status, c.puts)
		}
	}
}

func TestBulkAttemptEndsWithItsLastMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var attempts bulkAttempts
		id := bulkID{key: "k"}
		began := time.Now()
		go func() {
			_ = attempts.run(id, [16]byte{}, func() error { <-time.After(time.Hour); return nil })
		}()
		synctest.Wait()
		a := attempts.find(id)
		if <-a.done; a.err != nil || time.Since(began) != time.Hour {
			t.Errorf("got %v after %s, want success after an hour", a.err, time.Since(began))
		}
		<-time.After(2 * bulkRemembered)
		if attempts.find(id) != nil {
			t.Error("the attempt is never forgotten")
		}
	})
}
