package drivesource

import (
	"crypto/rand"
	"encoding/xml"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/xact/remote"
)

// Source is an http.Handler.
type Source struct {
	Key auth.Credential

	drive    *miniodrive.Drive
	settings map[string]map[string][]byte // by bucket
	verifier *auth.Verifier
	damage   damageList
	// wrongSums has the versions whose additional checksum is not that of their content.
	wrongSums damageList
	window    atomic.Pointer[Window]
}

// New returns the source of a surveyed drive.
func New(drive *miniodrive.Drive, survey *miniodrive.Survey) (*Source, error) {
	s := &Source{Key: auth.Credential{AccessKey: rand.Text(), Secret: rand.Text()}, drive: drive.Cached(), settings: map[string]map[string][]byte{}}
	for _, b := range survey.Buckets {
		s.settings[b.Name] = b.Settings
	}
	config := auth.Default()
	config.AnyRegion = true
	var err error
	s.verifier, err = auth.NewVerifier(config, onlyKey{s.Key})
	return s, err
}

// Window is some keys of each bucket. A bucket that it lacks has none.
type Window map[string]Range

// Range is the keys that follow After, up to and including Last.
type Range struct{ After, Last string }

// Show limits the listings to a window. Keys outside it may be deleted from the drive.
func (s *Source) Show(w Window) { s.window.Store(&w) }

type onlyKey struct{ key auth.Credential }

func (k onlyKey) Secret(accessKey string) (auth.Credential, bool) {
	return k.key, accessKey == k.key.AccessKey
}

type headers http.Header

func (h headers) VisitAll(visit func(name, value []byte)) {
	for name, values := range h {
		for _, value := range values {
			visit([]byte(name), []byte(value))
		}
	}
}

func (s *Source) signed(r *http.Request) bool {
	path, query, _ := strings.Cut(r.RequestURI, "?")
	id, _, err := s.verifier.Authenticate(&auth.Request{Method: []byte(r.Method), RawPath: []byte(path), RawQuery: []byte(query),
		Host: []byte(r.Host), ContentLength: -1, Headers: headers(r.Header), Now: time.Now()})
	return err == nil && id.Kind != auth.Anonymous
}

func (s *Source) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Server", remote.DriveServer)
	bucket, key, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	settings, exists := s.settings[bucket]
	switch query := r.URL.Query(); {
	case !s.signed(r):
		fail(w, http.StatusServiceUnavailable, "ServiceUnavailable", "The key is not that of this run of the import.")
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		fail(w, http.StatusNotImplemented, "NotImplemented", "The drive is read-only.")
	case bucket == "":
		send(w, []byte("<ListAllMyBucketsResult/>")) // only the test of a new remote asks
	case !exists:
		fail(w, http.StatusNotFound, "NoSuchBucket", "The drive has no such bucket.")
	case key != "":
		s.serveObject(w, r, bucket, key)
	case query.Has("versions"), query.Has("list-type"):
		s.serveListing(w, bucket, query)
	case query.Has("versioning") && settings["versioning"] == nil:
		send(w, []byte("<VersioningConfiguration/>"))
	case query.Has("versioning"):
		send(w, settings["versioning"])
	case query.Has("object-lock") && settings["object-lock"] == nil:
		fail(w, http.StatusNotFound, "ObjectLockConfigurationNotFoundError", "The bucket has no object lock.")
	case query.Has("object-lock"):
		send(w, settings["object-lock"])
	default:
		fail(w, http.StatusNotImplemented, "NotImplemented", "An import does not need this request.")
	}
}

func send(w http.ResponseWriter, document []byte) {
	w.Header().Set("Content-Type", "application/xml")
	_, _ = w.Write(document) // the job repeats a broken request
}

func encode(w io.Writer, root string, document any) {
	_ = xml.NewEncoder(w).EncodeElement(document, xml.StartElement{Name: xml.Name{Local: root}}) // likewise
}

func fail(w http.ResponseWriter, status int, code, message string) {
	w.Header().Set("Content-Type", "application/xml")
	w.WriteHeader(status)
	encode(w, "Error", struct{ Code, Message string }{code, message})
}

// failWith answers with an error of the drive. The job gives up only a damaged object.
func failWith(w http.ResponseWriter, err error) {
	switch ais.KindOf(err) {
	case ais.NotFound:
		fail(w, http.StatusNotFound, "NoSuchKey", err.Error())
	case ais.Corrupt:
		fail(w, http.StatusBadRequest, "DamagedObject", err.Error())
	default:
		fail(w, http.StatusServiceUnavailable, "SlowDown", err.Error())
	}
}
