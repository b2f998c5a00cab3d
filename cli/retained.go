package cli

import (
	"context"
	"io"
	"sync"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// Without --scan, a command reads at most glancePages of each bucket, and for glanceMax in all.
const (
	glancePages = 10
	glanceMax   = 5 * time.Second

	retainedReaders = 4 // buckets that are read at once
)

const scanHelp = "Read all noncurrent versions, however long that takes"

// retainedScan says how much of a bucket is read to find what undo and snapshots keep.
type retainedScan struct {
	complete bool // all noncurrent versions
	sizes    bool // also all current ones
}

// measure returns the sums by bucket. A sum whose Next is set is a lower bound.
func (s retainedScan) measure(ctx context.Context, stderr io.Writer, r *remote, buckets []string) (map[string]*api.Retained, error) {
	if s.complete || s.sizes {
		sums, err := s.readAll(ctx, r, buckets)
		return sums, needsPermission(err, "measure what undo and snapshots keep", "s3:ListBucketVersions")
	}
	limited, cancel := context.WithTimeout(ctx, glanceMax)
	defer cancel()
	sums, err := s.readAll(limited, r, buckets)
	late := limited.Err() != nil
	partial := false
	for _, sum := range sums {
		partial = partial || sum.Next != ""
	}
	switch {
	case late || partial:
		notice(stderr, "Not all noncurrent versions were read. Add --scan for complete figures.")
	case err != nil && !isAccessDenied(err):
		notice(stderr, "Cannot measure what undo and snapshots keep: %v", err)
	}
	return sums, ctx.Err()
}

// readAll goes on after a bucket has failed, and returns one of the errors with what it could read.
func (s retainedScan) readAll(ctx context.Context, r *remote, buckets []string) (sums map[string]*api.Retained, failure error) {
	sums = map[string]*api.Retained{}
	var mu sync.Mutex
	flow.All(retainedReaders, buckets, func(_ int, bucket string) {
		sum, err := s.read(ctx, r, bucket)
		mu.Lock()
		defer mu.Unlock()
		if err == nil || sum.Next != "" {
			sums[bucket] = sum
		}
		if err != nil {
			failure = err
		}
	})
	return sums, failure
}

func (s retainedScan) read(ctx context.Context, r *remote, bucket string) (*api.Retained, error) {
	sum := new(api.Retained)
	for pages := 1; ; pages++ {
		err := r.AddRetained(ctx, bucket, s.sizes, sum)
		enough := pages == glancePages && !s.complete && !s.sizes
		if err != nil || sum.Next == "" || enough {
			return sum, err
		}
	}
}

// retainedCells shows some figures of a sum, which may be nil.
func retainedCells(g *globals, sum *api.Retained, figures func(api.Retained) []int64) (cells []string) {
	if sum == nil {
		for range figures(api.Retained{}) {
			cells = append(cells, "-")
		}
		return cells
	}
	atLeast := ""
	if sum.Next != "" {
		atLeast = ">="
	}
	for _, n := range figures(*sum) {
		cells = append(cells, atLeast+g.units.size(n))
	}
	return cells
}
