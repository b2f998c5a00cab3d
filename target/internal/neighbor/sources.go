package neighbor

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/compress"
)

// ErrSilent marks the failure of a call to a source that has not answered within CallSettings.Timeout.
var ErrSilent = errors.New("no answer within rebalance.dest_retry_time")

// CallSettings are the rebalance settings that apply to each call.
type CallSettings struct {
	Compress bool          // ask for compressed replies
	Timeout  time.Duration // for one reply; 0 is no limit
}

// sources applies the rebalance settings to the calls of one backfill pass. A source that times out is not asked again
// in that pass, or each of its slots would wait just as long.
type sources struct {
	settings func() CallSettings
	logger   *slog.Logger
	silent   sync.Map // a set of ais.NodeID
}

type sourcesKey struct{}

// WithSources returns the context of a backfill pass.
func WithSources(ctx context.Context, settings func() CallSettings, logger *slog.Logger) context.Context {
	return context.WithValue(ctx, sourcesKey{}, &sources{settings: settings, logger: logger})
}

// Ask calls another target. Outside a backfill it adds nothing to the call.
func Ask[Q, A any](ctx context.Context, call func(context.Context, ais.NodeID, Q) (A, error), from ais.NodeID, q Q) (A, error) {
	s, ok := ctx.Value(sourcesKey{}).(*sources)
	if !ok {
		return call(ctx, from, q)
	}
	var none A
	if _, silent := s.silent.Load(from); silent {
		return none, silence(from)
	}
	settings := s.settings()
	if settings.Compress {
		ctx = compress.Request(ctx)
	}
	if settings.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, settings.Timeout, ErrSilent)
		defer cancel()
	}
	reply, err := call(ctx, from, q)
	if err == nil || !errors.Is(context.Cause(ctx), ErrSilent) {
		return reply, err
	}
	if _, known := s.silent.LoadOrStore(from, true); !known {
		s.logger.Warn("backfill source does not answer", "node", from, "waited", settings.Timeout)
	}
	return none, silence(from)
}

func silence(from ais.NodeID) error {
	return ais.Errorf(ais.Unavailable, "node %s: %w", from, ErrSilent)
}
