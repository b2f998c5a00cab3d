package s3

import (
	"crypto/md5"
	"encoding/xml"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/internal/syntax"
)

// completeBodyMax bounds the document of CompleteMultipartUpload, in bytes: 10,000 parts with tags and
// checksums, generously spaced.
const completeBodyMax = 4 << 20

// completeDocument is the body of CompleteMultipartUpload.
type completeDocument struct {
	XMLName xml.Name       `xml:"CompleteMultipartUpload"`
	Parts   []completePart `xml:"Part"`
}

type completePart struct {
	Number *int   `xml:"PartNumber"`
	ETag   string `xml:"ETag"`
	Sums   []struct {
		XMLName xml.Name
		Value   string `xml:",chardata"`
	} `xml:",any"` // ChecksumCRC32 and the like
}

// parseComplete reads the parts of a completion and holds them to all rules that can be checked
// without knowing the upload.
func parseComplete(b []byte) ([]ais.CompletedPart, error) {
	var d completeDocument
	if err := parseXML(b, &d); err != nil {
		return nil, err
	}
	if len(d.Parts) == 0 {
		return nil, fail(codeMalformedXML)
	}
	if len(d.Parts) > ais.PartsMax {
		return nil, fail(codeMalformedXML)
	}
	parts := make([]ais.CompletedPart, len(d.Parts))
	for i := range d.Parts {
		p := &d.Parts[i]
		if p.Number == nil || p.ETag == "" {
			return nil, fail(codeMalformedXML)
		}
		number := *p.Number
		if number < 1 {
			return nil, failArgument("PartNumber must be >= 1", "PartNumber", itoa(int64(number)))
		}
		if number > ais.PartsMax {
			return nil, failArgument("Part number must be an integer between 1 and 10000, inclusive.", "partNumber", itoa(int64(number)))
		}
		if i > 0 && number <= parts[i-1].Number {
			return nil, fail(codeInvalidPartOrder)
		}
		tag, ok := ais.ParseETag(strings.TrimSpace(p.ETag))
		if !ok {
			return nil, invalidPart(number, p.ETag)
		}
		sum, err := p.checksum()
		if err != nil {
			return nil, err
		}
		parts[i] = ais.CompletedPart{Number: number, ETag: tag, Checksum: sum}
	}
	return parts, nil
}

func invalidPart(number int, tag string) error {
	return &failure{code: codeInvalidPart, detail: []ais.Pair{
		{Name: "PartNumber", Value: itoa(int64(number))}, {Name: "ETag", Value: strings.Trim(tag, `"`)}}}
}

// checksum gives the one checksum that a part may be named with.
func (p *completePart) checksum() (c ais.Checksum, err error) {
	for _, s := range p.Sums {
		name, ok := strings.CutPrefix(s.XMLName.Local, "Checksum")
		a, known := checksum.Parse(name)
		if !ok || !known || s.Value == "" {
			continue
		}
		if c.Algorithm != ais.ChecksumNone {
			return c, badPartChecksum()
		}
		value, err := checksum.Decode(a, s.Value)
		if err != nil {
			return c, badPartChecksum()
		}
		c = ais.Checksum{Algorithm: a, Value: value}
	}
	return c, nil
}

func badPartChecksum() error {
	return failArgument("Invalid Base64 or multiple checksums present in request", "Checksum", "null")
}

// completion is what the headers say of the object that is to be made.
type completion struct {
	algorithm ais.ChecksumAlgorithm
	value     []byte // nil: not given
	kind      string // x-amz-checksum-type
	size      int64  // -1: not given
	parts     []ais.CompletedPart
}

func (r *request) readCompletion() (c completion, err error) {
	if c.algorithm, c.value, err = r.readChecksumHeader(); err != nil {
		return c, err
	}
	if c.kind = r.header(headerChecksumType); c.kind != "" && !strings.EqualFold(c.kind, "COMPOSITE") && !strings.EqualFold(c.kind, "FULL_OBJECT") {
		return c, failWith(codeInvalidRequest, "Value for x-amz-checksum-type header is invalid.")
	}
	c.size = -1
	if text := r.header(headerMultipartSize); text != "" {
		var ok bool
		if c.size, ok = syntax.ParseDigits(text); !ok {
			if _, negative := syntax.ParseDigits(strings.TrimPrefix(text, "-")); negative {
				return c, failWith(codeInvalidRequest, "Value for x-amz-mp-object-size header is less than zero: '"+text+"'")
			}
			return c, failWith(codeInvalidRequest, "Value for x-amz-mp-object-size header is invalid: '"+text+"'")
		}
	}
	return c, nil
}

func (r *request) completeUpload() error {
	id, err := r.readUpload()
	if err != nil {
		return err
	}
	said, err := r.readCompletion()
	if err != nil {
		return err
	}
	md5, err := r.readContentMD5()
	if err != nil {
		return err
	}
	document, err := r.readDocument(completeBodyMax, digests{md5: md5})
	if err != nil {
		return err
	}
	parts, err := parseComplete(document)
	if err != nil {
		return err
	}
	customer, err := r.readCustomerKey(ownKey())
	if err != nil {
		return err
	}
	if err := r.matchDeclared(id, parts); err != nil {
		return err
	}
	said.parts = parts
	o, err := r.caller.Complete(&ais.CompleteRequest{
		Bucket: r.bucket, Name: r.address.key, Upload: id, Parts: parts,
		Condition: r.readCondition(objectConditions),
		Seal: func(a ais.Attributes, parts []ais.PartInfo) (ais.Attributes, error) {
			if err := r.checkCompletion(&a, customer); err != nil {
				return a, err
			}
			return said.seal(a, parts)
		},
	})
	if err != nil {
		return r.uploading(r.writing(err))
	}
	r.setWritten(o.Version)
	if len(o.Attributes.Encryption) > 0 {
		about, err := sse.Decode(o.Attributes.Encryption)
		if err != nil {
			return err
		}
		r.setEncryption(about, customer)
	}
	b := appendDocument(nil, "CompleteMultipartUploadResult")
	b = appendElement(b, "Location", r.location())
	b = appendElement(b, "Bucket", r.bucket.Name)
	b = appendElement(b, "Key", r.address.key)
	b = appendETagElement(b, o.Attributes.ETag)
	if sum := &o.Attributes.Checksum; sum.Value != nil {
		b = appendChecksumElement(b, sum)
		b = appendElement(b, "ChecksumType", checksumType(sum.Composite))
	}
	r.sendXML(appendClose(b, "CompleteMultipartUploadResult"))
	return nil
}

// matchDeclared holds the checksums that a completion gives its parts to the algorithm that the upload has declared. Those of
// an upload that has declared none were compared when the parts came, and are dropped.
func (r *request) matchDeclared(id ais.WriteID, parts []ais.CompletedPart) error {
	var declared ais.Checksum
	switch u, err := r.caller.Upload(string(r.op.action), r.onUpload(id)); {
	case err == nil:
		declared = u.Attributes.Checksum
	case !ais.IsKind(err, ais.NotFound): // if it is completed already, the answer is that of then
		return err
	}
	for i := range parts {
		p := &parts[i]
		if declared.Algorithm == ais.ChecksumNone {
			p.Checksum = ais.Checksum{}
		} else if a := p.Checksum.Algorithm; a != ais.ChecksumNone && a != declared.Algorithm {
			return failWith(codeBadDigest, "The "+strings.ToLower(checksum.Name(a))+" you specified for part "+itoa(int64(p.Number))+" did not match what we received.")
		}
	}
	return nil
}

// multipartTag is the tag of a multipart object: the MD5 of the MD5s of its parts, and their number.
func multipartTag(parts []ais.ETag) ais.ETag {
	h := md5.New()
	for i := range parts {
		h.Write(parts[i].Sum[:])
	}
	t := ais.ETag{Parts: uint32(len(parts))}
	h.Sum(t.Sum[:0])
	return t
}

// seal gives the attributes of the object that parts make.
func (c *completion) seal(a ais.Attributes, parts []ais.PartInfo) (ais.Attributes, error) {
	tags := make([]ais.ETag, len(parts))
	size := int64(0)
	for i := range parts {
		tags[i] = parts[i].ETag
		size += parts[i].Size
	}
	if c.size >= 0 && c.size != size {
		return a, failWith(codeInvalidRequest, "The provided 'x-amz-mp-object-size' header value "+itoa(c.size)+
			" does not match what was computed: "+itoa(size))
	}
	a.ETag = multipartTag(tags)
	sum, err := c.checksum(a.Checksum, parts)
	a.Checksum = sum
	return a, err
}

// checksum joins the checksums of the parts as the upload has declared it, and holds the result to
// what the completion says.
func (c *completion) checksum(declared ais.Checksum, parts []ais.PartInfo) (ais.Checksum, error) {
	sum := declared
	if sum.Algorithm == ais.ChecksumNone { // the parts have got ours, and what the completion names counts for nothing
		if !allHave(parts, ais.ChecksumCRC64NVME) {
			return ais.Checksum{}, nil
		}
		sum.Algorithm = ais.ChecksumCRC64NVME
		c = &completion{size: c.size}
	}
	name := checksum.Name(sum.Algorithm)
	switch {
	case c.kind != "" && !strings.EqualFold(c.kind, checksumType(sum.Composite)):
		return sum, failWith(codeInvalidRequest, "The upload was created using the "+checksumType(sum.Composite)+
			" checksum mode. The complete request must use the same checksum mode.")
	case c.algorithm != ais.ChecksumNone && c.algorithm != sum.Algorithm:
		return sum, failWith(codeInvalidRequest, "Checksum Type mismatch occurred, expected checksum Type: "+
			name+", actual checksum Type: "+checksum.Name(c.algorithm))
	}
	values := make([][]byte, len(parts))
	whole := make([]checksum.Part, len(parts))
	for i := range parts {
		if parts[i].Checksum.Algorithm != sum.Algorithm || parts[i].Checksum.Value == nil ||
			sum.Composite && i < len(c.parts) && c.parts[i].Checksum.Algorithm == ais.ChecksumNone {
			return sum, failWith(codeInvalidRequest, "The upload was created using a "+strings.ToLower(name)+
				" checksum. The complete request must include the checksum for each part. It was missing for part "+
				itoa(int64(parts[i].Number))+" in the request.")
		}
		values[i] = parts[i].Checksum.Value
		whole[i] = checksum.Part{Value: values[i], Size: parts[i].Size}
	}
	var err error
	if sum.Composite {
		sum.Parts = uint32(len(parts))
		sum.Value, err = checksum.Composite(sum.Algorithm, values)
	} else {
		sum.Value, err = checksum.FullObject(sum.Algorithm, whole)
	}
	if err != nil {
		return sum, err
	}
	if c.value != nil && string(c.value) != string(sum.Value) {
		return sum, failWith(codeBadDigest, "The "+name+" you specified did not match the calculated checksum.")
	}
	return sum, nil
}

// allHave reports whether every part has a checksum of an algorithm.
func allHave(parts []ais.PartInfo, a ais.ChecksumAlgorithm) bool {
	for i := range parts {
		if parts[i].Checksum.Algorithm != a || parts[i].Checksum.Value == nil {
			return false
		}
	}
	return true
}
