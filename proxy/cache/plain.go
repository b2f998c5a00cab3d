package cache

import (
	"bytes"
	"context"
	"io"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/remote"
)

// headerOf returns the headers that give a new object of the remote its attributes. An object that arrives encrypted asks
// the remote for the same method.
func headerOf(a *ais.Attributes) (http.Header, error) {
	h := remote.Header(a)
	if len(a.Encryption) == 0 {
		return h, nil
	}
	switch e, err := sse.Decode(a.Encryption); {
	case err != nil:
		return nil, err
	case e.Method == sse.Customer:
		return nil, ais.Errorf(ais.Invalid, "a cached bucket takes no objects that are encrypted with a customer key (SSE-C)")
	case e.Method == sse.Named:
		if h.Set(encryptionHeader, "aws:kms"); e.KeyID != "alias/aws/s3" { // the default, which other stores do not know by name
			h.Set(encryptionHeader+"-Aws-Kms-Key-Id", e.KeyID)
		}
	default:
		h.Set(encryptionHeader, "AES256")
	}
	return h, nil
}

// plainBody returns the body of a write as the remote is to get it, without the cluster's encryption.
func (c *Cache) plainBody(ctx context.Context, r *ais.PutRequest) (io.ReadCloser, error) {
	envelope := r.Declared.Encryption
	if len(envelope) == 0 {
		return io.NopCloser(r.Body), nil
	}
	size := r.Size
	if size < 0 {
		size = ais.ObjectMax
	}
	plain, err := c.decrypt(&sequence{object: ais.Object{Size: size}, body: r.Body}, envelope)
	return &decrypted{ctx: ctx, ObjectReader: plain}, err
}

// sequence presents a body as an object that is read once, in order.
type sequence struct {
	object ais.Object
	body   io.Reader
}

func (s *sequence) Object() *ais.Object            { return &s.object }
func (s *sequence) Part(int) (_, _ int64, ok bool) { return 0, 0, false }
func (s *sequence) Inline() []byte                 { return nil }
func (s *sequence) Close() error                   { return nil }

func (s *sequence) WriteRange(_ context.Context, w io.Writer, _, size int64) error {
	_, err := io.CopyN(w, s.body, size)
	return err
}

// decrypted is the reverse of sequence.
type decrypted struct {
	ais.ObjectReader
	ctx    context.Context
	offset int64
}

func (d *decrypted) Read(p []byte) (int, error) {
	size := min(int64(len(p)), d.Object().Size-d.offset)
	if size == 0 && len(p) > 0 {
		return 0, io.EOF
	}
	into := bytes.NewBuffer(p[:0:size])
	err := d.WriteRange(d.ctx, into, d.offset, size)
	d.offset += int64(into.Len())
	return into.Len(), err
}
