package replicate

import (
	"context"
	"errors"
	"maps"
	"net/http/httptrace"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/tags"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
)

// destination is where the copies are. Its methods take local keys, and return errors that have a kind.
type destination struct {
	*remote.Client
	at    remote.Location
	trace *httptrace.ClientTrace // counts the writes that get no answer
	// literal is probeLiteral, asked once for a batch.
	literal func() (bool, error)
}

func (d destination) key(name string) string { return d.at.Prefix + name }

// writing returns the context for a request that changes an object.
func (d destination) writing(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(ctx, d.trace)
}

// stat returns nil if there is no copy.
func (d destination) stat(ctx context.Context, name string) (*copied, error) {
	info, err := d.StatObject(ctx, d.at.Bucket, d.key(name), minio.StatObjectOptions{})
	if err = d.Error(err); ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounObject {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return &copied{size: info.Size, etag: info.ETag, header: info.Headers, mark: parseMark(info.Headers.Get(markHeader))}, nil
}

func (d destination) remove(ctx context.Context, name string) error {
	if err := d.checkKey(name); err != nil {
		return err
	}
	return d.Error(d.RemoveObject(d.writing(ctx), d.at.Bucket, d.key(name), minio.RemoveObjectOptions{}))
}

var errResend = errors.New("the tags can only be sent with the object")

// retag gives a matching copy the tags of its object. minio-go reads and writes only tags of ASCII letters, digits and
// a few signs. Others travel in the header of an upload, so the mark tells whether they are current.
func (d destination) retag(ctx context.Context, o *object, there *copied) error {
	have, err := d.GetObjectTagging(ctx, d.at.Bucket, d.key(o.Name), minio.GetObjectTaggingOptions{})
	_, unreadable := errors.AsType[tags.Error](err)
	switch {
	case unreadable && there.mark.tags == o.mark.tags, remote.Code(err) == "NotImplemented" && len(o.tags) == 0:
		return nil
	case err != nil && !unreadable:
		return d.Error(err)
	case err == nil && maps.Equal(have.ToMap(), o.tags):
		return nil
	case len(o.tags) == 0:
		return d.Error(d.RemoveObjectTagging(d.writing(ctx), d.at.Bucket, d.key(o.Name), minio.RemoveObjectTaggingOptions{}))
	}
	want, err := tags.MapToObjectTags(o.tags)
	if err != nil {
		return errResend
	}
	return d.Error(d.PutObjectTagging(d.writing(ctx), d.at.Bucket, d.key(o.Name), want, minio.PutObjectTaggingOptions{}))
}

// list returns up to limit keys after one. Fewer mean that there are no more.
func (d destination) list(ctx context.Context, after string, limit int) (names []string, err error) {
	options := minio.ListObjectsOptions{Prefix: d.at.Prefix, Recursive: true, MaxKeys: limit}
	if after != "" {
		options.StartAfter = d.key(after)
	}
	for o := range d.ListObjectsIter(ctx, d.at.Bucket, options) {
		if o.Err != nil {
			return nil, d.Error(o.Err)
		}
		name, inside := strings.CutPrefix(o.Key, d.at.Prefix)
		if inside && name == "" { // the directory marker of the prefix
			continue
		}
		if !inside || name <= after {
			return nil, ais.Errorf(ais.Invalid, "remote %q lists the key %.100q out of order", d.Name, o.Key)
		}
		if names, after = append(names, name), name; len(names) == limit {
			break
		}
	}
	return names, context.Cause(ctx) // minio-go ends a canceled listing without an error
}
