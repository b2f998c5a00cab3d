package target

import (
	"context"
	"errors"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/compress"
)

// errSilent marks the failure of a call to a source that has not answered within Filling.SourceTimeout.
var errSilent = errors.New("no answer within rebalance.dest_retry_time")

// sources applies the rebalance settings to the calls of one backfill pass. A source that times out is not asked again
// in that pass, or each of its slots would wait just as long.
type sources struct {
	t      *Target
	silent sync.Map // a set of ais.NodeID
}

type sourcesKey struct{}

// withSources returns the context of a backfill pass.
func (t *Target) withSources(ctx context.Context) context.Context {
	return context.WithValue(ctx, sourcesKey{}, &sources{t: t})
}

// askSource calls a method of Peers. Outside a backfill it adds nothing to the call.
func askSource[Q, A any](ctx context.Context, call func(context.Context, ais.NodeID, Q) (A, error), from ais.NodeID, q Q) (A, error) {
	s, ok := ctx.Value(sourcesKey{}).(*sources)
	if !ok {
		return call(ctx, from, q)
	}
	var none A
	if _, silent := s.silent.Load(from); silent {
		return none, silence(from)
	}
	how := s.t.opt.Filling()
	if how.Compress {
		ctx = compress.Request(ctx)
	}
	if how.SourceTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, how.SourceTimeout, errSilent)
		defer cancel()
	}
	reply, err := call(ctx, from, q)
	if err == nil || !errors.Is(context.Cause(ctx), errSilent) {
		return reply, err
	}
	if _, known := s.silent.LoadOrStore(from, true); !known {
		s.t.opt.Logger.Warn("backfill source does not answer", "node", from, "waited", how.SourceTimeout)
	}
	return none, silence(from)
}

func silence(from ais.NodeID) error {
	return ais.Errorf(ais.Unavailable, "node %s: %w", from, errSilent)
}
