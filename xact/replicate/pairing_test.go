package replicate

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate/sitelink"
)

const (
	olderDocument = "openapi: 3.0.3\ninfo:\n  title: ais REST API\n  version: \"1\"\n"
	upgradeStep   = "upgrade that site to 0.6.0 and finalize, or newer"
)

type emptyBucket struct{ Objects }

func (emptyBucket) List(context.Context, *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{}, nil
}

// otherSite is an ais cluster that takes S3 requests as the destination of a site does.
type otherSite struct {
	*site
	document  atomic.Value // a string; "" if a balancer hides it
	noPairing bool         // as releases up to 0.2.0
	paired    atomic.Bool
}

func newOtherSite(t *testing.T, document string) *otherSite {
	o := &otherSite{site: newSite(t)}
	o.document.Store(document)
	server := httptest.NewServer(o)
	t.Cleanup(server.Close)
	client, err := remote.NewClient(sockets.OS(), &control.Remote{Name: "second", URL: server.URL}, remote.Keys{Access: "key", Secret: "secret"}, 1)
	if err != nil {
		t.Fatal(err)
	}
	o.run.Remote = func(context.Context, string) (*remote.Client, error) { return client, nil }
	o.run.Objects = emptyBucket{}
	return o
}

func (o *otherSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch document := o.document.Load().(string); {
	case !strings.HasPrefix(r.URL.Path, "/v1/"):
		o.site.ServeHTTP(w, r)
	case r.URL.Path == "/v1/openapi.yaml" && document != "":
		_, _ = w.Write([]byte(document))
	case strings.HasSuffix(r.URL.Path, "/pairing") && !o.noPairing:
		if r.Method == http.MethodPut {
			o.paired.Store(true)
		}
		_ = json.NewEncoder(w).Encode(sitelink.Pairing{Site: 7, Paired: o.paired.Load()})
	default:
		http.Error(w, `{"error": {"kind": "not-found", "message": "no route"}}`, http.StatusNotFound)
	}
}

func TestOnlyASupportedSiteIsPaired(t *testing.T) {
	for name, c := range map[string]struct {
		document  string
		noPairing bool
		mode      string
		refused   bool
		paired    bool
	}{
		"this release":                     {document: api.Document(), paired: true},
		"behind a balancer":                {paired: true},
		"an older release":                 {document: olderDocument, refused: true},
		"a release without pairing":        {document: olderDocument, noPairing: true, refused: true},
		"an older release as an S3 remote": {document: olderDocument, mode: modeCurrent},
	} {
		o := newOtherSite(t, c.document)
		o.noPairing = c.noPairing
		_, err := o.run.greet(t.Context(), o.View(), o.run.bucket, c.mode)
		if (err != nil) != c.refused || c.refused && !strings.Contains(err.Error(), upgradeStep) || o.paired.Load() != c.paired {
			t.Errorf("%s: got %v, paired %t; want refused %t, paired %t", name, err, o.paired.Load(), c.refused, c.paired)
		}
	}
}

func TestAPairingWaitsForTheUpgradeOfTheOtherSite(t *testing.T) {
	o := newOtherSite(t, olderDocument)
	o.paired.Store(true)
	r := o.run
	r.Mode, r.Peer, r.Cursor = modeVersions, 7, "cursor"
	r.env.UpdateBucket = func(_ context.Context, b ais.Bucket) (*ais.Bucket, error) {
		return o.propose(control.BucketUpdate{Bucket: b}).Bucket, nil
	}
	for _, step := range []struct {
		document string
		refused  bool
	}{{olderDocument, true}, {api.Document(), false}} {
		o.document.Store(step.document)
		err := r.renewPairing(t.Context())
		if (err != nil) != step.refused || step.refused && !strings.Contains(err.Error(), upgradeStep) {
			t.Fatalf("got %v, want refused %t", err, step.refused)
		}
		if r.Mode != modeVersions || r.Peer != 7 || r.Cursor != "cursor" {
			t.Fatalf("got %+v, want the pairing and its cursor kept", r.progress)
		}
	}
}
