package s3

import (
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/syntax"
	"github.com/valyala/fasthttp"
)

// readVersion reads versionId; nil where it is absent.
func (r *request) readVersion() (*ais.VersionID, error) {
	if !r.args.Has("versionId") {
		return nil, nil
	}
	id := r.arg("versionId")
	if id == "" && (r.args.Has("legal-hold") || r.args.Has("retention") || r.followsLink()) {
		return nil, nil // SDKs send what an unversioned write has answered
	}
	if id == "" {
		return nil, failArgument("Version id cannot be the empty string", "versionId", "")
	}
	v, err := r.versionIn(r.bucket, r.address.key, id)
	if err != nil {
		return nil, err
	}
	return &v, nil
}

// readWhich reads the version, and whether there can be such a part.
func (r *request) readWhich() (*ais.VersionID, error) {
	if r.args.Len() == 0 {
		return nil, nil
	}
	if r.args.Has("partNumber") {
		if _, err := r.readPartNumber(); err != nil {
			return nil, err
		}
	}
	return r.readVersion()
}

// reading turns the error of Open and Stat into its answer: what is said of a delete marker depends
// on whether it was asked for by its version.
func (r *request) reading(err error, v *ais.VersionID) error {
	if !ais.IsKind(err, ais.NotFound) {
		return err
	}

	detail := []ais.Pair{{Name: "Key", Value: r.address.key}}
	switch noun := ais.NounOf(err); {
	case noun == ais.NounMarker && v != nil:
		return &failure{code: codeMethodNotAllowed, err: err, headers: []ais.Pair{
			{Name: headerDeleteMarker, Value: "true"}, {Name: headerVersion, Value: v.String()}, {Name: headerAllow, Value: "DELETE"}}}
	case noun == ais.NounMarker:
		return &failure{code: codeNoSuchKey, err: err, detail: detail, headers: markerHeaders(err)}
	case noun == ais.NounVersion || v != nil:
		return &failure{code: codeNoSuchVersion, err: err,
			detail: append(detail, ais.Pair{Name: "VersionId", Value: v.String()})}
	case noun == ais.NounBucket:
		return err
	}
	return &failure{code: codeNoSuchKey, err: err, detail: detail}
}

// about is reading for what is kept about an object beside its bytes: a delete marker has nothing of it, by
// whichever name it was asked for.
func (r *request) about(err error, v *ais.VersionID) error {
	if v == nil && ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounMarker {
		return &failure{code: codeMethodNotAllowed, err: err, headers: append(markerHeaders(err), ais.Pair{Name: headerAllow, Value: "DELETE"})}
	}
	return r.reading(err, v)
}

// markerHeaders tells the delete marker that an error is about.
func markerHeaders(err error) []ais.Pair {
	headers := []ais.Pair{{Name: headerDeleteMarker, Value: "true"}}
	if e, ok := errors.AsType[*ais.Error](err); ok {
		if v, err := ais.ParseVersionID(e.Message); err == nil {
			headers = append(headers, ais.Pair{Name: headerVersion, Value: v.String()})
		}
	}
	return headers
}

func (r *request) getObject() error {
	v, err := r.readWhich()
	if err != nil {
		return err
	}
	reader, err := r.caller.Open(string(r.op.action), r.on(v))
	if err != nil {
		return r.reading(err, v)
	}
	if err := reader.Object().CheckContent(); err != nil {
		_ = reader.Close() // nothing was read
		return err
	}
	u, err := r.unlockRead(reader.Object())
	if err == nil {
		reader, err = u.read(reader)
	}
	var piece syntax.Span
	if err == nil {
		piece, err = r.describe(reader.Object(), reader)
	}
	if err != nil {
		_ = reader.Close() // the error that counts is err
		return err
	}
	u.tell(r)
	r.recordRead(notify.AccessedGet, reader.Object())
	httpserver.SendObject(r.ctx, reader, piece.Offset, piece.Size)
	return nil
}

// headObject gives the headers of getObject.
func (r *request) headObject() error {
	v, err := r.readWhich()
	if err != nil {
		return err
	}
	on := r.on(v)
	if err := r.caller.BeforeHead(on); err != nil {
		return err
	}
	var o *ais.Object
	var parts ais.ObjectReader
	if r.args.Has("partNumber") { // where the parts begin is known to the reader only
		if parts, err = r.caller.Open(string(r.op.action), on); err == nil {
			defer parts.Close()
			o = parts.Object()
		}
	} else {
		o, err = r.caller.Stat(string(r.op.action), on)
	}
	if err != nil {
		return r.reading(err, v)
	}
	u, err := r.unlockRead(o)
	if err != nil {
		return err
	}
	defer u.end()
	piece, err := r.describe(o, parts)
	if err != nil {
		return err
	}
	u.tell(r)
	r.recordRead(notify.AccessedHead, o)
	r.ctx.Response.Header.SetContentLength(int(piece.Size))
	return nil
}

// describe settles the reply to a read but for its bytes: conditions, the piece that is asked for,
// status and headers. parts is needed only where the request has a part number.
func (r *request) describe(o *ais.Object, parts ais.ObjectReader) (syntax.Span, error) {
	if err := r.checkRead(o); err != nil {
		return syntax.Span{}, err
	}
	piece, status, err := r.piece(o, parts)
	if err != nil {
		return syntax.Span{}, err
	}
	r.setObject(o)
	if err := r.setOverrides(); err != nil {
		return syntax.Span{}, err
	}
	if status == fasthttp.StatusPartialContent {
		r.ctx.SetStatusCode(status)
		r.setContentRange(piece, o.Size)
	}
	if r.wantsChecksum() {
		r.setChecksum(r.pieceChecksum(o, parts, piece))
	}
	return piece, nil
}

// pieceChecksum is the checksum of what is read: that of the object, or of one part where the object's is made of those of
// its parts. Of other pieces none is known.
func (r *request) pieceChecksum(o *ais.Object, parts ais.ObjectReader, piece syntax.Span) *ais.Checksum {
	if o.Attributes.Checksum.Composite && r.args.Has("partNumber") {
		n, _ := r.readPartNumber()
		if sum, ok := partChecksum(parts, n); ok {
			sum.Composite = true // as AWS says of the part of such an object
			return &sum
		}
	}
	if piece.Size == o.Size {
		return &o.Attributes.Checksum
	}
	return &ais.Checksum{}
}

// partChecksum avoids the list of all parts if the reader can look one up.
func partChecksum(reader ais.ObjectReader, n int) (ais.Checksum, bool) {
	switch p := reader.(type) {
	case interface {
		PartChecksum(int) (ais.Checksum, bool)
	}:
		return p.PartChecksum(n)
	case parted:
		all := p.Parts()
		if i := slices.IndexFunc(all, func(p ais.PartInfo) bool { return p.Number == n }); i >= 0 {
			return all[i].Checksum, true
		}
	}
	return ais.Checksum{}, false
}

// wantsChecksum reports whether x-amz-checksum-mode asks for the checksum.
func (r *request) wantsChecksum() bool { return equalFold(r.peek(headerChecksumMode), "enabled") }

// piece resolves partNumber and Range.
func (r *request) piece(o *ais.Object, parts ais.ObjectReader) (syntax.Span, int, error) {
	whole := syntax.Span{Size: o.Size}
	header := r.header(headerRange)
	if r.args.Has("partNumber") {
		if header != "" {
			return whole, 0, failWith(codeInvalidRequest, "Cannot specify both Range header and partNumber query parameter")
		}
		n, err := r.readPartNumber()
		if err != nil {
			return whole, 0, err
		}
		offset, size, ok := parts.Part(n)
		if !ok {
			return whole, 0, &failure{code: codeInvalidPartNumber, detail: []ais.Pair{
				{Name: "ActualPartCount", Value: itoa(int64(max(1, o.PartCount)))}, {Name: "PartNumberRequested", Value: itoa(int64(n))}}}
		}
		if o.PartCount > 0 {
			r.setInt(headerPartsCount, int64(o.PartCount))
		}
		if size == 0 {
			return whole, fasthttp.StatusOK, nil
		}
		return syntax.Span{Offset: offset, Size: size}, fasthttp.StatusPartialContent, nil
	}
	if header == "" || !r.rangeStillHolds(o) {
		return whole, fasthttp.StatusOK, nil
	}
	piece, kind := syntax.ParseRange(header, o.Size)
	switch kind {
	case syntax.RangePart:
		return piece, fasthttp.StatusPartialContent, nil
	case syntax.RangeUnsatisfiable:
		return whole, 0, &failure{code: codeInvalidRange,
			detail:  []ais.Pair{{Name: "RangeRequested", Value: header}, {Name: "ActualObjectSize", Value: itoa(o.Size)}},
			headers: []ais.Pair{{Name: headerContentRange, Value: "bytes */" + itoa(o.Size)}}}
	}
	return whole, fasthttp.StatusOK, nil
}

// readPartNumber reads partNumber.
func (r *request) readPartNumber() (int, error) {
	text := r.arg("partNumber")
	n, ok := syntax.ParseDigits(text)
	if !ok || n < 1 || n > ais.PartsMax {
		return 0, failArgument("Part number must be an integer between 1 and 10000, inclusive.", "partNumber", text)
	}
	return int(n), nil
}

func (r *request) setContentRange(piece syntax.Span, size int64) {
	var buf [80]byte
	r.setBytes(headerContentRange, piece.AppendContentRange(buf[:0], size))
}
