package cache

import (
	"context"
	"io"
	"net/http"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

const encryptionHeader = "X-Amz-Server-Side-Encryption"

// usesKMS reports whether somebody has chosen a key for an object. Amazon S3 encrypts all others with its own.
func usesKMS(h http.Header) bool { return strings.HasPrefix(h.Get(encryptionHeader), "aws:kms") }

// store writes a copy, without an event. The caller has the key. describe is called once the body has been read. The copy is
// encrypted if the bucket says so, or if encrypt is set.
func (h *home) store(ctx context.Context, at *backend, key string, size int64, body io.Reader, encrypt bool, describe func() (*ais.Object, error)) (*ais.Object, error) {
	c, b := h.cache, at.bucket
	switch limit := b.CopyLimit(); {
	case limit > 0 && size > limit:
		return nil, ais.Errorf(ais.Exhausted, "it is larger than the limit of bucket %q", b.Name)
	case c.removing(b):
		return nil, ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q is being removed", b.Name)
	}
	envelope, err := c.config.Envelopes.NewEnvelope(ctx, b, false, encrypt)
	if err != nil {
		return nil, err
	}
	if envelope != nil {
		secret, err := c.config.Envelopes.OpenEnvelope(envelope)
		if err != nil {
			return nil, err
		}
		defer secret.Wipe()
		encrypted := sse.NewBody(body, secret)
		encrypted.Name(ais.WriteID{})
		body = encrypted
	}
	put := &ais.PutRequest{Bucket: b, Name: key, Size: size, Body: body}
	put.Seal = func() (a ais.Attributes, err error) {
		o, err := describe()
		if err != nil {
			return a, err
		}
		a, put.ModifiedUnix = o.Attributes, o.ModifiedUnix
		a.Encryption, a.Imported = envelope, at.mark.encode()
		return a, at.unchanged()
	}
	return h.Target.Put(ctx, put)
}

// unchanged fails if the bucket has got another backend, or if another home may have changed the key.
func (at *backend) unchanged() error {
	view := at.cache.config.State.View()
	if b, ok := view.BucketByID(at.bucket.ID); !ok || sourceOf(view, b) != at.mark.source || view.Map().Version() != at.under {
		return ais.Errorf(ais.StaleMap, "the cluster map or the backend changed during the transfer")
	}
	return nil
}

// copyOf returns nil if a key has no copy.
func (c *Cache) copyOf(ctx context.Context, b *ais.Bucket, key string) (*ais.Object, error) {
	h, err := c.own()
	if err != nil {
		return nil, err
	}
	o, err := h.Target.Stat(ctx, b, key, nil)
	if err != nil {
		if ais.IsKind(err, ais.NotFound) {
			err = nil
		}
		return nil, err
	}
	if _, ok := markOf(o); ok {
		return o, nil
	}
	return nil, nil
}

// drop deletes the copy of a key on all replicas, and sends no event. The copy must not be newer than a stamp, unless that is zero.
func (h *home) drop(ctx context.Context, b *ais.Bucket, key string, notAfter ais.Stamp) error {
	_, err := h.unlimited.Delete(ctx, &ais.DeleteRequest{Bucket: b, Name: key, CopyOnly: true, Condition: ais.Condition{IfNotAfter: notAfter}})
	return err
}

// overtaken reports whether drop has found a newer copy.
func overtaken(err error) bool { return ais.IsKind(err, ais.Precondition) && ais.NounOf(err) == "" }
