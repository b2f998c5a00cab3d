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
	"github.com/ais/ais/internal/required"
	"github.com/ais/ais/proxy/accounts"
	"github.com/ais/ais/proxy/admission"
	"github.com/ais/ais/proxy/aistore"
	"github.com/ais/ais/proxy/batch"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/proxy/console"
	"github.com/ais/ais/proxy/encryption"
	"github.com/ais/ais/proxy/events"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
	"github.com/ais/ais/proxy/iam/minioadmin"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/proxy/restapi"
	"github.com/ais/ais/proxy/s3"
	"github.com/ais/ais/xact/cutoff"
	"github.com/ais/ais/xact/replicate"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// id is the node's name in the cluster.
func (n *node) id() string { return n.dir.Record.Node.String() }

// doorParts is what all front ends and jobs share under one configuration.
type doorParts struct {
	config     *control.Config
	signatures auth.Config
	verifier   *auth.Verifier
	judge      *access.Judge
	encryption *encryption.Service
	members    member.Reader
	gate       *gate.Gate
	status     *clusterstatus.Service
	accounts   *accounts.Service
}

// openDoors builds the gate and the handlers for one configuration, and has requests and jobs go to them.
// An interim process calls it too, so nothing here may need a target.
func (n *node) openDoors(c *control.Config) error {
	parts, err := n.newDoorParts(c)
	if err != nil {
		return err
	}
	rest, err := restapi.New(n.restConfig(parts))
	if err != nil {
		return err
	}
	s3Handler, err := s3.New(n.s3Config(parts))
	if err != nil {
		return err
	}
	n.batches.SetMembers(parts.members)
	n.status.Store(parts.status)
	n.sharer.Configure(c, parts.verifier)
	n.doors.Store(&admission.Handlers{
		S3:        s3Handler,
		API:       rest,
		Verifier:  parts.verifier,
		Gate:      parts.gate,
		Envelopes: parts.encryption,
		KeepAlive: s3Handler.KeepAlive,
		Domains:   parts.signatures.Domains,
		Sites:     domains(c, control.S3WebsiteDomain),
		Audit: admission.Auditing{
			S3:       s3Handler.Audit,
			API:      rest.Audit,
			Form:     s3Handler.AuditForm,
			Requests: c.Get(control.AuditLogRequests).Bool(),
		},
	})
	return nil
}

func (n *node) newDoorParts(c *control.Config) (*doorParts, error) {
	signatures := n.signatures(c)
	verifier, err := auth.NewVerifier(signatures, n.people)
	if err != nil {
		return nil, err
	}
	p := &doorParts{
		config:     c,
		signatures: signatures,
		verifier:   verifier,
		judge:      access.NewJudge(access.Ownership(c.Get(control.S3Ownership).Text())),
		encryption: n.newEncryption(c),
		status:     n.newStatus(),
	}
	p.accounts = n.newAccounts(p.status)
	p.members = member.Reader{Tables: n.members, Decrypt: p.encryption.Decrypt}
	guarded := n.gateConfig(p)
	if err := required.Check(guarded); err != nil {
		return nil, err
	}
	p.gate = gate.New(guarded)
	return p, nil
}

// signatures says which signatures the node accepts.
func (n *node) signatures(c *control.Config) auth.Config {
	s := auth.Default()
	s.ClusterKey = n.replica.View().Secrets().TicketKey
	s.Region = c.Get(control.S3Region).Text()
	s.AnyRegion = !c.IsSet(control.S3Region)
	s.Domains = domains(c, control.S3Domain)
	s.Version2 = c.Get(control.S3SignatureV2).Bool()
	s.NoVersion2Forms = !s.Version2
	return s
}

func (n *node) newEncryption(c *control.Config) *encryption.Service {
	return encryption.New(encryption.Config{
		Roots:        n.keys,
		KMS:          n.kms,
		KeyIDs:       strings.Fields(c.Get(control.S3KMSKeys).Text()),
		ParseDefault: s3.ParseDefaultEncryption,
	})
}

// gateConfig is that of the gate through which S3, REST, AIStore's API and jobs reach objects and buckets.
func (n *node) gateConfig(p *doorParts) gate.Config {
	objects := admission.NewObjects(n.local, n.everywhere, n.network.ByID())
	return gate.Config{
		Objects:      objects,
		Uploads:      objects,
		Parts:        objects,
		Amend:        objects.Amend,
		Source:       n.everywhere.Open,
		DeleteAll:    n.everywhere.DeleteAll,
		PutAnywhere:  n.everywhere.Put,
		Cache:        n.cache,
		Buckets:      n.catchup,
		Feed:         n.feeds,
		Snapshots:    n.snapshots,
		Encrypt:      p.encryption.Encrypt,
		Judge:        p.judge,
		Users:        n.people,
		Region:       p.signatures.Region,
		DefaultQuota: func() ais.Quota { return n.state.View().Config().DefaultQuota() },
		Time:         n.state.Time,
	}
}

func (n *node) newStatus() *clusterstatus.Service {
	return clusterstatus.New(clusterstatus.Config{
		State:      n.state,
		Buckets:    n.catchup,
		Peers:      &n.reports,
		Network:    connectivity{n.prober, n.member},
		Jobs:       jobs{n},
		Redundancy: n.redundancy,
		Safety:     n.redundancy,
		Waker:      n.redundancy,
		Meter:      n.meter,
		Keys:       n.keys,
		Archives:   n.everywhere,
		Time:       n.state.Time,
	})
}

func (n *node) newAccounts(status *clusterstatus.Service) *accounts.Service {
	return accounts.New(accounts.Config{
		State:   n.catchup.State(),
		Users:   n.people,
		Secrets: n.keys,
		Usage:   status.UserUsage,
	})
}

func (n *node) newMinIOAdmin(p *doorParts) *minioadmin.Service {
	return minioadmin.New(minioadmin.Config{
		View:     n.catchup.State().View,
		Accounts: p.accounts,
		Cluster:  p.status,
		Secret:   p.verifier.Secret,
		Log:      n.log,
	})
}

func (n *node) restConfig(p *doorParts) restapi.Config {
	return restapi.Config{
		Verifier:    p.verifier,
		Credentials: n.people,
		Users:       n.people,
		Secrets:     n.keys,
		Accounts:    p.accounts,
		Identity:    n.providers,

		Gate:       p.gate,
		Encryption: p.encryption,
		Shards:     n.members,
		Batches:    &batch.Reader{Members: p.members, Service: n.batches},
		Scratch:    n.scratch,
		Sizes:      n.everywhere,
		Caches:     n.cache,
		Rollbacks:  n.rollbacks(),
		Cutoffs:    &cutoff.Taker{Divide: n.feeds.Divide, BackendTime: n.cache.BackendTime, Open: n.everywhere.Open},
		Devices:    n.block,

		State:       n.catchup.State(),
		Scheduled:   n.state,
		Time:        n.state.Time,
		Peers:       &n.reports,
		Cluster:     p.status,
		Operator:    operator{&n.primary, &n.disks, n.keys, n.dir.ClusterSecret().Current},
		Joiner:      n.member,
		Observer:    &n.observer,
		Diagnostics: &n.diagnostics,
		History:     &n.observer,

		Remotes:     n.remotes,
		Replication: n.dispatch.replication,
		Arrivals:    n.newArrivals(p),

		Log: n.log,
	}
}

// newArrivals returns what takes the versions that other sites send.
func (n *node) newArrivals(p *doorParts) *sitelink.Receiver {
	return &sitelink.Receiver{
		View:         n.state.View,
		UpdateBucket: n.catchup.UpdateBucket,
		Propose:      n.catchup.State().Propose,
		Peer:         replicate.PeerOf,
		Outbound:     n.dispatch.replication,
		Objects:      n.everywhere,
		Store:        n.local,
		Envelopes:    p.encryption,
		Time:         n.state.Time,
	}
}

func (n *node) s3Config(p *doorParts) s3.Config {
	c := p.config
	return s3.Config{
		Verifier: p.verifier,
		Judge:    p.judge,
		Users:    n.people,
		Policy:   n.people.Policy,
		Identity: n.providers,
		Sessions: func(r auth.SessionRequest) (auth.SessionCredential, error) {
			return auth.NewSession(p.signatures.ClusterKey, rand.Reader, r)
		},
		IAM:        iam.New(n.catchup.State().View, p.accounts, n.log).Serve,
		MinIOAdmin: n.newMinIOAdmin(p).Serve,

		Gate:          p.gate,
		Encryption:    p.encryption,
		CustomerKeys:  customerKeys(c),
		TemporaryFile: n.scratch.NewSpill,
		Replication:   (&replicate.ObjectStatus{View: n.state.View}).Of,
		IgnoreACLs:    c.Get(control.BucketIgnoreACLs).Bool(),

		Webhooks: events.Webhooks(c, n.log),
		Brokers:  events.Brokers(c),
		Accessed: n.events.Accessed,
		Watch:    n.journals,

		Ready:             n.health.Serving,
		NodeReady:         func() bool { return n.health.Report().Ready },
		Metrics:           n.minioMetrics(),
		PublicMetrics:     n.cfg.PublicMetrics,
		VerifyScrapeToken: p.verifier.VerifyScrapeToken,

		Region:      p.signatures.Region,
		AnyRegion:   p.signatures.AnyRegion,
		Domains:     p.signatures.Domains,
		SiteDomains: domains(c, control.S3WebsiteDomain),
		Origins:     strings.Fields(c.Get(control.S3CORSOrigins).Text()),
		Host:        n.id(),
		Log:         n.log,
	}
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
