package dispatch

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/request/gate"
	"github.com/ais/ais/sse"
)

// ImportRules implements job.ImportRules.
type ImportRules struct {
	Access    Access
	Envelopes func() gate.Envelopes // nil while the node starts
}

// AllowImport implements job.ImportRules.
func (r ImportRules) AllowImport(ctx context.Context, x *control.Xaction, b *ais.Bucket, key string, v *ais.VersionID, a *ais.Attributes) error {
	c, err := r.Access.caller(ctx, x.Parameters)
	if err != nil {
		return err
	}
	return c.AllowImport(b, key, v, a)
}

// NewEnvelope implements job.ImportRules.
func (r ImportRules) NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error) {
	if e := r.Envelopes(); e != nil {
		return e.NewEnvelope(ctx, b, multipart, required)
	}
	return nil, ais.Errorf(ais.Unavailable, "the node is starting")
}

// OpenEnvelope implements job.ImportRules.
func (r ImportRules) OpenEnvelope(envelope []byte) (*sse.Key, error) {
	if e := r.Envelopes(); e != nil {
		return e.OpenEnvelope(envelope)
	}
	return nil, ais.Errorf(ais.Unavailable, "the node is starting")
}
