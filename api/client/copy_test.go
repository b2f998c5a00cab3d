package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
)

func clientOf(t *testing.T, server http.HandlerFunc) *Client {
	mock := httptest.NewServer(server)
	t.Cleanup(mock.Close)
	c, err := New(Options{Endpoint: mock.URL, AccessKey: "key", Secret: "secret"})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestCopyPartsStayWithinTheLimits(t *testing.T) {
	for _, size := range []int64{copyWholeMax + 1, ais.PartMax + 1, ais.ObjectMax - 1, ais.ObjectMax} {
		part := copyPartSize(&Details{Object: Object{Size: size}})
		if part < ais.PartMin || part > ais.PartMax || divideUp(size, part) > ais.PartsMax {
			t.Errorf("%d bytes are copied in parts of %d", size, part)
		}
	}
	if part := copyPartSize(&Details{Object: Object{Size: 100 << 20}, Parts: 2, PartSize: 5 << 20}); part != 0 {
		t.Errorf("a source with uneven parts is copied in parts of %d, want one request", part)
	}
}

func TestCopyAbortsItsUploadAfterAFailedPart(t *testing.T) {
	const etag = `"0123456789abcdef0123456789abcdef"`
	var aborted atomic.Bool
	c := clientOf(t, func(w http.ResponseWriter, r *http.Request) {
		switch q := r.URL.Query(); {
		case r.Method == http.MethodHead:
			w.Header().Set("Content-Length", "6000000000")
			w.Header().Set("ETag", etag)
		case q.Get("partNumber") == "7" && r.Header.Get("X-Amz-Copy-Source-If-Match") == etag:
			w.WriteHeader(http.StatusPreconditionFailed)
		case r.Method == http.MethodDelete:
			aborted.Store(q.Get("uploadId") == "u")
		case r.Method == http.MethodPost && q.Has("uploadId"):
			t.Error("the upload was completed")
		default:
			_, _ = io.WriteString(w, "<R><UploadId>u</UploadId><ETag>"+etag+"</ETag></R>")
		}
	})
	if _, err := c.Copy(t.Context(), "one", "a", "two", "b", nil); !ais.IsKind(err, ais.Precondition) || !aborted.Load() {
		t.Errorf("error %v, aborted %v; want kind Precondition and an abort", err, aborted.Load())
	}
}

func TestPresignLearnsTheRegionOnce(t *testing.T) {
	var requests atomic.Int64
	c := clientOf(t, func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusBadRequest)
		_, _ = io.WriteString(w, "<Error><Code>AuthorizationHeaderMalformed</Code><Message>wrong</Message><Region>north</Region></Error>")
	})
	for range 2 {
		signed, err := c.Presign(t.Context(), "one", "a", PresignOptions{Method: http.MethodGet, Life: time.Hour})
		if err != nil || !strings.Contains(signed, url.QueryEscape("/north/s3/")) || requests.Load() != 1 {
			t.Errorf("got %s, %v after %d requests", signed, err, requests.Load())
		}
	}
}
