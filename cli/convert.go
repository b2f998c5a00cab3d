package cli

import (
	"context"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
)

// waitConvert waits until no bucket is changing its policy. The buckets decide, because a short job can end before the wait begins.
func waitConvert(ctx context.Context, s Surroundings, g *globals, r *remote) (last *api.Xaction, said string, err error) {
	for idle := 1; ; idle++ {
		switch job, _, err := waitJobs(ctx, s, g, r, xact.Convert); {
		case err == nil:
			last, idle = job, 0
		case !ais.IsKind(err, ais.NotFound):
			return nil, "", err
		}
		buckets, err := r.Buckets(ctx)
		if err != nil {
			return nil, "", err
		}
		switch i := slices.IndexFunc(buckets, func(b api.Bucket) bool { return b.Converting }); {
		case i < 0:
			return last, "no bucket is changing its policy", nil
		case idle == waitSure:
			return nil, "", ais.Errorf(ais.Precondition, "bucket %q is not converted and no convert job runs: run 'ais start convert %[1]s'", buckets[i].Name)
		case flow.Sleep(ctx, waitEvery) != nil:
			return nil, "", ctx.Err()
		}
	}
}
