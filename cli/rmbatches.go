package cli

import (
	"cmp"
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// batchesAtOnce keeps the cluster busy while the next page is listed. More would only delay other clients, and Ctrl-C.
const batchesAtOnce = 4

// deleteBatches deletes listed keys of one bucket, many with each request. Every key then goes to remover.queueKey, which
// sends single requests for what a batch has left. So counts and errors are those of single deletes.
type deleteBatches struct {
	rm      *remover
	bucket  string
	running errgroup.Group
	started bool

	keys     []*doomedKey // of the next batch
	versions int          // of these keys
}

func newDeleteBatches(rm *remover, bucket string) *deleteBatches {
	d := &deleteBatches{rm: rm, bucket: bucket}
	d.running.SetLimit(min(rm.parallel, batchesAtOnce))
	return d
}

func (d *deleteBatches) add(ctx context.Context, key *doomedKey) error {
	if d.rm.dryRun || d.rm.erase { // only the REST API erases
		return d.rm.queueKey(key)
	}
	d.keys = append(d.keys, key)
	d.versions += len(key.left)
	if d.versions < client.DeleteAllMax {
		return nil
	}
	return d.start(ctx)
}

// finish returns when all keys have been queued.
func (d *deleteBatches) finish(ctx context.Context) error {
	return cmp.Or(d.start(ctx), d.running.Wait())
}

// start sends a batch. The first runs alone, so that a command that gives up because nothing works has deleted nothing.
func (d *deleteBatches) start(ctx context.Context) error {
	keys := d.keys
	d.keys, d.versions = nil, 0
	if !d.started {
		d.started = true
		return d.run(ctx, keys)
	}
	d.running.Go(func() error { return d.run(ctx, keys) })
	return context.Cause(ctx)
}

func (d *deleteBatches) run(ctx context.Context, keys []*doomedKey) error {
	for next := keys; len(next) > 1; {
		next = d.deleteOldest(ctx, next)
	}
	// The deleted keys count first, or some refusals would pass for the failure of all.
	slices.SortStableFunc(keys, func(a, b *doomedKey) int { return cmp.Compare(len(a.left), len(b.left)) })
	for _, key := range keys {
		if err := d.rm.queueKey(key); err != nil {
			return err
		}
	}
	return nil
}

// deleteOldest deletes one version of each key, because a request has no order. It returns the keys to go on with.
func (d *deleteBatches) deleteOldest(ctx context.Context, keys []*doomedKey) (next []*doomedKey) {
	oldest := make([]client.Deletion, len(keys))
	for i, key := range keys {
		oldest[i] = client.Deletion{Name: key.name, Version: key.left[len(key.left)-1]}
	}
	deleted, err := d.rm.remote.DeleteAll(ctx, d.bucket, oldest)
	for i, key := range keys {
		key.unsure = ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.Internal)
		if !deleted[oldest[i]] {
			continue
		}
		key.left = key.left[:len(key.left)-1]
		if len(key.left) > 0 {
			next = append(next, key)
		}
	}
	return next
}
