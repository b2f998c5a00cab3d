package cloudtest

import (
	"encoding/xml"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// The fixed names and secrets of every Cloud.
const (
	Host       = "cloud.test"
	AccessKey  = "cloud-access"
	SecretKey  = "cloud-secret"
	ProxyLogin = "proxy-user:proxy p@ss"
	// PublicPrefix begins the names of the buckets that anybody may list, and whose objects anybody may get.
	PublicPrefix = "public"
)

// Hook stands before the store. It may change a request, wrap the reply, or answer by itself.
type Hook func(w http.ResponseWriter, r *http.Request, store http.Handler)

// Cloud is one store. It is safe for concurrent use.
type Cloud struct {
	URL string // http://127.0.0.1:PORT
	CA  string // PEM, for https://Host

	// The faults.
	DamagesUploads   atomic.Int64 // so many uploads arrive with a changed byte
	IgnoresDigests   atomic.Bool  // it does not compare those that uploads carry
	DamagesDownloads atomic.Bool  // the last byte of each object changes on its way

	Downloaded atomic.Int64 // bytes of objects

	dialect Dialect
	hook    atomic.Pointer[Hook]
	keys    *keys

	mu      sync.Mutex
	buckets map[string]map[string]*object
	uploads map[string]*upload
}

// Start starts a store. The end of the test stops it.
func Start(t testing.TB, d Dialect) *Cloud {
	c := &Cloud{dialect: d, keys: newKeys(), buckets: map[string]map[string]*object{}, uploads: map[string]*upload{}}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if hook := c.hook.Load(); hook != nil && *hook != nil {
			(*hook)(w, r, http.HandlerFunc(c.serve))
		} else {
			c.serve(w, r)
		}
	})
	secure := httptest.NewUnstartedServer(handler)
	secure.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	secure.TLS, c.CA = certify(t)
	secure.StartTLS()
	plain := httptest.NewServer(proxy(secure.Listener.Addr().String(), handler))
	t.Cleanup(func() {
		for _, server := range []*httptest.Server{secure, plain} {
			server.CloseClientConnections()
			server.Close()
		}
	})
	c.URL = plain.URL
	return c
}

// Intercept sets the hook, or removes it.
func (c *Cloud) Intercept(h Hook) { c.hook.Store(&h) }

// Bucket creates a bucket, or empties it.
func (c *Cloud) Bucket(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.buckets[name] = map[string]*object{}
}

// Content returns the bytes of an object, and whether it exists.
func (c *Cloud) Content(bucket, key string) ([]byte, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if o := c.buckets[bucket][key]; o != nil {
		return o.data, true
	}
	return nil, false
}

// Count returns the number of objects in a bucket, and of the unfinished uploads in all.
func (c *Cloud) Count(bucket string) (objects, uploads int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.buckets[bucket]), len(c.uploads)
}

// call is one request.
type call struct {
	*Cloud
	w           http.ResponseWriter
	r           *http.Request
	bucket, key string
	anonymous   bool
}

// refusal is an error document.
type refusal struct {
	XMLName       xml.Name `xml:"Error"`
	Code, Message string
	status        int
}

func refuse(status int, code, message string) *refusal {
	return &refusal{status: status, Code: code, Message: message}
}

func (c *Cloud) serve(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Server", c.dialect.Server)
	if c.dialect.Google {
		w.Header().Set("X-Guploader-Uploadid", "1")
	}
	if r.Method == http.MethodPost && r.URL.Path == "/" && !strings.Contains(r.Host, "."+Host) {
		c.keys.exchange(w, r)
		return
	}
	if why := (&call{Cloud: c, w: w, r: r}).answer(); why != nil {
		_, _ = io.Copy(io.Discard, r.Body) // or the client may see a broken connection first
		w.WriteHeader(why.status)
		_ = xml.NewEncoder(w).Encode(why) // the client may be gone
	}
}

func (c *call) has(parameter string) bool { return c.r.URL.Query().Has(parameter) }

func (c *call) reply(format string, args ...any) *refusal {
	_, _ = fmt.Fprintf(c.w, format, args...) // the client may be gone
	return nil
}

func (c *call) answer() *refusal {
	var virtual bool
	c.key = strings.TrimPrefix(c.r.URL.Path, "/")
	c.bucket, virtual = strings.CutSuffix(c.r.Host, "."+Host)
	if !virtual {
		c.bucket, c.key, _ = strings.Cut(c.key, "/")
	}
	if c.dialect.HostOnly && c.r.TLS != nil && !virtual && c.bucket != "" {
		return refuse(http.StatusForbidden, "SecondLevelDomainForbidden", "Use the third level domain.")
	}
	if why := c.authorize(); why != nil {
		return why
	}
	c.mu.Lock()
	exists := c.buckets[c.bucket] != nil
	c.mu.Unlock()
	switch {
	case c.bucket == "":
		return c.reply("<ListAllMyBucketsResult/>")
	case c.key == "" && c.r.Method == http.MethodPut && !exists:
		c.Bucket(c.bucket)
		return nil
	case !exists:
		return refuse(http.StatusNotFound, "NoSuchBucket", "There is no such bucket.")
	case c.key == "":
		return c.aboutBucket()
	case c.has("uploads"), c.has("uploadId"):
		return c.aboutUpload()
	}
	return c.aboutObject()
}

func (c *call) authorize() *refusal {
	if c.r.Header.Get("Authorization") != "" {
		return c.keys.verify(c.r)
	}
	c.anonymous = true
	reads := c.r.Method == http.MethodGet || c.r.Method == http.MethodHead
	query := c.r.URL.Query()
	query.Del("partNumber")
	if reads && strings.HasPrefix(c.bucket, PublicPrefix) && (c.key == "" && c.has("list-type") || c.key != "" && len(query) == 0) {
		return nil
	}
	return refuse(http.StatusForbidden, "AccessDenied", "Access Denied")
}

func notImplemented() *refusal {
	return refuse(http.StatusNotImplemented, "NotImplemented", "That is not implemented.")
}
