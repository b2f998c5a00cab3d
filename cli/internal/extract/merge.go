package extract

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/mountpath/volume"
)

// Object is one version.
type Object struct {
	Bucket       string
	Key          string
	Version      ais.VersionID
	Current      bool
	InDoubt      bool // it may have been overwritten or deleted
	Size         int64
	ModifiedUnix int64 // milliseconds

	bucketID ais.BucketID
	disks    []*offline.Disk // that have its bytes
}

// pageKeys is how many keys are read from an index at once.
const pageKeys = 256

// cursor reads the rows of a bucket on one disk, in the order of their keys.
type cursor struct {
	disk    *offline.Disk
	request volume.RawListRequest
	page    []volume.RawEntry
	ended   bool
}

// fill makes the page empty only at the end. A disk that fails ends there, and Sources.Gaps names it.
func (c *cursor) fill(ctx context.Context) {
	for len(c.page) == 0 && !c.ended {
		var next string
		var more bool
		err := c.disk.Read(ctx, func(st *volume.Store) (err error) {
			c.page, next, more, err = st.ListRaw(c.request)
			return err
		})
		c.request.After = next
		c.ended = err != nil || !more
	}
}

// row is what one disk has of one version.
type row struct {
	*volume.RawEntry
	disk *offline.Disk
}

// eachKey calls visit with the wanted versions of each key that has any, in the order of the keys.
func (x *extraction) eachKey(ctx context.Context, b bucket, visit func([]Object) error) error {
	for _, prefix := range x.disjointPrefixes() {
		if err := x.eachKeyBelow(ctx, b, prefix, visit); err != nil {
			return err
		}
	}
	return nil
}

func (x *extraction) eachKeyBelow(ctx context.Context, b bucket, prefix string, visit func([]Object) error) error {
	var cursors []*cursor
	for _, d := range x.sources.Disks {
		cursors = append(cursors, &cursor{disk: d, request: volume.RawListRequest{Bucket: b.id, Prefix: prefix, Versions: true, Limit: pageKeys}})
	}
	doubts := findDoubts(ctx, x.sources, b, prefix)
	var rows []row
	for ctx.Err() == nil {
		for _, c := range cursors {
			c.fill(ctx)
		}
		if cursors = slices.DeleteFunc(cursors, func(c *cursor) bool { return len(c.page) == 0 }); len(cursors) == 0 {
			break
		}
		key := slices.MinFunc(cursors, func(a, b *cursor) int { return cmp.Compare(a.page[0].Item.Name, b.page[0].Item.Name) }).page[0].Item.Name
		rows = rows[:0]
		for _, c := range cursors {
			for ; len(c.page) > 0 && c.page[0].Item.Name == key; c.page = c.page[1:] {
				rows = append(rows, row{&c.page[0], c.disk})
			}
		}
		objects := doubts.judge(ctx, key, rows, merge(b.name, rows, x.Versions))
		if len(objects) > 0 {
			if err := visit(objects); err != nil {
				return err
			}
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	for _, result := range doubts.lost() {
		x.done(result)
	}
	return nil
}

// merge decides what a key holds, by the rule of the replicas: of each version the record with the highest stamp counts,
// and the version that was created last is the current one.
//
// For example, disk A has the versions 1 and 2, and disk B has 1 and a tombstone of 2. Version 1 is then current, and can be
// read from both. If B had a delete marker 3 instead, the key would have no current object.
func merge(bucket string, rows []row, versions bool) (objects []Object) {
	slices.SortStableFunc(rows, func(a, b row) int {
		return cmp.Or(ais.Stamp(a.Item.Version).Compare(ais.Stamp(b.Item.Version)), b.Item.Modified.Compare(a.Item.Modified))
	})
	var live [][]row // each has the rows of one version, the newest first
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].Item.Version == rows[0].Item.Version {
			n++
		}
		if rows[0].Item.Kind != volume.ItemTombstone {
			live = append(live, rows[:n])
		}
		rows = rows[n:]
	}
	slices.SortStableFunc(live, func(a, b []row) int { return b[0].Item.Created.Compare(a[0].Item.Created) })
	for i, copies := range live {
		newest := copies[0]
		if i > 0 && !versions || newest.Item.Kind == volume.ItemMarker || ais.IsCachePlaceholder(newest.Entry.StorageClass) {
			continue
		}
		o := Object{Bucket: bucket, Key: newest.Item.Name, Version: newest.Item.Version, Current: i == 0,
			Size: newest.Entry.Size, ModifiedUnix: newest.Entry.ModifiedUnix, bucketID: newest.Item.Bucket}
		for _, c := range copies {
			// An older record of the same write lacks only a change of tags or the like.
			if c.Item.Kind == volume.ItemEntry && c.Item.Created == newest.Item.Created && c.Entry.ETag == newest.Entry.ETag {
				o.disks = append(o.disks, c.disk)
			}
		}
		objects = append(objects, o)
	}
	return objects
}
