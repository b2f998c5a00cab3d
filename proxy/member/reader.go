package member

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
)

// Noun marks the NotFound of a member whose shard exists.
const Noun ais.Noun = "member"

// NameMax is the length in bytes of the longest name that can be requested.
const NameMax = 4096

// Reader opens members. It is safe for concurrent use.
type Reader struct {
	Tables *Tables
	// Decrypt returns the content of an encrypted object. It fails without closing its argument.
	Decrypt func(ais.ObjectReader) (ais.ObjectReader, error)
}

// CheckName refuses a name that cannot be requested.
func CheckName(name string) error {
	if name == "" || len(name) > NameMax {
		return ais.NounErrorf(ais.Invalid, ais.NounName, "a member name must have 1 to %d bytes, not %d", NameMax, len(name))
	}
	return nil
}

// Open opens a member, with the permission to read its shard. The result describes the shard's version and ETag with the
// member's size. The caller closes it.
func (r Reader) Open(ctx context.Context, c *gate.Caller, shard gate.Resource, name string) (ais.ObjectReader, error) {
	if err := CheckName(name); err != nil {
		return nil, err
	}
	stored, err := c.Open(gate.GetObject, shard)
	if err != nil {
		return nil, err
	}
	return r.Extract(ctx, stored, name)
}

// List returns the members of a shard, with the permission to read it.
func (r Reader) List(ctx context.Context, c *gate.Caller, shard gate.Resource) (*Table, error) {
	stored, err := c.Open(gate.GetObject, shard)
	if err != nil {
		return nil, err
	}
	plain, err := r.Extract(ctx, stored, "")
	if err != nil {
		return nil, err
	}
	defer func() { _ = plain.Close() }() // it was only read
	return r.Tables.of(ctx, plain)
}

// Extract returns a member of an object as it is stored, or its whole decrypted content if name is empty. It takes over
// stored, and closes it on failure.
func (r Reader) Extract(ctx context.Context, stored ais.ObjectReader, name string) (ais.ObjectReader, error) {
	content, err := stored, stored.Object().CheckContent()
	if err == nil && len(stored.Object().Attributes.Encryption) > 0 {
		if content, err = r.Decrypt(stored); err != nil {
			content = stored
		}
	}
	if err == nil && name == "" {
		return content, nil
	}
	var f *file
	if err == nil {
		f, err = r.Tables.open(ctx, content, name)
	}
	if err != nil {
		_ = content.Close() // the error that counts is err
		return nil, err
	}
	return f, nil
}
