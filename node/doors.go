package node

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"

	"github.com/ais/ais/access"
	"github.com/ais/ais/api"
	"github.com/ais/ais/auth"
	"github.com/ais/ais/control"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/request/console"
	"github.com/ais/ais/internal/request/events"
	"github.com/ais/ais/internal/request/frontend"
	"github.com/ais/ais/internal/request/gate"
	"github.com/ais/ais/s3"
)

// id is the node's name in the cluster.
func (n *node) id() string { return n.record.Node.String() }

// makeDoors builds the S3 and REST handlers for one configuration.
func (n *node) makeDoors(c *control.Config) (*frontend.Handlers, error) {
	signatures := auth.Default()
	signatures.Region = c.Get(control.S3Region).Text()
	signatures.ClusterKey = n.replica.View().Secrets().TicketKey
	signatures.AnyRegion, signatures.Domains = !c.IsSet(control.S3Region), domains(c, control.S3Domain)
	signatures.Version2 = c.Get(control.S3SignatureV2).Bool()
	signatures.NoVersion2Forms = !signatures.Version2
	objects := frontend.NewObjects(n.local, n.everywhere)
	judge := access.NewJudge(access.Ownership(c.Get(control.S3Ownership).Text()))
	verifier, err := auth.NewVerifier(signatures, n.people)
	if err != nil {
		return nil, err
	}
	s3Handler, err := s3.New(s3.Config{Objects: objects, Uploads: objects, DeleteAll: n.everywhere.DeleteAll, Source: n.everywhere.Open, Buckets: n.catchup, Verifier: verifier,
		Judge: judge, Users: n.people, Sessions: func(r auth.SessionRequest) (auth.SessionCredential, error) {
			return auth.NewSession(signatures.ClusterKey, rand.Reader, r)
		},
		Region: signatures.Region, Domains: domains(c, control.S3Domain), SiteDomains: domains(c, control.S3WebsiteDomain), Host: n.id(), Log: n.log,
		AnyRegion: signatures.AnyRegion, Watch: n.journals, Ready: n.serving, NodeReady: func() bool { return n.reportHealth().Ready }, Policy: n.people.Policy,
		Roots: n.keys, KeyIDs: strings.Fields(c.Get(control.S3KMSKeys).Text()), CustomerKeys: customerKeys(c), Webhooks: events.Webhooks(c, n.log)})
	if err != nil {
		return nil, err
	}
	jobGate := gate.New(gate.Config{Objects: objects, Source: n.everywhere.Open, Encrypt: s3Handler.Encrypt, Judge: judge, Users: n.people, Region: signatures.Region})
	rest, err := api.New(api.Config{Objects: objects, Uploads: objects, Feed: n.feeds, Buckets: n.catchup, State: n.catchup.State(), Scheduled: n.state,
		Peers: peers{n}, Jobs: jobs{n}, Redundancy: &n.redundancy, Meter: n.meter, Operator: operator{n}, Joiner: joiner{n}, Verifier: verifier, Credentials: n.people,
		Judge: judge, Users: n.people, Secrets: n.keys, Keys: n.keys, Encryption: s3Handler, Source: n.everywhere, Devices: n.block, Observer: n.observer, Remotes: n.remotes, Replication: n.dispatch.replication, Log: n.log})
	return &frontend.Handlers{S3: s3Handler, API: rest, Verifier: verifier, Jobs: jobGate, Envelopes: s3Handler,
		Audit:   frontend.Auditing{S3: s3Handler.Audit, API: rest.Audit, Form: s3Handler.AuditForm, Requests: c.Get(control.AuditLogRequests).Bool()},
		Domains: signatures.Domains, Sites: domains(c, control.S3WebsiteDomain)}, err
}

// customerKeys is the least channel by which keys of customers may come.
func customerKeys(c *control.Config) front.Channel {
	switch c.Get(control.S3CustomerKeys).Text() {
	case control.KeysByTLS:
		return front.ChannelEncrypted
	case control.KeysByAny:
		return front.ChannelOpen
	}
	return front.ChannelLocal
}

// domains is the domain that a key sets; none if it is empty.
func domains(c *control.Config, name control.Name) []string {
	return strings.Fields(c.Get(name).Text())
}

// frontHandlers returns what the public port serves: the console, the gateway, and behind it the handlers.
func (n *node) frontHandlers() front.Handlers {
	h := n.doors.Front()
	web := console.New(n.bucketDomains)
	h.S3, h.API = web.Wrap(n.gateway.S3), web.Wrap(n.gateway.API)
	return h
}

// followConfig applies changes of the configuration while the node runs. What is fixed when the port
// is opened (limits, congestion control) changes at the next start.
func (n *node) followConfig(ctx context.Context) error {
	// The parts were opened with an earlier view. A node that was down learns of changes while it starts.
	view := n.replica.View()
	if err := n.applyConfig(view.ConfigOf(n.id())); err != nil {
		n.log.Error("cannot apply the configuration", "error", err)
	}
	for {
		next, err := n.replica.Watch(ctx, view.Index())
		if err != nil {
			if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
				return nil
			}
			return err
		}
		old := view.ConfigOf(n.id())
		view = next
		now := view.ConfigOf(n.id())
		changed := changedKeys(old, now)
		if len(changed) == 0 {
			continue
		}
		n.log.Info("configuration changed", "keys", changed)
		if err := n.applyConfig(now); err != nil {
			n.log.Error("cannot apply the configuration", "error", err)
		}
	}
}

func (n *node) applyConfig(c *control.Config) error {
	if n.target != nil {
		if err := n.target.SetConfig(volumeConfig(c)); err != nil {
			return err
		}
	}
	d, err := n.makeDoors(c)
	if err != nil {
		return err
	}
	n.doors.Store(d)
	return nil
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
