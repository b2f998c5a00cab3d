package serverimport

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/minioiam"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/userinput"
)

// namedMax is how many objects of a bucket a report names for one kind of trouble.
const namedMax = 100

// Read has the cluster describe a remote. It lists every version of the named buckets, or of all if none is named. progress may be nil.
func Read(ctx context.Context, c *api.Client, remote string, names []string, progress func(Progress)) (*Inventory, error) {
	began := time.Now()
	source := api.RemoteServer{Client: c, Remote: remote}
	list, err := persist(ctx, source.Buckets)
	if err != nil {
		return nil, err
	}
	chosen, others, err := choose(list.Buckets, names)
	if err != nil {
		return nil, fmt.Errorf("remote %s: %w", remote, err)
	}
	readers := make([]*bucketReader, len(chosen))
	meter := newMeter(progress, len(readers))
	for i, name := range chosen {
		readers[i] = &bucketReader{source: source, meter: meter, bucket: Bucket{Name: name}}
	}
	err = flow.Each(ctx, bucketsAtOnce, readers, func(ctx context.Context, r *bucketReader) error {
		err := r.read(ctx)
		meter.change(StepRead, r.bucket.Name, func(p *Progress) { p.Buckets++ })
		return err
	})
	if err != nil {
		return nil, err
	}
	inventory, found := &Inventory{MinIO: list.MinIO, Others: others, Listing: time.Since(began)}, notes{}
	for _, r := range readers {
		found = append(found, r.notes...)
		if !r.denied {
			inventory.Buckets = append(inventory.Buckets, r.bucket)
		}
	}
	if list.MinIO {
		found.add("server", remote, "MinIO does not list a key such as report/q1 while the object report exists, so such keys are not copied: look for them on its drives")
		inventory.IAM, err = readIAM(ctx, source, &found)
	} else {
		found.add("server", remote, "it is not MinIO, so its users, groups, policies, keys, ACLs and quotas cannot be read: only administrators get access to its buckets")
	}
	inventory.Notes = found
	return inventory, err
}

// choose divides the buckets of a source into those that are named and the others. No name means all.
func choose(all, names []string) (chosen, others []string, _ error) {
	for _, name := range names {
		if !slices.Contains(all, name) {
			return nil, nil, ais.NounErrorf(ais.NotFound, ais.NounBucket, "it lists no bucket %q%s", name, userinput.Suggest(name, all, "leave out the names to see all"))
		}
	}
	for _, name := range all {
		if len(names) == 0 || slices.Contains(names, name) {
			chosen = append(chosen, name)
		} else {
			others = append(others, name)
		}
	}
	return chosen, others, nil
}

func readIAM(ctx context.Context, source api.RemoteServer, found *notes) (*minioiam.Export, error) {
	users, err := persist(ctx, source.Users)
	if ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.Invalid) {
		found.add("server", source.Remote, "its users, groups, policies and keys cannot be read: %v", err)
		found.add("server", source.Remote, "it may have further buckets, which the remote's key may not list")
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if users.Withheld != "" {
		found.add("server", source.Remote, "the remote's key is not MinIO's root key, so that key, root's service accounts and the buckets that it may not list are left out")
	}
	export, err := minioiam.ReadZip(users.Export)
	if err != nil {
		found.add("server", source.Remote, "its users, groups, policies and keys cannot be read: %v", err)
		return nil, nil
	}
	export.Root = users.Root
	return export, nil
}

// bucketReader describes one bucket of a remote.
type bucketReader struct {
	source api.RemoteServer
	meter  *meter
	bucket Bucket
	notes  notes
	denied bool // it cannot be listed
}

func (r *bucketReader) read(ctx context.Context) error {
	err := r.readSettings(ctx)
	if err == nil {
		err = r.count(ctx)
	}
	if ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.Invalid) || ais.IsKind(err, ais.NotFound) {
		r.denied = true
		r.notes.add("bucket", r.bucket.Name, "not imported: %v", err)
		return nil
	}
	return err
}

func (r *bucketReader) readSettings(ctx context.Context) error {
	b, err := persist(ctx, func(ctx context.Context) (*api.RemoteBucket, error) { return r.source.Bucket(ctx, r.bucket.Name) })
	if err != nil {
		return err
	}
	r.bucket.Settings = map[Setting][]byte{}
	r.bucket.Unreadable = map[Setting]string{}
	for name, text := range b.Settings {
		r.bucket.Settings[Setting(name)] = []byte(text)
	}
	for name, why := range b.Unreadable {
		r.bucket.Unreadable[Setting(name)] = why
	}
	for _, omission := range b.Omissions {
		r.notes.add("bucket", r.bucket.Name, "%s", omission)
	}
	return nil
}

func (r *bucketReader) count(ctx context.Context) error {
	obstacles, classed := 0, 0
	for v, err := range sourceVersions(ctx, r.source, r.bucket.Name) {
		if err != nil {
			return err
		}
		if v.Deleted {
			r.bucket.Markers++
			continue
		}
		r.bucket.Versions++
		r.bucket.Bytes += v.Size
		r.meter.change(StepRead, r.bucket.Name, func(p *Progress) { p.Bytes += v.Size })
		if v.StorageClass != "" {
			classed++
		}
		if v.Obstacle == "" {
			continue
		}
		obstacles++
		if obstacles <= namedMax {
			r.notes.add("object", r.bucket.Name+"/"+v.Name, "not imported: %s", v.Obstacle)
		}
	}
	if obstacles > namedMax {
		r.notes.add("bucket", r.bucket.Name, "%d further versions cannot be imported", obstacles-namedMax)
	}
	if classed > 0 {
		r.notes.add("bucket", r.bucket.Name, "%d versions lose their storage class", classed)
	}
	return nil
}

// sourceVersions lists a bucket of the source.
func sourceVersions(ctx context.Context, source api.RemoteServer, bucket string) iter.Seq2[api.RemoteVersion, error] {
	return func(yield func(api.RemoteVersion, error) bool) {
		for cursor := ""; ; {
			page, err := persist(ctx, func(ctx context.Context) (*api.RemoteVersionPage, error) { return source.Versions(ctx, bucket, cursor) })
			if err != nil {
				yield(api.RemoteVersion{}, err)
				return
			}
			for _, v := range page.Versions {
				if !yield(v, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			cursor = page.Next
		}
	}
}
