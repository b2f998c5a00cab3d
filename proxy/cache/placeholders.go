package cache

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/localstore"
	"github.com/ais/ais/target/replica"
)

// Release 0.3.0 leaves a placeholder, an empty object, in place of some copies. It counts as no copy, and is deleted.

const (
	sweepRetry   = 2 * time.Second
	sweepWorkers = 32 // so that the deletes share disk syncs

	// sweptBase is an empty file in the node's directory. It says that the node has deleted its placeholders.
	sweptBase = "cache-swept"
)

func isPlaceholder(o *ais.Object) bool { return ais.IsCachePlaceholder(o.Attributes.StorageClass) }

// copiesOnly is a target whose placeholders do not exist for readers.
type copiesOnly struct{ localstore.Target }

var errNoCopy = ais.NounErrorf(ais.NotFound, ais.NounObject, "the key has no copy")

func (t copiesOnly) Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	r, err := t.Target.Open(ctx, b, key, v)
	if err == nil && isPlaceholder(r.Object()) && b.Cached() {
		_ = r.Close() // nothing was read
		return nil, errNoCopy
	}
	return r, err
}

func (t copiesOnly) Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error) {
	o, err := t.Target.Stat(ctx, b, key, v)
	if err == nil && isPlaceholder(o) && b.Cached() {
		return nil, errNoCopy
	}
	return o, err
}

// sweep is the one pass of a node over its copies.
type sweep struct {
	*home
	after    map[ais.BucketID]string // where a bucket continues after a failure
	finished map[ais.BucketID]bool
}

// sweepPlaceholders deletes the placeholders of this home's keys, unless the node has done that before.
// It misses a key that moves here during the pass. Such a placeholder stays until the key is read, written or evicted.
func (h *home) sweepPlaceholders(ctx context.Context) {
	config := &h.cache.config
	mark := filepath.Join(config.Dir, sweptBase)
	if _, err := config.FS.Stat(mark); err == nil {
		return
	}
	var view *control.View
	ready := func(v *control.View) bool {
		view = v
		self, ok := v.Map().Node(config.State.Self())
		return ok && self.State == cmap.Alive
	}
	s := sweep{home: h, after: map[ais.BucketID]string{}, finished: map[ais.BucketID]bool{}}
	for config.State.Await(ctx, ready) == nil {
		if s.run(ctx, view) == nil {
			_ = config.FS.WriteFileSync(mark, nil) // without it the next start repeats the pass
			return
		}
		if flow.Sleep(ctx, sweepRetry) != nil {
			return
		}
	}
}

func (s sweep) run(ctx context.Context, view *control.View) error {
	for _, b := range view.Buckets() {
		for b.Cached() && !s.finished[b.ID] {
			if err := s.nextPage(ctx, b, view.Map().Version()); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s sweep) nextPage(ctx context.Context, b *ais.Bucket, under ais.MapVersion) error {
	list := replica.ListHomed{Map: under, Request: ais.ListRequest{Bucket: b, After: s.after[b.ID], Limit: ais.ListLimitMax}}
	page, err := s.List(ctx, 0, &list)
	if err != nil {
		return err
	}
	placeholders := slices.DeleteFunc(page.Entries, func(e ais.ListEntry) bool { return !ais.IsCachePlaceholder(e.StorageClass) })
	err = flow.Each(ctx, sweepWorkers, placeholders, func(ctx context.Context, e ais.ListEntry) error {
		return s.sweepKey(ctx, b, e.Name)
	})
	if err != nil {
		return err
	}
	s.after[b.ID] = page.Next
	s.finished[b.ID] = !page.Truncated
	return nil
}

// sweepKey keeps what was written since the listing. That may be an object, if the bucket has lost its backend meanwhile.
func (h *home) sweepKey(ctx context.Context, b *ais.Bucket, key string) error {
	o, err := h.unlimited.Stat(ctx, b, key, nil)
	switch {
	case missing(err):
		return nil
	case err != nil || !isPlaceholder(o):
		return err
	}
	return h.drop(ctx, b, key, o.Modified)
}
