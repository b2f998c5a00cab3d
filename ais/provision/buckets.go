package provision

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

func (p *Provisioner) applyBuckets(ctx context.Context) error {
	for _, b := range p.plan.Buckets {
		if !p.due(bucketVariable(b.Name)) {
			continue
		}
		if err := p.createBucket(ctx, b); err != nil {
			return err
		}
	}
	return nil
}

// applyFolders creates the bucket of each empty folder that it has not seen before. A folder is forgotten when it goes.
func (p *Provisioner) applyFolders(ctx context.Context) error {
	if p.plan.Folders == nil {
		return nil
	}
	all, empty, err := p.plan.Folders.Scan()
	if err != nil {
		return err
	}
	if p.record.lost {
		p.record.Folders = empty
		p.record.lost = false
	}
	for _, name := range empty {
		if slices.Contains(p.record.Folders, name) {
			continue
		}
		if err := p.createBucket(ctx, Bucket{Name: name}); err != nil {
			return err
		}
	}
	p.record.Folders = slices.DeleteFunc(union(p.record.Folders, empty), func(name string) bool { return !slices.Contains(all, name) })
	return p.record.save()
}

// FollowFolders creates the buckets of the folders that appear after Apply, until ctx ends.
func (p *Provisioner) FollowFolders(ctx context.Context) error {
	if p.plan.Folders != nil {
		err := p.plan.Folders.Watch(ctx, func() {
			if err := p.persist(ctx, p.applyFolders); err != nil && ctx.Err() == nil {
				p.Log.Warn("cannot create the bucket of a folder", "err", err)
			}
		})
		if err != nil && ctx.Err() == nil {
			p.Log.Warn("new folders become buckets only at the next start", "err", err)
		}
	}
	<-ctx.Done()
	return nil
}

func (p *Provisioner) createBucket(ctx context.Context, wanted Bucket) error {
	view := p.State.View()
	if _, exists := view.Bucket(wanted.Name); exists {
		return nil
	}
	b := ais.Bucket{Name: wanted.Name, Owner: access.RootID, Region: view.Config().Get(control.S3Region).Text()}
	if wanted.Policy != "" {
		b.Properties = map[string]string{access.PolicyProperty: wanted.Policy}
	}
	switch _, err := p.Buckets.CreateBucket(ctx, b); {
	case ais.IsKind(err, ais.Exists):
		return nil
	case err != nil:
		return ais.Errorf(ais.KindOf(err), "create bucket %s: %w", b.Name, err)
	}
	p.audit("CreateBucket", map[string]string{"bucket": b.Name})
	p.Log.Info("bucket created", "bucket", b.Name, "public", wanted.Policy != "")
	return nil
}
