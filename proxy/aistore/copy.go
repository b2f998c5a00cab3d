package aistore

import (
	"io"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
)

// parameterObjectTo names the destination of a copy. The gateway has brought the request to its home.
const parameterObjectTo = "object_to"

// copyObject always copies what the backend of a cached bucket has now, so latest-ver and synchronize ask for nothing more.
func (r *request) copyObject(from gate.Resource) error {
	source := r.subject
	provider, bucket, key, err := splitPlace(r.query.Get(parameterObjectTo))
	if err != nil {
		return err
	}
	b, err := r.bucket(provider, bucket)
	if err != nil {
		return err
	}
	if err := ais.CheckName(key); err != nil {
		return err
	}
	destination := r.subject + "/" + key
	r.subject = destination
	if err := r.caller.Precheck(gate.PutObject, gate.Resource{Bucket: b, Key: key}); err != nil {
		return err
	}

	r.subject = source
	from.Remote = true
	from.Latest = true
	content, err := r.open(from, "")
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }() // it was only read
	o := content.Object()
	if len(o.Attributes.Tags) > 0 {
		if err := r.caller.AllowDetail(gate.GetTagging, from, o); err != nil {
			return err
		}
	}

	r.subject = destination
	if b.RequestName() == from.Bucket.RequestName() && key == from.Key {
		return ais.Errorf(ais.Invalid, "an object cannot be copied to itself")
	}
	body, end := r.pipe(content)
	defer end()
	put := &ais.PutRequest{Bucket: b, Name: key, Size: o.Size, Body: body, Origin: ais.OriginCopy}
	return r.store(put, keptAttributes(&o.Attributes), nil, nothingToFinish)
}

func nothingToFinish() error { return nil }

// keptAttributes are those that a copy or a new version takes over. The bucket decides on its lock, owner and encryption.
func keptAttributes(a *ais.Attributes) ais.Attributes {
	return ais.Attributes{ContentType: a.ContentType, CacheControl: a.CacheControl, ContentDisposition: a.ContentDisposition,
		ContentEncoding: a.ContentEncoding, ContentLanguage: a.ContentLanguage, Expires: a.Expires, User: a.User, Tags: a.Tags}
}

// pipe returns the content of an object. The caller calls end before it closes the object.
func (r *request) pipe(o ais.ObjectReader) (content io.Reader, end func()) {
	ctx := r.context()
	from, to := io.Pipe()
	var reading sync.WaitGroup
	reading.Go(func() { to.CloseWithError(o.WriteRange(ctx, to, 0, o.Object().Size)) })
	return from, func() {
		_ = from.Close() // it ends the goroutine, and cannot fail
		reading.Wait()
	}
}
