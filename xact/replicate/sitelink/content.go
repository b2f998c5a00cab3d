package sitelink

import (
	"context"
	"io"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/mountpath/volume/format"
)

// takeData does one step of storing a version that has bytes.
func (a *arrival) takeData(ctx context.Context) (Reply, error) {
	attributes := siteorder.Arrived(a.meta.Attributes, a.From, a.To)
	if err := a.who.AllowVersion(a.bucket, a.key, &attributes); err != nil {
		return Reply{}, err
	}
	if lock, on := a.bucket.ObjectLock(); on && a.bucket.ReplicatesTo() == "" {
		attributes = siteorder.Retained(attributes, lock.Retention(a.Time.Latest()))
	}
	switch {
	case a.meta.PartCount > 0:
		return a.takeParts(ctx, attributes)
	case a.Step == stepContent:
		return Reply{Result: Stored}, a.put(ctx, attributes)
	}
	return Reply{Result: Wanted}, nil
}

// envelope returns the envelope of the copy. An object under a customer's key arrives encrypted and keeps its own.
func (a *arrival) envelope(ctx context.Context) ([]byte, error) {
	offered, multipart := a.meta.Attributes.Encryption, a.meta.PartCount > 0
	if len(offered) == 0 {
		return a.Envelopes.NewEnvelope(ctx, a.bucket, multipart, false)
	}
	e, err := sse.Decode(offered)
	switch {
	case err != nil:
		return nil, malformed(err.Error())
	case e.Method == sse.Customer:
		return offered, nil
	}
	return a.Envelopes.NewEnvelopeLike(ctx, e, multipart)
}

// encrypted passes the bytes that are to be stored under an envelope to store. name is sse.Body.Name.
func (a *arrival) encrypted(plain io.Reader, envelope []byte, store func(body io.Reader, name func(ais.WriteID)) error) error {
	if e, _ := sse.Decode(envelope); len(envelope) == 0 || e != nil && e.Method == sse.Customer {
		return store(plain, func(ais.WriteID) {})
	}
	key, err := a.Envelopes.OpenEnvelope(envelope)
	if err != nil {
		return err
	}
	defer key.Wipe()
	body := sse.NewBody(plain, key)
	return store(body, body.Name)
}

func (a *arrival) put(ctx context.Context, attributes ais.Attributes) (err error) {
	if attributes.Encryption, err = a.envelope(ctx); err != nil {
		return err
	}
	content := &checked{from: a.body}
	return a.encrypted(io.LimitReader(content, a.Size), attributes.Encryption, func(body io.Reader, name func(ais.WriteID)) error {
		name(ais.WriteID{})
		_, err := a.Store.Put(ctx, &ais.PutRequest{Bucket: a.bucket, Name: a.key, Size: a.Size, Body: body, Condition: a.condition(),
			ModifiedUnix: a.meta.ModifiedUnix, Seal: func() (ais.Attributes, error) { return attributes, content.verify() }})
		return err
	})
}

// uploadMark is the Lineage of the upload that collects the parts of a version: its id and its rank. The upload stays
// open after a failure, and the next attempt sends only the parts that it lacks.
func (a *arrival) uploadMark() string {
	rank := recordOf(&a.header, &a.meta).Rank()
	return string(a.meta.Version[:]) + string(rank[:])
}

// uploads returns the open uploads of the version's id, without their parts.
func (a *arrival) uploads(ctx context.Context) (found []ais.Upload, _ error) {
	for _, id := range a.history.Uploads {
		switch page, err := a.Store.ListParts(ctx, a.bucket, a.key, id, 0, 0); {
		case ais.IsKind(err, ais.NotFound):
		case err != nil:
			return nil, err
		case strings.HasPrefix(page.Upload.Attributes.Lineage, string(a.meta.Version[:])):
			found = append(found, page.Upload)
		}
	}
	return found, nil
}

// discardUploads aborts the uploads that the record has made useless.
func (a *arrival) discardUploads(ctx context.Context) error {
	found, err := a.uploads(ctx)
	for _, u := range found {
		if a.meta.Version.IsNull() && u.Attributes.Lineage > a.uploadMark() {
			continue
		}
		if err := a.Store.Abort(ctx, a.bucket, a.key, u.ID); err != nil && !ais.IsKind(err, ais.NotFound) {
			return err
		}
	}
	return err
}

func (a *arrival) upload(ctx context.Context) (*ais.Upload, error) {
	found, err := a.uploads(ctx)
	if err != nil {
		return nil, err
	}
	for _, u := range found {
		if u.Attributes.Lineage == a.uploadMark() {
			return &u, nil
		}
	}
	if a.Step != stepOffer {
		return nil, errChanged()
	}
	envelope, err := a.envelope(ctx)
	if err != nil {
		return nil, err
	}
	return a.Store.CreateUpload(ctx, a.bucket, a.key, ais.Attributes{Lineage: a.uploadMark(), Encryption: envelope})
}

func (a *arrival) takeParts(ctx context.Context, attributes ais.Attributes) (Reply, error) {
	reply := Reply{Result: Wanted}
	u, err := a.upload(ctx)
	if err != nil {
		return reply, err
	}
	if a.Step == stepPart {
		return reply, a.putPart(ctx, u)
	}
	page, err := a.Store.ListParts(ctx, a.bucket, a.key, u.ID, 0, ais.PartsMax)
	if err != nil {
		return reply, err
	}
	attributes.Encryption = u.Attributes.Encryption
	r := &ais.CompleteRequest{Bucket: a.bucket, Name: a.key, Upload: u.ID, Condition: a.condition(), ModifiedUnix: a.meta.ModifiedUnix,
		Seal: func(ais.Attributes, []ais.PartInfo) (ais.Attributes, error) { return attributes, nil }}
	for _, p := range page.Parts {
		reply.Parts, r.Parts = append(reply.Parts, p.Number), append(r.Parts, ais.CompletedPart{Number: p.Number, ETag: p.ETag})
	}
	if a.Step != stepComplete {
		return reply, nil
	}
	if partsDigest(page.Parts) != a.Parts { // a client has written to the upload
		if err := a.Store.Abort(ctx, a.bucket, a.key, u.ID); err != nil {
			return reply, err
		}
		return reply, errChanged()
	}
	_, err = a.Store.Complete(ctx, r)
	return Reply{Result: Stored}, err
}

func (a *arrival) putPart(ctx context.Context, u *ais.Upload) error {
	m, err := format.DecodeMeta(a.Part.Meta)
	if err != nil || !validAttributes(&m.Attributes) {
		return malformed("impossible part")
	}
	content := &checked{from: a.body}
	return a.encrypted(io.LimitReader(content, a.Part.Size), u.Attributes.Encryption, func(body io.Reader, name func(ais.WriteID)) error {
		_, err := a.Store.PutPart(ctx, &ais.PartRequest{Bucket: a.bucket, Name: a.key, Upload: u.ID, Number: int(m.PartNumber), Size: a.Part.Size, Body: body, Begin: name,
			Seal: func() (ais.ETag, ais.Checksum, error) {
				return m.Attributes.ETag, m.Attributes.Checksum, content.verify()
			}})
		return err
	})
}
