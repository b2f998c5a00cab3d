package restapi_test

import (
	"context"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/foldersize"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/proxy/accounts"
	"github.com/ais/ais/proxy/aistore"
	"github.com/ais/ais/proxy/batch"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/identity"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/proxy/restapi"
	"github.com/ais/ais/test/gatetest"
	"github.com/ais/ais/xact/cutoff"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate"
	"github.com/ais/ais/xact/replicate/sitelink"
)

func TestNewNamesEachMissingField(t *testing.T) {
	var names []string
	for field := range reflect.TypeFor[restapi.Config]().Fields() {
		names = append(names, field.Name)
	}
	_, err := restapi.New(restapi.Config{})
	if want := "lacks " + strings.Join(names, ", "); !ais.IsKind(err, ais.Invalid) || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("got %v, want kind Invalid and %q", err, want)
	}
}

func (s *service) newGate() *gate.Gate {
	c := gatetest.Config(s.store, s.buckets, access.NewJudge(access.BucketOwnerEnforced), keys{s.state})
	c.Uploads = s.store
	c.Amend = s.store.Amend
	c.Feed = fixedFeed{}
	c.Snapshots = recordedSnapshots{s.state}
	c.Encrypt = flipping{}.Encrypt
	c.DefaultQuota = func() ais.Quota { return s.state.View().Config().DefaultQuota() }
	return gate.New(c)
}

// config has a fake for each part that a node provides.
func (s *service) config(t *testing.T, verifier *auth.Verifier, log *slog.Logger) restapi.Config {
	members := member.Reader{Tables: member.NewTables(64 << 20), Decrypt: flipping{}.Decrypt}
	return restapi.Config{
		Verifier:    verifier,
		Credentials: keys{s.state},
		Users:       keys{s.state},
		Secrets:     keys{s.state},
		Accounts:    accounts.New(accounts.Config{State: primary{s.state}, Users: keys{s.state}, Secrets: keys{s.state}, Usage: s.cluster.UserUsage}),
		Identity:    identity.New(identity.Config{Network: sockets.OS(), State: s.state, Now: time.Now, Log: log}),

		Gate:       s.gate,
		Encryption: flipping{},
		Shards:     members.Tables,
		Batches:    &batch.Reader{Members: members},
		Scratch:    aistore.NewScratch(disk.OS(), t.TempDir()),
		Sizes:      s.store,
		Caches:     idleCaches{},
		Cutoffs:    &cutoff.Taker{Divide: func(context.Context, ais.BucketID) (ais.Stamp, error) { return ais.MakeStamp(1000, 0, 0, 0), nil }},
		Rollbacks:  newRollbacks(s.state),
		Devices:    usedDevices{s.state},

		State:       primary{s.state},
		Scheduled:   primary{s.state},
		Time:        clustertime.New(clustertime.Config{Wall: time.Now}),
		Peers:       s.fleet,
		Cluster:     s.cluster,
		Operator:    s.fleet,
		Joiner:      s.fleet,
		Observer:    echoObserver{},
		Diagnostics: echoObserver{},
		History:     echoObserver{},

		Remotes:     anyRemote{s.state.View},
		Replication: anyDestination{},
		Arrivals: &sitelink.Receiver{
			View:         s.state.View,
			UpdateBucket: s.buckets.UpdateBucket,
			Propose:      s.state.Propose,
			Peer:         replicate.PeerOf,
			Objects:      s.store,
		},

		Log: log,
	}
}

// CatchUp has nothing to wait for, because no other node changes the state.
func (primary) CatchUp() error { return nil }

// Changed is never ready, because no node runs jobs.
func (primary) Changed() <-chan struct{} { return nil }

func (m *memory) FolderSizes(ctx context.Context, b *ais.Bucket, prefix, after string) (foldersize.Page, error) {
	return foldersize.Sum(foldersize.Range{Prefix: prefix, After: after, Pages: 5}, func(after string) (*ais.ListPage, error) {
		return m.List(ctx, &ais.ListRequest{Bucket: b, Prefix: prefix, After: after, Limit: ais.ListLimitMax})
	})
}

func (flipping) NewEnvelope(context.Context, *ais.Bucket, bool, bool) ([]byte, error) {
	return nil, ais.Errorf(ais.Unavailable, "flipping has no envelopes")
}

func (flipping) OpenEnvelope([]byte) (*sse.Key, error) {
	return nil, ais.Errorf(ais.Unavailable, "flipping has no envelopes")
}

// idleCaches have served no request.
type idleCaches struct{}

func (idleCaches) Figures(context.Context, *ais.Bucket) ais.CacheFigures { return ais.CacheFigures{} }

// anyDestination accepts every destination, and has nothing left to send to it.
type anyDestination struct{}

func (anyDestination) ProbeDestination(context.Context, remote.Location) error { return nil }

func (anyDestination) PendingChanges(context.Context, *replicate.Status) (int, bool, error) {
	return 0, false, nil
}

func (anyDestination) Verify(context.Context, *control.View, *ais.Bucket, *replicate.Status) {}

func (anyDestination) Prepare(context.Context, *control.View, *ais.Bucket, bool) ([]string, error) {
	return nil, nil
}
