package replicate

import (
	"context"
	"net/http"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/replicamark"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/remote"
)

// singleMax is the size above which an object that has no parts is sent in parts.
const singleMax = 64 << 20

// upload sends one object, whose plain bytes r has. It keeps the parts of a multipart object if the store allows them, and
// with them the ETag.
func (s *sender) upload(ctx context.Context, o *object, r ais.ObjectReader, guard http.Header) error {
	t := remote.Transfer{Key: s.to.key(o.Name), Conditions: guard, Object: r, Size: o.Size, Parts: ownParts(r), Trace: s.to.trace,
		Pace: func(bytes int64) error { return s.pace(ctx, bytes) }, Alive: s.checkBound}
	if t.Parts != nil {
		err := s.send(ctx, o, t, true)
		if !refused(err) || even(t.Parts) {
			return err
		}
	}
	t.Parts = nil
	if o.Size > singleMax {
		t.Parts = remote.Split(o.Size)
	}
	return s.send(ctx, o, t, t.Parts == nil)
}

// ownParts returns the sizes of an object's parts, or nil if it has none that S3 allows.
func ownParts(r ais.ObjectReader) (parts []int64) {
	count := r.Object().PartCount
	for n := 1; n <= count; n++ {
		_, size, ok := r.Part(n)
		if !ok || size > ais.PartMax || size < ais.PartMin && n < count {
			return nil
		}
		parts = append(parts, size)
	}
	return parts
}

// even reports whether only the last part differs from the others, by being smaller. Cloudflare R2 takes no other parts.
func even(parts []int64) bool {
	last := len(parts) - 1
	return parts[last] <= parts[0] && !slices.ContainsFunc(parts[:last], func(size int64) bool { return size != parts[0] })
}

// send marks the copy with the ETag that it is to get. That takes a pass over the object, unless the transfer keeps its layout
// and its own ETag follows from its bytes.
func (s *sender) send(ctx context.Context, o *object, t remote.Transfer, sameLayout bool) (err error) {
	a := &o.Attributes
	etag := a.ETag
	foreign := len(a.Imported) > 0 && etag.Parts > 0 // an import keeps a multipart ETag of any origin
	if !sameLayout || int(etag.Parts) != len(t.Parts) || !sse.TellsMD5(a.Encryption) || foreign {
		if etag, err = t.ETag(ctx); err != nil {
			return err
		}
	}
	t.Header = o.request(etag)
	if t.Parts == nil {
		t.MD5 = etag.Sum
	} else {
		s.to.abortUploads(ctx, t.Key)
	}
	_, err = s.to.As(replicamark.Agent).Send(ctx, t)
	return err
}

// abortUploads removes what a runner that died has left of a key. A failure costs only space.
func (d destination) abortUploads(ctx context.Context, key string) {
	for old, err := range d.Uploads(ctx, key) {
		if err != nil || old.Key != key {
			break
		}
		_ = d.Abort(ctx, key, old.ID)
	}
}
