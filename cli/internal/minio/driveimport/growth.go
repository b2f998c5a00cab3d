//go:build linux

package driveimport

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/mountpath/volume"
)

// Padding estimates by how much the objects of a bucket grow apart from compression. Each extent takes one block more than
// its content, and each version frees about two of MinIO's.
func Padding(b miniodrive.Bucket) int64 {
	const block = 4 << 10
	return max(0, b.Bytes/(ais.ExtentMax/block)-2*block*b.Versions)
}

// FitsRecompressed reports whether the objects that MinIO has compressed grow by at most limit bytes at every point of a
// move into buckets with compression. MinIO finds repeats within 1 MiB and ais within 64 KiB, so only a trial can tell.
//
// It compresses them in the order of the move, until the rest would fit even without compression. progress gets the
// number of keys that it has passed.
func FitsRecompressed(ctx context.Context, drive *miniodrive.Drive, buckets []miniodrive.Bucket, limit int64, progress func(keys int64)) (bool, error) {
	t := trial{drive: drive, sizer: volume.NewSizer(), room: limit}
	for _, b := range buckets {
		t.untried += max(b.Saved, 0)
	}
	var keys int64
	for _, b := range buckets {
		if b.Saved <= 0 {
			continue
		}
		if b.Settings["encryption"] != nil { // encrypted content does not shrink
			t.count(b.Saved, b.Saved)
			continue
		}
		for cursor := drive.List(b.Name, "", ""); !t.decided(); {
			o, err := nextKey(ctx, cursor)
			if err != nil {
				return false, err
			}
			if o == nil {
				break
			}
			if err := t.try(o); err != nil {
				return false, err
			}
			keys++
			progress(keys)
		}
	}
	return t.room >= 0, nil
}

// trial is the state of FitsRecompressed.
type trial struct {
	drive   *miniodrive.Drive
	sizer   *volume.Sizer
	room    int64 // that is left for growth
	untried int64 // what MinIO saves in the objects that are still to come
}

func (t *trial) decided() bool { return t.room < 0 || t.untried <= t.room }

func (t *trial) count(saved, growth int64) {
	t.untried -= saved
	t.room -= growth
}

// try compresses the parts of a key that MinIO has compressed. A damaged part counts as uncompressed.
func (t *trial) try(o *miniodrive.Object) error {
	for i := range o.Versions {
		v := &o.Versions[i]
		var offset int64
		for _, part := range v.Parts {
			start := offset
			offset += part.Size
			if part.Saved() == 0 {
				continue
			}
			err := t.drive.WriteRange(t.sizer, o, v, start, part.Size)
			savedHere := part.Size - t.sizer.End()
			if ais.IsKind(err, ais.Corrupt) {
				savedHere = 0
			} else if err != nil {
				return err
			}
			t.count(part.Saved(), part.Saved()-savedHere)
		}
	}
	return nil
}
