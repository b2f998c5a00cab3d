package s3

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"strings"
	"unicode"

	"github.com/ais/ais/internal/lifecycle"
)

// elementSpellings maps the names that some SDKs give to elements to those of the S3 API.
var elementSpellings = map[string]string{
	"CompletedMultipartUpload":       "CompleteMultipartUpload",
	"CompleteMultipartUploadRequest": "CompleteMultipartUpload",
	"MultipartUpload":                "CompleteMultipartUpload",
	"BucketLifecycleConfiguration":   "LifecycleConfiguration",
	"CreateBucketConstraint":         "CreateBucketConfiguration",
	"ObjectLockLegalHold":            "LegalHold",
	"ObjectLockRetention":            "Retention",
	"MFADelete":                      "MfaDelete",
}

// respelled passes on the tokens of a document under their standard names. It drops MinIO's extensions that are
// switched off, and fails with the refusal of any other.
type respelled struct {
	from xml.TokenReader
}

func (s respelled) Token() (xml.Token, error) {
	token, err := s.from.Token()
	switch t := token.(type) {
	case xml.StartElement:
		if e := findExtension(inDocument, []byte(t.Name.Local)); e != nil {
			if err := s.skipSwitchedOff(t, e); err != nil {
				return nil, err
			}
			return xml.Comment{}, nil
		}
		t.Name.Local = cmp.Or(elementSpellings[t.Name.Local], t.Name.Local)
		return t, err
	case xml.EndElement:
		t.Name.Local = cmp.Or(elementSpellings[t.Name.Local], t.Name.Local)
		return t, err
	}
	return token, err
}

func (s respelled) skipSwitchedOff(start xml.StartElement, e *extension) error {
	for {
		token, err := s.from.Token()
		if err != nil {
			return malformedXML(err.Error())
		}
		if end, ok := token.(xml.EndElement); ok && end == start.End() {
			return nil
		}
		if text, ok := token.(xml.CharData); !ok || !switchedOff(bytes.TrimSpace(text)) {
			return e.refusal()
		}
	}
}

// checkEncoding accepts a declared encoding unless reading the document as UTF-8 could change a key. A document whose
// declaration is readable is not in UTF-16, whatever it says.
func checkEncoding(label string, document []byte) error {
	ascii := !bytes.ContainsFunc(document, func(c rune) bool { return c > unicode.MaxASCII })
	if ascii || strings.EqualFold(label, "utf8") || strings.EqualFold(label, "utf-16") {
		return nil
	}
	return errors.New("use UTF-8")
}

// respellRule rewrites the forms of a lifecycle rule that MinIO accepts and that have only one meaning. The result is
// the form of AWS, which nodes of every release can read.
func respellRule(r *lifecycle.Rule) {
	switch f := r.Filter; {
	case f == nil && r.Prefix == nil: // a misspelt filter has been refused as an unknown element
		r.Filter = &lifecycle.Filter{}
	case f == nil || r.Prefix == nil:
	case *r.Prefix == "":
		r.Prefix = nil
	case f.And == nil && countConditions(&f.Conditions) == 0:
		r.Filter = nil
	}
	if f := r.Filter; f != nil && f.And != nil && countConditions(f.And) == 1 && countConditions(&f.Conditions) == 0 {
		r.Filter = &lifecycle.Filter{Conditions: *f.And}
	}
	if e := r.Expiration; e != nil && e.Marker != nil && !*e.Marker && (e.Days != nil || e.Date != "") {
		e.Marker = nil
	}
}

func countConditions(c *lifecycle.Conditions) int {
	n := len(c.Tags)
	for _, set := range []bool{c.Prefix != nil, c.Greater != nil, c.Less != nil} {
		if set {
			n++
		}
	}
	return n
}
