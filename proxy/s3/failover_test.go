package s3

import (
	"context"
	"crypto/md5"
	"encoding/base64"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
)

func (w *world) versionedBucket(name string) {
	w.expect(200, "", "PUT", "/"+w.bucket(name)+"?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
}

func (w *world) deleteBatch(bucket, object string, headers ...string) *reply {
	body := "<Delete><Object>" + object + "</Object></Delete>"
	sum := md5.Sum([]byte(body))
	return w.do("POST", "/"+bucket+"?delete", body, append(headers, "Content-MD5", base64.StdEncoding.EncodeToString(sum[:]))...)
}

func TestAnUnfinishedBatchDeleteCanBeRetried(t *testing.T) {
	var repeat atomic.Bool
	w := newWorld(t, func(c *setup) {
		c.DeleteAll = func(_ context.Context, r []*ais.DeleteRequest) []ais.DeleteOutcome {
			repeat.Store(!r[0].RepeatAfter.IsZero())
			return []ais.DeleteOutcome{{Err: ais.Errorf(ais.Unavailable, "the home is down")}}
		}
	})
	w.versionedBucket("bbb")
	for header, want := range map[string]bool{"": false, "attempt=1; max=3": false, "ttl=20300101T000000Z; attempt=2; max=3": true} {
		if got := w.deleteBatch("bbb", "<Key>k</Key>", "Amz-Sdk-Request", header); got.status != 503 || repeat.Load() != want {
			t.Errorf("%q: got %d, marked as a repeat: %t", header, got.status, repeat.Load())
		}
	}
}

func TestOnlyOneDeleteWithIfMatchSucceeds(t *testing.T) {
	w := newWorld(t)
	w.bucket("plain")
	w.versionedBucket("versioned")
	for bucket, want := range map[string]code{"plain": codeNoSuchKey, "versioned": codePreconditionFailed} {
		path, a := "/"+bucket+"/k", answers[want]
		for _, match := range []string{"*", w.do("PUT", path, "x").header.Get("ETag")} {
			w.put(bucket, "k", "x")
			w.expect(204, "", "DELETE", path, "", "If-Match", match)
			w.expect(a.status, a.name, "DELETE", path, "", "If-Match", match)
			w.expect(404, "NoSuchKey", "DELETE", path+"?versionId=null", "", "If-Match", match)
			if got := w.deleteBatch(bucket, "<Key>k</Key><ETag>"+match+"</ETag>"); !strings.Contains(got.body, "<Code>"+a.name) {
				t.Errorf("%s, ETag %s: got %s", bucket, match, got.body)
			}
		}
	}
	w.expect(204, "", "DELETE", "/plain/k", "", "X-Amz-If-Match-Size", "1")
}

func TestAPolicySeesTheETagOfEachKeyInABatch(t *testing.T) {
	w := newTown(t)
	w.as("alice", "PUT", "/shared", "")
	w.as("alice", "PUT", "/shared?policy", `{"Statement": [
		{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::shared/*"},
		{"Effect": "Allow", "Principal": "*", "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::shared/*", "Condition": {"Null": {"s3:if-match": "false"}}},
		{"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::shared/*", "Condition": {"StringEquals": {"s3:if-match": "*"}}}]}`)
	var tag string
	for _, key := range []string{"tag", "none", "any"} {
		tag = w.as("alice", "PUT", "/shared/"+key, "x").header.Get("ETag")
	}
	body := "<Delete><Object><Key>tag</Key><ETag>" + tag + "</ETag></Object><Object><Key>none</Key></Object><Object><Key>any</Key><ETag>*</ETag></Object></Delete>"
	sum := md5.Sum([]byte(body))
	got := w.as("bob", "POST", "/shared?delete", body, "Content-MD5", base64.StdEncoding.EncodeToString(sum[:]))
	for key, want := range map[string]int{"tag": 404, "none": 200, "any": 200} {
		if status := w.as("alice", "HEAD", "/shared/"+key, "").status; status != want {
			t.Errorf("%s: got %d, want %d, after %s", key, status, want, got.body)
		}
	}
}

func TestHowCopiesAreKeptAlive(t *testing.T) {
	var config setup
	w := newWorld(t, func(c *setup) { config = *c })
	w.bucket("plain")
	w.versionedBucket("versioned")
	h, err := newHandler(config)
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		to, agent              string
		padHeader, errorInBody bool
	}{{"plain", "aws-sdk-cpp/1.11", false, true}, {"versioned", "aws-sdk-cpp/1.11", false, true},
		{"versioned", "aws-sdk-go/1.44", true, true}, {"plain", "minio-go/v7", false, false}} {
		var ctx fasthttp.RequestCtx
		ctx.Request.SetRequestURI("/" + test.to + "/k")
		ctx.Request.Header.SetMethod("PUT")
		if h.KeepAlive(&ctx) != nil {
			t.Error("an empty upload gets an early reply")
		}
		ctx.Request.Header.SetUserAgent(test.agent)
		ctx.Request.Header.Set(headerCopySource, "plain/source")
		if k := h.KeepAlive(&ctx); k.PadHeader != test.padHeader || k.ErrorInBody != test.errorInBody || k.Trailers != strings.Contains(test.agent, "cpp") {
			t.Errorf("%+v: got %+v", test, k)
		}
		ctx.Request.Header.Del(headerCopySource)
		ctx.Request.Header.SetMethod("POST")
		for query, completes := range map[string]bool{"uploadId=1": true, "x-id=CompleteMultipartUpload&uploadId=1": true, "restore": false} {
			ctx.Request.SetRequestURI("/" + test.to + "/k?" + query)
			if k := h.KeepAlive(&ctx); (k != nil) != completes || completes && k.PadHeader != test.padHeader {
				t.Errorf("%+v, POST ?%s: got %+v", test, query, k)
			}
		}
	}
}

func TestTheCppSDKIsKeptAliveDuringAFailover(t *testing.T) {
	t.Parallel()
	var config setup
	newWorld(t, func(c *setup) { config = *c })
	h, err := newHandler(config)
	if err != nil {
		t.Fatal(err)
	}
	for request, want := range map[string]bool{
		"GET /bucket": true, "GET /bucket/?list-type=2&prefix=a": true, "GET /bucket?versions": true, "GET /bucket?uploads": true,
		"DELETE /bucket": true, "POST /bucket?delete": true, "POST /bucket/k?uploads": true,
		"GET /bucket/k": false, "HEAD /bucket": false, "GET /bucket?policy": false, "DELETE /bucket?policy": false, "PUT /bucket/k": false,
	} {
		var ctx fasthttp.RequestCtx
		method, target, _ := strings.Cut(request, " ")
		ctx.Request.Header.SetMethod(method)
		ctx.Request.SetRequestURI(target)
		ctx.Request.Header.SetUserAgent("aws-sdk-go/1.44")
		empties := request == "DELETE /bucket"
		deletes := request == "POST /bucket?delete"
		if k := h.KeepAlive(&ctx); deletes && (k == nil || !k.PadHeader || k.ErrorInBody || k.After != keepAliveLate) {
			t.Errorf("%s: another SDK got %+v, want a padded header that a failure cuts", request, k)
		}
		if k := h.KeepAlive(&ctx); (k != nil) != (empties || deletes) || empties && (k.Interim || k.ErrorInBody || !k.PadHeader || k.After != keepAliveOther) {
			t.Errorf("%s: another SDK got %+v, want a padded header after a failover's time: %t", request, k, empties)
		}
		ctx.Request.Header.SetUserAgent("minio-go/v7")
		if k := h.KeepAlive(&ctx); (k != nil) != (empties || deletes) || empties && !k.Interim {
			t.Errorf("%s: a client that needs the real status got %+v", request, k)
		}
		ctx.Request.Header.SetUserAgent("aws-sdk-cpp/1.11")
		if k := h.KeepAlive(&ctx); (k != nil) != want || want && (k.ErrorInBody || k.PadHeader || k.NoContent == "") {
			t.Errorf("%s: got %+v, want a padded body that a failure cuts: %t", request, k, want)
		}
	}
}
