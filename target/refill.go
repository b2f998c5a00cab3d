package target

import (
	"context"
	"crypto/sha256"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// refill is the content of a stub between its arrival and the record that names it.
type refill struct {
	stub     *ais.Object
	payloads []payload // one for each part
}

// receive stores r.Content on all replicas, unnamed, and compares it with the hash in the stub.
func (f *refill) receive(ctx context.Context, t *Target, o *operation, r *ais.AmendRequest) error {
	if err := t.orders(o); err != nil {
		return err
	}
	reader, err := t.Open(ctx, r.Bucket, r.Name, r.Version)
	if err != nil {
		return err
	}
	f.stub = reader.Object()
	parts := []ais.PartInfo{{Size: f.stub.Size}}
	if p, ok := reader.(interface{ Parts() []ais.PartInfo }); ok && f.stub.PartCount > 0 {
		parts = p.Parts()
	}
	if err := reader.Close(); err != nil {
		return err
	}
	if !f.stub.Attributes.Archive.IsStub() {
		return ais.NounErrorf(ais.Precondition, ais.NounArchived, "the content of %q is in the cluster already", r.Name)
	}
	hash := sha256.New()
	body := io.TeeReader(r.Content, hash)
	for _, part := range parts {
		p, err := t.read(ctx, o, body, part.Size, f.stub.PartCount > 0)
		if err != nil {
			return err
		}
		f.payloads = append(f.payloads, p)
	}
	// The source may report a fault only at its end.
	if n, err := fill(body, make([]byte, 1)); n == 0 && err != io.EOF {
		return err
	}
	if [sha256.Size]byte(hash.Sum(nil)) != f.stub.Attributes.Archive.SHA256 {
		return ais.NounErrorf(ais.Invalid, ais.NounPayload, "the content differs from what was archived: its SHA-256 is %x", hash.Sum(nil))
	}
	return nil
}

// prepare is Tx.PrepareAmend with the content.
func (f *refill) prepare(tx *volume.Tx, r *ais.AmendRequest) (*volume.Pending, error) {
	content := &volume.Content{Inline: f.payloads[0].inline}
	for i := range f.payloads {
		if g := f.payloads[i].staged; g != nil {
			content.Parts = append(content.Parts, g)
		}
	}
	return tx.PrepareRefill(r.Version, content, func(now *ais.Object) (ais.Attributes, error) {
		if now.Created != f.stub.Created {
			return now.Attributes, ais.NounErrorf(ais.Precondition, ais.NounArchived, "%q was overwritten while it was staged", r.Name)
		}
		return r.Change(now)
	})
}

func (f *refill) taken() {
	for i := range f.payloads {
		f.payloads[i].taken()
	}
}

func (f *refill) release() {
	for i := range f.payloads {
		f.payloads[i].release()
	}
}
