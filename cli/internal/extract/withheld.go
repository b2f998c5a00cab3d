package extract

import (
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/plural"
)

// listWithheld reports the objects that writeWithheld would write.
func (x *extraction) listWithheld(ctx context.Context, buckets []bucket) error {
	return x.eachWithheld(ctx, buckets, func(o Object, _ ais.ObjectReader) Result { return Result{Object: o} })
}

// writeWithheld writes the objects that only a returning disk had, as old versions.
func (x *extraction) writeWithheld(ctx context.Context, buckets []bucket, folders map[ais.BucketID]folder) error {
	return x.eachWithheld(ctx, buckets, func(o Object, stored ais.ObjectReader) Result {
		t := task{Object: o, path: folders[o.bucketID].accepted(pathOf(&o, false))}
		x.reporter.Planned(o.Size)
		existed, err := folders[o.bucketID].write(&t, x.reporter.Copied, func(out *output) error { return x.readWithheld(ctx, stored, out) })
		if existed {
			x.reporter.Copied(o.Size)
		}
		return Result{Object: o, Path: t.path, Existed: existed, Err: err}
	})
}

func (x *extraction) readWithheld(ctx context.Context, r ais.ObjectReader, out *output) (err error) {
	if len(r.Object().Attributes.Encryption) > 0 {
		r, err = x.decrypt(r)
		if err != nil {
			return err
		}
	}
	return r.WriteRange(ctx, out, 0, r.Object().Size)
}

// eachWithheld reports what visit makes of each wanted object that is withheld. None is current.
func (x *extraction) eachWithheld(ctx context.Context, buckets []bucket, visit func(Object, ais.ObjectReader) Result) error {
	names := map[ais.BucketID]string{}
	for _, b := range buckets {
		names[b.id] = b.name
	}
	found := 0
	for stored, err := range x.sources.Withheld() {
		if err != nil {
			x.reporter.Warn("cannot read a withheld object: " + err.Error())
			continue
		}
		o := stored.Object()
		selects := func(prefix string) bool { return strings.HasPrefix(o.Name, prefix) }
		if names[o.Bucket] == "" || !slices.ContainsFunc(x.disjointPrefixes(), selects) {
			continue
		}
		version := o.Version
		if version == ais.NullVersion {
			version = ais.VersionID(o.Created) // a key can have several null versions here
		}
		result := visit(Object{Bucket: names[o.Bucket], Key: o.Name, Version: version, Size: o.Size, ModifiedUnix: o.ModifiedUnix, bucketID: o.Bucket}, stored)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if x.Attributes {
			result.Attributes = &o.Attributes
		}
		x.done(result)
		found++
	}
	if found > 0 {
		x.reporter.Warn("included as old versions: " + plural.Of(found, "withheld object") +
			", which only a returning disk had. The other replicas had deleted or lost them")
	}
	return nil
}
