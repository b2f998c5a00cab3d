package aistore

import (
	"crypto/md5"
	"io"
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/proxy/gate"
)

// The query parameters of a multipart upload. It is one of the store, so S3 lists it and lifecycle rules abort it.
const (
	parameterUpload = "uploadId"
	parameterPart   = "partNumber"
)

func (r *request) isAboutPart() bool {
	return r.query.Has(parameterUpload) || r.query.Has(parameterPart)
}

// serveUpload serves the actions of an upload.
func (r *request) serveUpload(on gate.Resource) (err error) {
	var a action
	if err := r.readMessage(&a, messageBytesMax); err != nil {
		return err
	}
	creates := r.ctx.IsPost() && a.Name == "mpt-upload"
	completes := r.ctx.IsPost() && a.Name == "mpt-complete"
	aborts := r.ctx.IsDelete() && a.Name == "mpt-abort"
	if !creates && !completes && !aborts {
		return unsupported("the action %.64q with %.16s on an object", a.Name, r.ctx.Method())
	}
	r.name(a.Name)
	if creates {
		return r.createUpload(on)
	}
	on.Upload, err = r.readUpload()
	if err != nil {
		return err
	}
	if completes {
		err = r.completeUpload(on, a.Value)
	} else {
		err = r.caller.Abort(on)
	}
	if err == nil {
		r.Scratch.dropUpload(on.Upload)
	}
	return explainUpload(err)
}

func (r *request) readUpload() (ais.WriteID, error) {
	id, err := ais.ParseWriteID(r.query.Get(parameterUpload))
	if err != nil || id.IsZero() {
		return id, noUpload()
	}
	return id, nil
}

func noUpload() error {
	return ais.NounErrorf(ais.NotFound, ais.NounUpload, "the upload does not exist; it may have been completed or aborted")
}

func explainUpload(err error) error {
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounUpload {
		return noUpload()
	}
	return err
}

func (r *request) createUpload(on gate.Resource) (err error) {
	if err := r.caller.Precheck(gate.PutObject, on); err != nil {
		return err
	}
	var a ais.Attributes
	a.User, err = r.readMetadata()
	if err == nil && !on.Bucket.Cached() { // a cache encrypts its copies itself
		a.Encryption, err = r.Envelopes.NewEnvelope(r.context(), on.Bucket, true, false)
	}
	if err != nil {
		return err
	}
	u, err := r.caller.CreateUpload(on.Bucket, on.Key, a)
	if err != nil {
		return err
	}
	r.ctx.SetContentType("text/plain")
	r.ctx.SetBodyString(u.ID.String())
	return nil
}

// envelopeOf returns how the parts of an upload are encrypted, or nil. It refuses an upload with options that only S3 has.
func envelopeOf(u *ais.Upload) (envelope *sse.Envelope, err error) {
	if len(u.Attributes.Encryption) > 0 {
		envelope, err = sse.Decode(u.Attributes.Encryption)
		if err != nil {
			return nil, err
		}
	}
	if u.Attributes.Checksum.Algorithm != ais.ChecksumNone || envelope != nil && envelope.Method == sse.Customer {
		return nil, ais.Errorf(ais.Invalid, "the upload has a checksum algorithm or a customer key: continue it through the S3 API")
	}
	return envelope, nil
}

func (r *request) putPart(on gate.Resource) (err error) {
	on.Upload, err = r.readUpload()
	if err != nil {
		return err
	}
	body, size, err := r.openBody()
	if err != nil {
		return err
	}
	sum, err := r.readChecksum()
	if err != nil {
		return err
	}
	return explainUpload(r.storePart(on, body, size, sum, body.Finish))
}

// flushPart stores the pieces of an append as a part. A stored part cannot be read, and so cannot be extended.
func (r *request) flushPart(on gate.Resource, pieces *scratchFile, sum *checksum) error {
	number, err := r.readPartNumber()
	if err != nil {
		return err
	}
	stored, err := r.caller.PartsToComplete(on)
	if err != nil {
		return explainUpload(err)
	}
	if slices.ContainsFunc(stored.Parts, func(p ais.PartInfo) bool { return p.Number == number }) {
		return ais.Errorf(ais.Invalid, "part %d exists already, and cannot be appended to: flush a part only once", number)
	}
	return explainUpload(r.storePart(on, pieces.content(), pieces.size, sum, nothingToFinish))
}

func (r *request) readPartNumber() (int, error) {
	number, err := strconv.Atoi(r.query.Get(parameterPart))
	if err != nil || number < 1 || number > ais.PartsMax {
		return 0, ais.Errorf(ais.Invalid, "%s: want 1 to %d", parameterPart, ais.PartsMax)
	}
	return number, nil
}

// storePart writes a part, if it matches sum and finish reports that it was complete.
func (r *request) storePart(on gate.Resource, body io.Reader, size int64, sum *checksum, finish func() error) error {
	number, err := r.readPartNumber()
	if err != nil {
		return err
	}
	if size < 1 || size > ais.PartMax {
		return ais.Errorf(ais.Invalid, "a part needs a Content-Length of 1 to %d", int64(ais.PartMax))
	}
	u, err := r.caller.Upload(gate.PutObject, on)
	if err != nil {
		return err
	}
	envelope, err := envelopeOf(u)
	if err != nil {
		return err
	}

	digest := md5.New()
	body = io.TeeReader(body, digest)
	if sum != nil {
		body = io.TeeReader(body, sum)
	}
	var small arrivingPart
	if size < ais.PartMin {
		small = r.Scratch.receivePart()
		defer small.drop()
		body = io.TeeReader(body, &small)
	}
	put := &ais.PartRequest{Bucket: on.Bucket, Name: on.Key, Upload: on.Upload, Number: number, Size: size, Body: body}
	var key *sse.Key
	if envelope != nil {
		key, err = r.Envelopes.OpenEnvelope(u.Attributes.Encryption)
		if err != nil {
			return err
		}
		defer key.Wipe()
		encrypted := sse.NewBody(body, key)
		put.Body = encrypted
		put.Begin = encrypted.Name
	}
	put.Seal = func() (ais.ETag, ais.Checksum, error) {
		if err := finish(); err != nil {
			return ais.ETag{}, ais.Checksum{}, err
		}
		tag := ais.ETag{Sum: [md5.Size]byte(digest.Sum(nil))}
		if envelope != nil && envelope.Method != sse.Cluster { // as in S3, its ETag must not show the MD5
			tag.Sum = key.Tag(tag.Sum)
		}
		return tag, ais.Checksum{}, sum.verify()
	}
	part, err := r.caller.PutPart(put)
	if err != nil {
		return err
	}
	if small.file != nil {
		r.Scratch.keepPart(on.Upload, part, small.file.content())
	}
	r.ctx.Response.Header.Set("Etag", `"`+part.ETag.String()+`"`)
	return nil
}

// namedPart is a part in a completion. The Python SDK leaves the ETag empty.
type namedPart struct {
	Number int    `json:"part-number"`
	ETag   string `json:"etag"`
}

func (r *request) completeUpload(on gate.Resource, value []byte) error {
	var named []namedPart
	if err := decode(value, &named); err != nil {
		return err
	}
	stored, err := r.caller.PartsToComplete(on)
	if err != nil {
		return err
	}
	if _, err := envelopeOf(&stored.Upload); err != nil {
		return err
	}
	parts := stored.Parts
	if err := checkNamed(named, parts); err != nil {
		return err
	}
	if slices.ContainsFunc(parts[:len(parts)-1], isSmall) {
		return r.completeSmall(on, stored)
	}
	complete := &ais.CompleteRequest{Bucket: on.Bucket, Name: on.Key, Upload: on.Upload, Seal: sealParts}
	for _, p := range parts {
		complete.Parts = append(complete.Parts, ais.CompletedPart{Number: p.Number, ETag: p.ETag})
	}
	o, err := r.caller.Complete(complete)
	if err == nil {
		r.ctx.Response.Header.Set("Etag", `"`+o.Attributes.ETag.String()+`"`)
	}
	return err
}

// checkNamed requires that a completion names each stored part once, in any order.
func checkNamed(named []namedPart, stored []ais.PartInfo) error {
	if len(stored) == 0 || len(named) != len(stored) {
		return ais.Errorf(ais.Invalid, "the completion names %d parts and the upload has %d: it must name each once, and at least one", len(named), len(stored))
	}
	slices.SortFunc(named, func(a, b namedPart) int { return a.Number - b.Number })
	for i, p := range stored {
		if named[i].Number != p.Number {
			return ais.Errorf(ais.Invalid, "the completion must name each uploaded part once, but has %d in the place of %d", named[i].Number, p.Number)
		}
		tag, _ := ais.ParseETag(named[i].ETag)
		if named[i].ETag != "" && tag != p.ETag {
			return ais.Errorf(ais.Invalid, "part %d has another ETag", p.Number)
		}
	}
	return nil
}

// sealParts gives an object the ETag that S3 would.
func sealParts(a ais.Attributes, parts []ais.PartInfo) (ais.Attributes, error) {
	digest := md5.New()
	for _, p := range parts {
		digest.Write(p.ETag.Sum[:])
	}
	a.ETag = ais.ETag{Sum: [md5.Size]byte(digest.Sum(nil)), Parts: uint32(len(parts))}
	return a, nil
}
