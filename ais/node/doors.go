package node

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/diskservice"
	"github.com/ais/ais/ais/miniometrics"
	"github.com/ais/ais/ais/statecopy"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/cmap/primary"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/accounts"
	"github.com/ais/ais/proxy/admission"
	"github.com/ais/ais/proxy/aistore"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/proxy/console"
	"github.com/ais/ais/proxy/events"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
	"github.com/ais/ais/proxy/iam/minioadmin"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/proxy/restapi"
	"github.com/ais/ais/proxy/s3"
	"github.com/ais/ais/xact/replicate"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// id is the node's name in the cluster.
func (n *node) id() string { return n.dir.Record.Node.String() }

// openDoors builds the S3 and REST handlers for one configuration, and has requests go to them.
func (n *node) openDoors(c *control.Config) error {
	signatures := auth.Default()
	signatures.Region = c.Get(control.S3Region).Text()
	signatures.ClusterKey = n.replica.View().Secrets().TicketKey
	signatures.AnyRegion, signatures.Domains = !c.IsSet(control.S3Region), domains(c, control.S3Domain)
	signatures.Version2 = c.Get(control.S3SignatureV2).Bool()
	signatures.NoVersion2Forms = !signatures.Version2
	objects := admission.NewObjects(n.local, n.everywhere, n.cache, n.network.ByID())
	judge := access.NewJudge(access.Ownership(c.Get(control.S3Ownership).Text()))
	verifier, err := auth.NewVerifier(signatures, n.people)
	if err != nil {
		return err
	}
	defaultQuota := func() ais.Quota { return n.state.View().Config().DefaultQuota() }
	status := clusterstatus.New(clusterstatus.Config{State: n.state, Buckets: n.catchup, Peers: &n.reports, Network: connectivity{n.prober, n.member}, Jobs: jobs{n},
		Redundancy: n.redundancy, Safety: n.redundancy, Waker: n.redundancy, Meter: n.meter, Keys: n.keys, Archives: n.everywhere, Time: n.state.Time})
	accountRules := accounts.New(accounts.Config{State: n.catchup.State(), Users: n.people, Secrets: n.keys, Usage: status.UserUsage})
	s3Handler, err := s3.New(s3.Config{Objects: objects, Uploads: objects, DeleteAll: n.everywhere.DeleteAll, Source: n.everywhere.Open, Buckets: n.catchup, Verifier: verifier,
		Judge: judge, Users: n.people, Sessions: func(r auth.SessionRequest) (auth.SessionCredential, error) {
			return auth.NewSession(signatures.ClusterKey, rand.Reader, r)
		},
		Identity:    n.providers,
		PutAnywhere: n.everywhere.Put, TemporaryFile: n.scratch.NewSpill,
		IAM:         iam.New(n.catchup.State().View, accountRules, n.log).Serve,
		MinIOAdmin:  minioadmin.New(minioadmin.Config{View: n.catchup.State().View, Accounts: accountRules, Cluster: status, Secret: verifier.Secret, Log: n.log}).Serve,
		Replication: (&replicate.ObjectStatus{View: n.state.View}).Of, DefaultQuota: defaultQuota,
		Region: signatures.Region, Domains: domains(c, control.S3Domain), SiteDomains: domains(c, control.S3WebsiteDomain), Host: n.id(), Log: n.log,
		AnyRegion: signatures.AnyRegion, Watch: n.journals, Ready: n.health.Serving, NodeReady: func() bool { return n.health.Report().Ready }, Policy: n.people.Policy,
		Roots: n.keys, KMS: n.kms, KeyIDs: strings.Fields(c.Get(control.S3KMSKeys).Text()), CustomerKeys: customerKeys(c), Accessed: n.events.Accessed, Webhooks: events.Webhooks(c, n.log),
		IgnoreACLs: c.Get(control.BucketIgnoreACLs).Bool(), Origins: strings.Fields(c.Get(control.S3CORSOrigins).Text()),
		Metrics: n.minioMetrics(), PublicMetrics: n.cfg.PublicMetrics, VerifyScrapeToken: verifier.VerifyScrapeToken,
		Brokers: events.Brokers(c)})
	if err != nil {
		return err
	}
	jobGate := gate.New(gate.Config{Objects: objects, Source: n.everywhere.Open, Encrypt: s3Handler.Encrypt, Judge: judge, Users: n.people, Region: signatures.Region,
		DefaultQuota: defaultQuota, Time: n.state.Time})
	rest, err := restapi.New(restapi.Config{Objects: objects, Uploads: objects, Feed: n.feeds, Buckets: n.catchup, State: n.catchup.State(), Scheduled: n.state,
		Peers: &n.reports, Cluster: status, Accounts: accountRules, Operator: operator{&n.primary, &n.disks, n.keys, n.dir.ClusterSecret().Current}, Joiner: n.member, Verifier: verifier, Credentials: n.people,
		Caches:  n.cache,
		History: &n.observer, Diagnostics: &n.diagnostics, Snapshots: n.snapshots, Rollbacks: n.rollbacks(), Sizes: n.everywhere,
		Shards:   n.members,
		Scratch:  n.scratch,
		Batches:  n.batches,
		Identity: n.providers,
		Time:     n.state.Time,
		Arrivals: &sitelink.Receiver{View: n.state.View, UpdateBucket: n.catchup.UpdateBucket, Propose: n.catchup.State().Propose, Peer: replicate.PeerOf,
			Outbound: n.dispatch.replication, Objects: n.everywhere, Store: n.local, Envelopes: s3Handler, Time: n.state.Time},
		Judge: judge, Users: n.people, Secrets: n.keys, Encryption: s3Handler, Source: n.everywhere, Devices: n.block, Observer: &n.observer, Remotes: n.remotes, Replication: n.dispatch.replication, Log: n.log})
	if err != nil {
		return err
	}
	n.batches.SetMembers(member.Reader{Tables: n.members, Decrypt: s3Handler.Decrypt})
	n.status.Store(status)
	n.sharer.Configure(c, verifier)
	n.doors.Store(&admission.Handlers{S3: s3Handler, API: rest, Verifier: verifier, Jobs: jobGate, Envelopes: s3Handler, KeepAlive: s3Handler.KeepAlive,
		Audit:   admission.Auditing{S3: s3Handler.Audit, API: rest.Audit, Form: s3Handler.AuditForm, Requests: c.Get(control.AuditLogRequests).Bool()},
		Domains: signatures.Domains, Sites: domains(c, control.S3WebsiteDomain)})
	return nil
}

// clusterStatus returns nil until the node has its handlers.
func (n *node) clusterStatus(ctx context.Context) *api.Cluster {
	if !n.doors.Started() {
		return nil
	}
	return n.status.Load().OwnStatus(ctx)
}

// minioMetrics returns the handler of the metrics on the public port.
func (n *node) minioMetrics() fasthttp.RequestHandler {
	h := &miniometrics.Handler{Metrics: n.metrics, Server: n.cfg.advertised(n.cfg.Listen), Cluster: func(ctx context.Context) miniometrics.Cluster {
		c := n.reports.Summary(ctx)
		c.Healthy = n.health.Serving(ctx, true)
		return c
	}}
	return h.Serve
}

// operator implements restapi.Operator.
type operator struct {
	*primary.Calls
	*diskservice.Service
	keys   *keyring.Ring
	secret string // of the cluster
}

// NewKey implements restapi.Operator.
func (o operator) NewKey(ctx context.Context) error { return o.keys.AddRoot(ctx) }

// Export implements restapi.Operator.
func (o operator) Export(context.Context) ([]byte, error) {
	return statecopy.Export(o.Replica, o.secret)
}

// customerKeys is the least channel by which keys of customers may come.
func customerKeys(c *control.Config) httpserver.Channel {
	switch c.Get(control.S3CustomerKeys).Text() {
	case control.KeysByTLS:
		return httpserver.ChannelEncrypted
	case control.KeysByAny:
		return httpserver.ChannelOpen
	}
	return httpserver.ChannelLocal
}

// domains is the domains that a key sets; none if it is empty.
func domains(c *control.Config, name control.Name) []string {
	return strings.Fields(c.Get(name).Text())
}

// openFront returns what serves the public port: the console, the gateway, and behind it the handlers.
func (n *node) openFront(g *group) *httpserver.Server {
	h := n.doors.Front()
	web := console.New(n.bucketDomains, func() bool { return control.SandboxesPages(n.state.View()) })
	web.Off = n.cfg.Console == ConsoleOff
	_, web.Port, _ = splitAddress(n.cfg.Console) // 0 without a port
	config := n.frontConfig()
	config.Observe = (&admission.Auditor{Node: n.id(), Server: &n.doors, Administrative: n.observer.Audit, Requests: n.observer.Requests}).Observe
	config.Describe = n.doors.Describe
	config.Finished = n.diagnostics.Finished
	config.Admit = n.openAdmission().Admit
	config.KeepAlive = n.doors.KeepAlive
	config.KeepAliveAPI = admission.KeepAliveAPI
	config.Now = n.state.Time.Now
	if n.interim == nil { // an interim process passes no request on, and serves only operators
		h.S3, h.API = n.gateway.S3, aistore.RedirectUploads(n.gateway.API)
		config.Share = n.sharer.Enter
		g.start("fair share", storePhase, func(ctx context.Context) error { return n.sharer.Run(ctx, config.Requests, n.machine.Pipe) })
	}
	h.S3, h.API = web.Wrap(h.S3), web.Wrap(h.API)
	server := httpserver.New(config, h, n.log)
	n.observer.Front.Store(server)
	n.metrics.MustRegister(server.Metrics())
	return server
}

// bucketDomains returns the names under which buckets and their websites have hosts of their own.
func (n *node) bucketDomains() []string { return slices.Concat(n.doors.Domains(), n.doors.Sites()) }

// followConfig applies changes of the configuration while the node runs. What is fixed when the port
// is opened (limits, congestion control) changes at the next start.
func (n *node) followConfig(ctx context.Context) error {
	var old *control.Config // nil at first: the parts were opened with an earlier view
	return n.state.Follow(ctx, func(v *control.View) error {
		now := v.ConfigOf(n.id())
		if old != nil {
			changed := changedKeys(old, now)
			if len(changed) == 0 {
				return nil
			}
			n.log.Info("configuration changed", "keys", changed)
		}
		old = now
		if err := n.applyConfig(now); err != nil {
			n.log.Error("cannot apply the configuration", "error", err)
		}
		return nil
	})
}

func (n *node) applyConfig(c *control.Config) error {
	if t, _ := n.standing.Unchecked(); t != nil {
		if err := t.SetConfig(volumeConfig(c)); err != nil {
			return err
		}
	}
	return n.openDoors(c)
}

// changedKeys is the names of the keys that have another value.
func changedKeys(old, now *control.Config) (changed []string) {
	for _, s := range control.Settings() {
		if old.Get(s.Name).String() != now.Get(s.Name).String() || old.IsSet(s.Name) != now.IsSet(s.Name) {
			changed = append(changed, string(s.Name))
		}
	}
	return changed
}
