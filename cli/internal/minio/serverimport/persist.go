package serverimport

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

const (
	patience = 2 * time.Minute // with a cluster or source that does not answer
	pause    = 500 * time.Millisecond
)

func transient(err error) bool {
	return ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.StaleMap)
}

// persist repeats a step while a node restarts.
func persist[T any](ctx context.Context, step func(context.Context) (T, error)) (T, error) {
	var first time.Time
	for {
		result, err := step(ctx)
		if first.IsZero() {
			first = time.Now()
		}
		if !transient(err) || time.Since(first) > patience || flow.Sleep(ctx, pause) != nil {
			return result, err
		}
	}
}

// insist is persist for a step without a result.
func insist(ctx context.Context, step func(context.Context) error) error {
	_, err := persist(ctx, func(ctx context.Context) (struct{}, error) { return struct{}{}, step(ctx) })
	return err
}
