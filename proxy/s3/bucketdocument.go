package s3

import (
	"maps"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/proxy/gate"
)

// A bucketDocument is a configuration of a bucket that a client sets, reads and deletes as a whole: CORS,
// tags, a policy. It lies in canonical form in the bucket's properties, and so in the control state.
//
// To add one: write its type T, a parse and, unless what the client sent is kept as it is, a form; make a
// variable of type bucketDocument[T]; name its get, put and remove in the table of operations, and its
// action in package gate. Whatever needs the
// document while it serves a request asks parsed, which costs a look into a small map where there is none,
// and parses once in a revision of the bucket.
type bucketDocument[T any] struct {
	property string // name in ais.Bucket.Properties: that of the query parameter
	missing  code   // the answer to a GET where there is none
	// element, if set, is the document that a GET gets instead where there is none, with standard in it.
	element, standard string
	// parse reads and checks what a client sent, and what was kept. What it gives is shared by all requests.
	parse func([]byte) (*T, error)
	// load, if set, replaces parse for a stored document, which may be one that parse refuses.
	load func([]byte) (*T, error)
	// form gives the canonical form, which parse reads; nothing, if there is nothing to keep. Nil: the document as it was
	// sent.
	form func(*T) []byte
	// check, if set, holds a new document to what the request and its bucket say.
	check func(*request, *T) error
	// limit bounds the body of a PUT, in bytes; 0 is smallBodyMax.
	limit int64
	// quiet: PUT answers 204, not 200.
	quiet bool
	// contentType is that of the answer to GET; "" is XML.
	contentType string
}

// get answers with the document.
func (d *bucketDocument[T]) get(r *request) error {
	if r.op.validated() {
		r.set(headerETag, propertyValidator(r.bucket, d.property))
	}
	text, ok := r.bucket.Properties[d.property]
	switch {
	case ok:
	case d.element != "":
		text = string(appendClose(append(appendDocument(nil, d.element), d.standard...), d.element))
	default:
		return d.none(r.bucket)
	}
	r.sendXML([]byte(text))
	if d.contentType != "" {
		r.ctx.Response.Header.SetContentType(d.contentType)
	}
	return nil
}

// none says that the bucket has no such document.
func (d *bucketDocument[T]) none(b *ais.Bucket) error {
	return &failure{code: d.missing, detail: []ais.Pair{{Name: "BucketName", Value: b.Name}}}
}

// put replaces the document.
func (d *bucketDocument[T]) put(r *request) error {
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	limit := d.limit
	if limit == 0 {
		limit = smallBodyMax
	}
	text, err := r.readDocument(limit, want)
	if err != nil {
		return err
	}
	if len(text) == 0 {
		return fail(codeMissingRequestBody)
	}
	v, err := d.parse(text)
	if err != nil {
		return err
	}
	if d.check != nil {
		if err := d.check(r, v); err != nil {
			return err
		}
	}
	if d.form != nil {
		text = d.form(v)
	}
	if err := r.changeProperty(d.property, string(text)); err != nil {
		return err
	}
	if d.quiet {
		r.noContent()
	}
	return nil
}

// remove deletes the document. To delete what is not there succeeds.
func (d *bucketDocument[T]) remove(r *request) error {
	r.noContent()
	if _, ok := r.bucket.Properties[d.property]; !ok {
		return r.checkProperty(r.bucket, d.property)
	}
	return r.changeProperty(d.property, "")
}

// parsed is the document of a bucket; nil where there is none. Nobody changes it.
func (d *bucketDocument[T]) parsed(h *Handler, b *ais.Bucket) (*T, error) {
	text, ok := b.Properties[d.property]
	if !ok {
		return nil, nil
	}
	place := h.documents.place(b.ID, d.property)
	if kept := place.Load(); kept != nil && kept.bucket == b.ID && kept.revision == b.Revision && kept.property == d.property {
		return kept.value.(*T), nil
	}
	load := d.parse
	if d.load != nil {
		load = d.load
	}
	v, err := load([]byte(text))
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "bucket %q: its %s: %w", b.Name, d.property, err)
	}
	if h.parsedBytes.Add(int64(len(text))) > parsedBytesMax {
		h.parsedBytes.Store(0)
		for i := range h.documents {
			h.documents[i].Store(nil)
		}
	}
	place.Store(&parsedDocument{bucket: b.ID, revision: b.Revision, property: d.property, value: v})
	return v, nil
}

// setProperty changes one property of a bucket that is about to be updated; "" removes it. The map is shared with
// all who read the bucket, so it is replaced.
func setProperty(b *ais.Bucket, name, value string) {
	properties := maps.Clone(b.Properties)
	if properties == nil {
		properties = map[string]string{}
	}
	if value == "" {
		delete(properties, name)
	} else {
		properties[name] = value
	}
	b.Properties = properties
}

// changeProperty changes one property of the bucket of the request; "" removes it.
func (r *request) changeProperty(name, value string) error {
	return r.changeBucket(r.op.action, func(b *ais.Bucket) error {
		if err := r.checkProperty(b, name); err != nil {
			return err
		}
		setProperty(b, name, value)
		if name == lifecycle.Property {
			setProperty(b, gate.TransitionProperty, r.transitionSize(value))
		}
		return nil
	})
}

// changeTries is how often a change of a bucket is begun that other nodes have overtaken.
const changeTries = 10

// changeBucket changes the bucket of the request, and leaves the new one in r.bucket. change gets a copy to
// work on; it is called again if another change came between, and what it refuses is passed on.
func (r *request) changeBucket(action Action, change func(*ais.Bucket) error) error {
	select {
	case r.h.changes <- struct{}{}:
		defer func() { <-r.h.changes }()
	case <-r.context().Done():
		return r.context().Err()
	}
	for try := 1; ; try++ {
		b := *r.bucket
		if err := change(&b); err != nil {
			return err
		}
		changed, err := r.caller.UpdateBucket(r.bucket, b, string(action))
		if err == nil {
			r.bucket = changed
			return nil
		}
		if ais.IsKind(err, ais.Invalid) { // all documents of the bucket together are too large
			return failWith(codeInvalidRequest, err.Error())
		}
		if !ais.IsKind(err, ais.Precondition) {
			return err
		}
		if try == changeTries {
			return &failure{code: codeOperationAborted, err: err}
		}
		if r.bucket, err = r.lookup(r.address.bucket); err != nil {
			return err
		}
	}
}

// parsedPlaces is how many parsed documents are kept at most.
const parsedPlaces = 1 << 12

// parsedBytesMax is how much text is parsed before the cache starts over.
const parsedBytesMax = 16 << 20

// parsedDocuments keeps what was parsed of buckets. Each document has one place, which another may take from it:
// so the memory is bounded, and nobody waits for a lock.
type parsedDocuments [parsedPlaces]atomic.Pointer[parsedDocument]

type parsedDocument struct {
	bucket   ais.BucketID
	revision ais.ControlIndex
	property string
	value    any
}

func (p *parsedDocuments) place(b ais.BucketID, property string) *atomic.Pointer[parsedDocument] {
	hash := uint64(b)
	for i := range len(property) {
		hash = (hash ^ uint64(property[i])) * 0x100000001b3 // FNV-1a
	}
	return &p[(hash^hash>>32)%parsedPlaces]
}
