package s3

import (
	"cmp"
	"context"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/proxy/encryption"
	"github.com/ais/ais/proxy/events/watch"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
	"github.com/ais/ais/proxy/iam/minioadmin"
	"github.com/ais/ais/proxy/identity"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/test/gatetest"
)

// The stores behind the gate of a test.
type (
	Objects interface {
		gatetest.Objects
		Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error)
	}
	Uploads interface {
		gate.Uploads
		gate.Parts
	}
	Buckets = gate.BucketTable
)

// setup is a Config, and the parts of its gate and its encryption. It needs the three stores, Verifier and Log.
// newHandler has a fake for each other part that is left out.
type setup struct {
	Config
	Objects     Objects
	Uploads     Uploads
	Buckets     Buckets
	Source      func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error)
	DeleteAll   func(context.Context, []*ais.DeleteRequest) []ais.DeleteOutcome
	PutAnywhere func(context.Context, *ais.PutRequest) error
	Roots       encryption.Roots
	KeyIDs      []string
}

func newHandler(s setup) (*Handler, error) {
	s.Judge = cmp.Or[Judge](s.Judge, access.NewJudge(access.BucketOwnerEnforced))
	s.Users = cmp.Or[access.Users](s.Users, noUsers{})
	s.Encryption = encryption.New(encryption.Config{
		Roots:        cmp.Or[encryption.Roots](s.Roots, testRoots{}),
		KMS:          noKMS{},
		KeyIDs:       s.KeyIDs,
		ParseDefault: ParseDefaultEncryption,
	})
	s.Gate = s.newGate()
	s.addServices()
	return New(s.Config)
}

func (s *setup) newGate() *gate.Gate {
	c := gatetest.Config(s.Objects, s.Buckets, s.Judge, s.Users)
	c.Uploads = s.Uploads
	c.Parts = s.Uploads
	c.Amend = s.Objects.Amend
	c.Encrypt = s.Encryption.Encrypt
	c.Region = cmp.Or(s.Region, DefaultRegion)
	if s.Source != nil {
		c.Source = s.Source
	}
	if s.DeleteAll != nil {
		c.DeleteAll = s.DeleteAll
	}
	if s.PutAnywhere != nil {
		c.PutAnywhere = s.PutAnywhere
	}
	return gate.New(c)
}

// addServices adds what the rest of a node provides.
func (s *setup) addServices() {
	absent := ais.Errorf(ais.Unavailable, "the test has not set up this service")
	if s.TemporaryFile == nil {
		s.TemporaryFile = func() (member.Spill, error) { return nil, absent }
	}
	if s.Sessions == nil {
		s.Sessions = func(auth.SessionRequest) (auth.SessionCredential, error) { return auth.SessionCredential{}, absent }
	}
	if s.Accessed == nil {
		s.Accessed = func(context.Context, *ais.Bucket, notify.Event) error { return nil }
	}
	s.Identity = identity.New(identity.Config{State: control.NewMemory(control.NewView()), Now: time.Now, Log: s.Log})
	s.IAM = func(c iam.Call) { c.HTTP.SetStatusCode(fasthttp.StatusNotImplemented) }
	s.MinIOAdmin = func(c minioadmin.Call) { c.HTTP.SetStatusCode(fasthttp.StatusNotImplemented) }
	s.Replication = func(*ais.Bucket, *ais.Object) string { return "" }
	s.Watch = noJournals{}
	s.Ready = func(context.Context, bool) bool { return true }
	s.NodeReady = func() bool { return true }
	s.Policy = func(string) string { return "" }
	s.Metrics = func(*fasthttp.RequestCtx) {}
	s.VerifyScrapeToken = func([]byte, time.Time) (auth.Identity, error) { return auth.Identity{}, absent }
}

// noUsers knows nobody.
type noUsers struct{}

func (noUsers) User(string) (*access.User, bool) { return nil, false }

// noKMS is the key service of a cluster that has none.
type noKMS struct{}

func (noKMS) Default() string { return "" }

func (noKMS) Newest(name string) (uint32, *seal.Key, error) {
	return 0, nil, ais.Errorf(ais.Unavailable, "no key service has the key %q", name)
}

// noJournals is a cluster without live events.
type noJournals struct{}

func (noJournals) Journals() []ais.NodeID { return nil }

func (noJournals) ReadJournal(context.Context, ais.NodeID, watch.Poll) (watch.Reply, error) {
	return watch.Reply{}, ais.Errorf(ais.Unavailable, "there is no journal")
}
