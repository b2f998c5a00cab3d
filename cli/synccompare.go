package cli

import (
	"context"
	"crypto/md5"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

const (
	// timeMetadata is the user metadata in which sync records the modification time of an uploaded file.
	timeMetadata = "mtime"
	// alwaysHashMax is the size up to which a file is compared by content even if its time is unchanged. Build systems
	// give all files one fixed time, and reading so little costs about as much as a request.
	alwaysHashMax = 1 << 20
)

// formatFileTime gives Unix seconds with nine decimals.
func formatFileTime(t time.Time) string { return fmt.Sprintf("%d.%09d", t.Unix(), t.Nanosecond()) }

// unchanged reports whether two items of equal size have the same content. In doubt it says no.
func (r *route) unchanged(ctx context.Context, p syncPair) (bool, error) {
	from, to := r.from.join(p.source.name), r.to.join(p.source.name)
	switch {
	case p.source.kind == hiddenItem:
		return true, r.checkMarker(ctx, p.source)
	case p.source.size == 0:
		return true, nil
	case from.local():
		return r.fileMatches(ctx, from.path, p.source, to.location, p.destination)
	case to.local():
		return r.fileMatches(ctx, to.path, p.destination, from.location, p.source)
	case p.source.etag == p.destination.etag:
		return true, nil
	}
	source, err := r.describe(ctx, from.location)
	if source == nil {
		return false, err
	}
	destination, err := r.describe(ctx, to.location)
	if destination == nil {
		return false, err
	}
	return objectsMatch(source, destination, !p.destination.modified.Before(p.source.modified)), nil
}

// describe returns nil without an error if the object is gone or may not be read.
func (r *route) describe(ctx context.Context, at location) (*client.Details, error) {
	d, err := r.remote.Describe(ctx, at.bucket, at.name, "")
	if ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.NotFound) || ais.IsKind(err, ais.Precondition) {
		return nil, nil
	}
	return d, err
}

// hidesDigest reports whether the ETag of an object says nothing about its content.
func hidesDigest(d *client.Details) bool {
	return d.Encryption == client.SSEKMS || d.Encryption == client.SSEC
}

// objectsMatch compares two objects of equal size whose ETags differ.
func objectsMatch(source, destination *client.Details, destinationIsNewer bool) bool {
	algorithm, _, known := strings.Cut(source.Checksum, ":")
	switch {
	case known && strings.HasPrefix(destination.Checksum, algorithm+":"):
		return source.Checksum == destination.Checksum
	case !hidesDigest(source) && !hidesDigest(destination) && source.Parts+destination.Parts == 0:
		return false
	}
	// A copy keeps the metadata, so a destination with other metadata is not a copy of this source.
	return destinationIsNewer && source.Metadata[timeMetadata] == destination.Metadata[timeMetadata]
}

// fileMatches compares a file with an object of the same size.
func (r *route) fileMatches(ctx context.Context, path string, file item, at location, object item) (bool, error) {
	tag, _ := ais.ParseETag(object.etag)
	small, downloaded := file.size <= alwaysHashMax, file.modified.Equal(object.modified)
	if !small && downloaded {
		return true, nil
	}
	hashed := small && tag.Parts == 0
	if hashed {
		if same, err := hasETag(ctx, path, tag, file.size); same || err != nil {
			return same, err
		}
	}
	d, err := r.describe(ctx, at)
	switch {
	case err != nil:
		return false, err
	case d == nil:
		d = &client.Details{} // the ETag of the listing is all there is
	}
	sameTime := downloaded || d.Metadata[timeMetadata] == formatFileTime(file.modified)
	switch {
	case hidesDigest(d):
		return sameTime, nil
	case hashed:
		return false, nil
	case sameTime && !small:
		return true, nil
	case tag.Parts == 0:
		return hasETag(ctx, path, tag, file.size)
	}
	return hasETag(ctx, path, tag, d.PartSize)
}

// hasETag reports whether a file, uploaded in parts of partSize bytes, would get an ETag.
func hasETag(ctx context.Context, path string, want ais.ETag, partSize int64) (bool, error) {
	if partSize <= 0 {
		return false, nil
	}
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }() // it was only read

	defer context.AfterFunc(ctx, func() { _ = file.Close() })() // ends a long read
	var sums []byte
	for {
		h := md5.New()
		n, err := io.Copy(h, io.LimitReader(file, partSize))
		if err != nil {
			return false, err
		}
		if n == 0 {
			break
		}
		sums = h.Sum(sums)
	}
	if want.Parts == 0 {
		return string(sums) == string(want.Sum[:]), nil
	}
	return ais.ETag{Sum: md5.Sum(sums), Parts: uint32(len(sums) / md5.Size)} == want, nil
}
