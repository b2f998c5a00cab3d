package s3

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/syntax"
)

// readDocument reads a whole body of at most limit bytes, holding it to its signature and digests.
func (r *request) readDocument(limit int64, want digests) ([]byte, error) {
	r.body.begin(r, want, ais.ChecksumNone)
	b, err := io.ReadAll(io.LimitReader(&r.body, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(b)) > limit {
		return nil, &failure{code: codeMaxMessageLengthExceeded, detail: []ais.Pair{{Name: "MaxMessageLengthBytes", Value: itoa(limit)}}}
	}
	if err := r.body.finish(); err != nil {
		return nil, err
	}
	r.auditDocument(b)
	return b, nil
}

// depthMax bounds how deeply elements of a request may be nested; what S3 has is far below.
const depthMax = 16

// parseXML reads a document into v, and refuses what v has no place for.
// encoding/xml knows no entities but the five of XML, so nothing
// can grow in it; the size is bounded by whoever read the body, the depth here.
func parseXML(b []byte, v any) error {
	decoder := func() *xml.Decoder {
		raw := xml.NewDecoder(bytes.NewReader(b))
		raw.CharsetReader = func(label string, from io.Reader) (io.Reader, error) { return from, checkEncoding(label, b) }
		return xml.NewTokenDecoder(respelled{&shallow{raw: raw}})
	}
	err := syntax.CheckXML(decoder(), v)
	if refusal, ok := errors.AsType[*failure](err); ok {
		return refusal
	}
	if e, ok := errors.AsType[*syntax.XMLError](err); ok && e.Unknown && unsupportedElements[e.Element] {
		if err = decoder().Decode(new(struct{})); err == nil { // a document that is not well formed is the client's error
			return notImplemented("element", e.Element)
		}
	}
	if err == nil {
		err = decoder().Decode(v)
	}
	if err != nil {
		return malformedXML(err.Error())
	}
	return nil
}

// shallow passes tokens on until elements are nested too deeply.
type shallow struct {
	raw   *xml.Decoder
	depth int
}

func (s *shallow) Token() (xml.Token, error) {
	token, err := s.raw.RawToken()
	switch token.(type) {
	case xml.StartElement:
		if s.depth++; s.depth > depthMax {
			return nil, errors.New("elements are nested too deeply")
		}
	case xml.EndElement:
		s.depth--
	case xml.Directive:
		return nil, errors.New("a DOCTYPE is not allowed")
	}
	return token, err
}
