package s3

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/proxy/encryption"
)

// Values of x-amz-server-side-encryption.
const (
	algorithmAES = "AES256"
	algorithmKMS = "aws:kms"
)

func algorithmOf(m sse.Method) string {
	if m == sse.Named {
		return algorithmKMS
	}
	return algorithmAES
}

// objectKey is how an object that a request writes is encrypted. nil: not at all.
type objectKey struct {
	key      *sse.Key
	envelope []byte
	about    *sse.Envelope
	customer *customerKey // where the method is Customer
}

// wish is what a request, or its bucket, wants of encryption.
type wish struct {
	sse.Envelope
	customer *customerKey
	named    bool // the request itself said it

	ofBackend bool // the key id is for the backend of a cached bucket, and the envelope is not stored
}

// readWish reads what a request that writes an object says of its encryption, and asks its bucket if it says nothing.
func (r *request) readWish() (w wish, err error) {
	if !r.encrypts && len(r.bucket.Properties) == 0 {
		return w, nil
	}
	if w.customer, err = r.readCustomerKey(ownKey()); err != nil {
		return w, err
	}
	algorithm, named := r.said(headerEncryption)
	keyID, hasKeyID := r.said(headerEncryptionKeyID)
	context, hasContext := r.said(headerEncryptionContext)
	byDefault, err := r.h.config.Encryption.DefaultOf(r.bucket)
	if err != nil {
		return w, err
	}
	switch {
	case w.customer != nil && named:
		return w, failArgument("Server Side Encryption with Customer provided key is incompatible with the encryption method specified", "x-amz-server-side-encryption", string(algorithm))
	case w.customer != nil && byDefault != nil && byDefault.Blocks == "SSE-C":
		return w, failWith(codeAccessDenied, "This bucket has blocked upload requests that specify Server Side Encryption with Customer provided keys (SSE-C). Please specify a different server-side encryption type")
	case w.customer != nil:
		w.Method, w.named = sse.Customer, true
		return w, nil
	case named && string(algorithm) != algorithmAES && string(algorithm) != algorithmKMS:
		return w, failArgument("The encryption method specified is not supported", "x-amz-server-side-encryption", string(algorithm))
	case (hasKeyID || hasContext) && string(algorithm) != algorithmKMS:
		return w, failArgument("Server Side Encryption with AWS KMS managed key requires HTTP header x-amz-server-side-encryption : aws:kms", "x-amz-server-side-encryption", string(algorithm))
	case !named && byDefault == nil:
		return w, nil
	}
	w.Method, w.named = sse.Cluster, named
	if !named {
		w.Method, w.KeyID = byDefault.Method, byDefault.KeyID
	} else if string(algorithm) == algorithmKMS {
		w.Method, w.KeyID = sse.Named, string(keyID)
	}
	if w.Method != sse.Named {
		return w, nil
	}
	w.BucketKey = byDefault != nil && byDefault.BucketKey
	if v, ok := r.said(headerEncryptionBucketKey); ok {
		w.BucketKey = equalFold(v, "true")
	}
	if w.Context = string(context); hasContext && !validContext(context) {
		return w, failArgument("The header 'x-amz-server-side-encryption-context' shall be Base64-encoded UTF-8 string holding JSON which represents a string-string map", "x-amz-server-side-encryption-context", w.Context)
	}
	if w.KeyID == "" && !hasKeyID {
		w.KeyID = encryption.DefaultKeyID
	}
	return w, r.h.config.Encryption.CheckKeyID(w.KeyID)
}

func validContext(b []byte) bool {
	text, err := base64.StdEncoding.DecodeString(string(b))
	var pairs map[string]string
	return err == nil && len(b) <= sse.TextMax && json.Unmarshal(text, &pairs) == nil
}

// beginEncryption makes what encrypts the object that the request writes, as it or its bucket wants; nil: nothing does.
func (r *request) beginEncryption(inPieces bool) (*objectKey, error) {
	w, err := r.readWish()
	if err != nil || w.Method == sse.None || !w.named && r.bucket.Cached() { // a cache applies the default to its copies itself
		return nil, err
	}
	w.InPieces = inPieces
	w.ofBackend = r.bucket.Cached()
	return r.h.encrypt(r.context(), w)
}

func (h *Handler) encrypt(ctx context.Context, w wish) (*objectKey, error) {
	e := &objectKey{about: &w.Envelope, customer: w.customer}
	var err error
	if w.customer != nil {
		e.key, e.envelope, err = sse.New(rand.Reader, w.customer.key, w.Envelope)
	} else {
		e.key, e.envelope, err = h.config.Encryption.NewKey(ctx, e.about, w.ofBackend)
	}
	if err != nil {
		return nil, err
	}
	return e, nil
}

// body gives what the store reads in place of from.
func (e *objectKey) body(from io.Reader) io.Reader {
	if e == nil {
		return from
	}
	b := sse.NewBody(from, e.key)
	b.Name(ais.WriteID{})
	return b
}

// part is body for a part of an upload: begin is to be told which write holds it.
func (e *objectKey) part(from io.Reader) (body io.Reader, begin func(ais.WriteID)) {
	if e == nil {
		return from, nil
	}
	b := sse.NewBody(from, e.key)
	return b, b.Name
}

// tag is the entity tag of bytes whose MD5 is known. As with AWS, it is the MD5 unless the client has chosen the key.
func (e *objectKey) tag(t ais.ETag) ais.ETag {
	if e == nil {
		return t
	}
	return encryption.Tag(e.about.Method, e.key, t)
}

// declare notes on the attributes of a new object how it is encrypted.
func (e *objectKey) declare(a *ais.Attributes) {
	if e != nil {
		a.Encryption = e.envelope
	}
}

// seal is declare once the ETag is known.
func (e *objectKey) seal(a *ais.Attributes) {
	if e != nil {
		a.Encryption, a.ETag = e.envelope, e.tag(a.ETag)
	}
}

// end forgets the key.
func (e *objectKey) end() {
	if e != nil {
		e.key.Wipe()
	}
}

// tell says in the headers of the reply to a write how the object is encrypted.
func (e *objectKey) tell(r *request) {
	if e == nil {
		return
	}
	r.setEncryption(e.about, e.customer)
	r.setIf(headerEncryptionContext, e.about.Context)
}

// tellPart is tell for a part, which does not say what its key is bound to.
func (e *objectKey) tellPart(r *request) {
	if e != nil {
		r.setEncryption(e.about, e.customer)
	}
}

// setEncryption sets the headers that reads and writes have in common.
func (r *request) setEncryption(e *sse.Envelope, customer *customerKey) {
	if e.Method == sse.Customer {
		if customer != nil {
			r.set(headerCustomerAlgorithm, algorithmAES)
			r.set(headerCustomerMD5, customer.md5)
		}
		return
	}
	r.set(headerEncryption, algorithmOf(e.Method))
	if e.Method == sse.Named {
		r.set(headerEncryptionKeyID, e.KeyID)
		if e.BucketKey {
			r.set(headerEncryptionBucketKey, "true")
		}
	}
}
