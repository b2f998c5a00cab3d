package s3

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

// unlocked is an object whose key has been found: by what the request gave, or by what the cluster has.
type unlocked struct {
	key      *sse.Key
	about    *sse.Envelope
	customer *customerKey
}

// unlock finds the key of an object that is read, before a byte of it leaves; nil if it is not encrypted. h says by which headers
// a customer's key comes. A wrong one is refused, and one that the object has no use for.
func (r *request) unlock(o *ais.Object, h customerHeaders) (*unlocked, error) {
	customer, err := r.readCustomerKey(h)
	if err != nil {
		return nil, err
	}
	if len(o.Attributes.Encryption) == 0 {
		if customer != nil {
			return nil, notApplicable()
		}
		return nil, nil
	}
	e, err := r.h.config.Encryption.EnvelopeOf(o)
	if err != nil {
		return nil, err
	}
	switch {
	case e.Method != sse.Customer && customer != nil:
		return nil, notApplicable()
	case e.Method == sse.Customer && customer == nil:
		return nil, failWith(codeInvalidRequest, "The object was stored using a form of Server Side Encryption. The correct parameters must be provided to retrieve the object.")
	}
	key, err := r.h.open(e, customer)
	if ais.IsKind(err, ais.Corrupt) && customer != nil {
		return nil, &failure{code: codeAccessDenied, err: err,
			message: "Requests specifying Server Side Encryption with Customer provided keys must provide the correct secret key."}
	}
	if err != nil {
		return nil, err
	}
	return &unlocked{key: key, about: e, customer: customer}, nil
}

func notApplicable() error {
	return failWith(codeInvalidRequest, "The encryption parameters are not applicable to this object.")
}

// open gives the key in an envelope. A customer's key that is the wrong one is kind Corrupt.
func (h *Handler) open(e *sse.Envelope, customer *customerKey) (*sse.Key, error) {
	if customer != nil {
		return e.Open(customer.key)
	}
	return h.config.Encryption.Open(e)
}

// read gives the bytes in the clear, of a reader of the object that u was made for.
func (u *unlocked) read(reader ais.ObjectReader) (ais.ObjectReader, error) {
	if u == nil {
		return reader, nil
	}
	clear, err := sse.Read(reader, u.about, u.key)
	if err != nil {
		return reader, err
	}
	return clear, nil
}

// end forgets the key. A reader that has it does so itself.
func (u *unlocked) end() {
	if u != nil {
		u.key.Wipe()
	}
}

// tell says in the headers of the reply to a read how the object is encrypted.
func (u *unlocked) tell(r *request) {
	if u != nil {
		r.setEncryption(u.about, u.customer)
	}
}

// unlockRead is unlock for GET and HEAD, which do not choose how an object is encrypted.
func (r *request) unlockRead(o *ais.Object) (*unlocked, error) {
	if len(o.Attributes.Encryption) == 0 && !r.mentionsEncryption() {
		return nil, nil
	}
	if v, ok := r.said(headerEncryption); ok {
		return nil, failArgument("x-amz-server-side-encryption header is not supported for this operation.", "x-amz-server-side-encryption", string(v))
	}
	return r.unlock(o, ownKey())
}

// unlockPart finds the key for a part of an open upload: a customer's key must come with each, and be the same.
func (r *request) unlockPart(u *ais.Upload) (*objectKey, error) {
	customer, err := r.readCustomerKey(ownKey())
	if err != nil {
		return nil, err
	}
	e := &sse.Envelope{}
	if len(u.Attributes.Encryption) > 0 {
		if e, err = sse.Decode(u.Attributes.Encryption); err != nil {
			return nil, err
		}
	}
	if (e.Method == sse.Customer) != (customer != nil) {
		return nil, failWith(codeInvalidRequest, "The multipart upload initiate requested encryption. Subsequent part requests must include the appropriate encryption parameters.")
	}
	if e.Method == sse.None {
		return nil, nil
	}
	key, err := r.h.open(e, customer)
	if ais.IsKind(err, ais.Corrupt) && customer != nil {
		return nil, &failure{code: codeInvalidRequest, message: "The provided encryption parameters did not match the ones used originally.", err: err}
	}
	if err != nil {
		return nil, err
	}
	return &objectKey{key: key, about: e, customer: customer}, nil
}

// checkCompletion holds the completion of an upload to the key that its parts came with, if it names one. It must where the upload
// has declared a checksum.
func (r *request) checkCompletion(a *ais.Attributes, customer *customerKey) error {
	if len(a.Encryption) == 0 || customer == nil && a.Checksum.Algorithm == ais.ChecksumNone {
		return nil
	}
	e, err := sse.Decode(a.Encryption)
	if err != nil || e.Method != sse.Customer {
		return err
	}
	if customer == nil {
		return failArgument("Requests specifying Server Side Encryption with Customer provided keys must provide a valid encryption algorithm.", "x-amz-server-side-encryption", "null")
	}
	key, err := e.Open(customer.key)
	if err != nil {
		return &failure{code: codeInvalidRequest, message: "The provided encryption parameters did not match the ones used originally.", err: err}
	}
	key.Wipe()
	return nil
}
