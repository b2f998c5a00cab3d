package provision

import (
	"context"
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/seal"
)

// Parts are what a Provisioner needs of its node.
type Parts struct {
	FS      disk.FS
	Dir     string // the node's directory
	Node    string // its id
	State   State
	Buckets Buckets
	Keys    Keys
	Audit   Audit
	Log     *slog.Logger
	// ResetKey is the root key that a reset adds at this start, or "". It stays until the next one.
	ResetKey string
	// HasPeers says that other nodes apply plans too. DigestKey is a secret of the cluster. See variables.go.
	HasPeers  bool
	DigestKey []byte
}

// State is the control state.
type State interface {
	View() *control.View
	Propose(context.Context, control.Command) (ais.ControlIndex, control.Result, error)
}

// Buckets creates buckets with the cluster's defaults.
type Buckets interface {
	CreateBucket(context.Context, ais.Bucket) (*ais.Bucket, error)
}

// Keys seals secrets. *keyring.Ring is one.
type Keys interface {
	Opened() *seal.Key
	SealSecret(ctx context.Context, accessKey, secret string) ([]byte, error)
}

// Audit is the node's audit log.
type Audit interface {
	Append(*auditlog.Record) <-chan struct{}
}

// Provisioner applies one plan.
type Provisioner struct {
	Parts
	plan    *Plan
	record  *record
	digests map[variable]string // of the plan
}

// New returns a provisioner. It starts nothing.
func New(plan *Plan, parts Parts) *Provisioner { return &Provisioner{Parts: parts, plan: plan} }

const retryPause = time.Second

// Apply returns once the cluster has all that the plan asks for. It waits while the cluster accepts no changes.
func (p *Provisioner) Apply(ctx context.Context) (err error) {
	if p.record, err = readRecord(p.FS, p.Dir, p.Log); err != nil {
		return err
	}
	p.digests = p.digestPlan()
	for _, step := range []func(context.Context) error{p.applyRootKey, p.applySettings, p.applyCompression, p.applyBuckets, p.applyFolders} {
		if err := p.persist(ctx, step); err != nil {
			return err
		}
	}
	p.record.Variables = p.digests
	return p.record.save()
}

func (p *Provisioner) persist(ctx context.Context, step func(context.Context) error) error {
	for first := true; ; first = false {
		err := step(ctx)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if !ais.IsKind(err, ais.Unavailable) {
			return err
		}
		if first {
			p.Log.Warn("cannot apply the settings of the environment yet; retrying", "err", err)
		}
		if err := flow.Sleep(ctx, retryPause); err != nil {
			return err
		}
	}
}

// audit records a change that no request has asked for.
func (p *Provisioner) audit(operation string, params map[string]string) {
	p.Audit.Append(&auditlog.Record{Time: time.Now(), Node: p.Node, Operation: operation, Params: params,
		Sender: auditlog.Sender{Auth: "environment"}, Administrative: true})
}
