package s3

import (
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/syntax"
)

// The parts of an object that one GetObjectAttributes tells at most, and unless asked for fewer.
const attributePartsMax = 1000

// objectAttributes are the attributes that GetObjectAttributes may be asked for.
var objectAttributes = [...]string{"ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize"}

// readWantedAttributes reads x-amz-object-attributes, which may come several times.
func (r *request) readWantedAttributes() ([]string, error) {
	var wanted []string
	for _, header := range r.fields.PeekAll(headerObjectAttributes) {
		for name := range strings.SplitSeq(string(header), ",") {
			if name = strings.TrimSpace(name); name == "" {
				continue
			}
			if !slices.Contains(objectAttributes[:], name) {
				return nil, failArgument("Invalid attribute name specified.", "x-amz-object-attributes", name)
			}
			wanted = append(wanted, name)
		}
	}
	if len(wanted) == 0 {
		return nil, failWith(codeInvalidRequest, "The x-amz-object-attributes header specifying the attributes to be retrieved is either missing or empty")
	}
	return wanted, nil
}

// parted is an object that knows its parts. Every store opens such.
type parted interface{ Parts() []ais.PartInfo }

// partsPage is which parts are asked for.
type partsPage struct{ after, most int }

func (r *request) readPartsPage() (p partsPage, err error) {
	read := func(header string, or int) int {
		text := r.header(header)
		if text == "" || err != nil {
			return or
		}
		n, ok := syntax.ParseDigits(text)
		if !ok || n > 1<<31-1 {
			err = failArgument("Argument "+strings.ToLower(header)+" must be an integer between 0 and 2147483647", strings.ToLower(header), text)
		}
		return int(n)
	}
	p.most = min(read(headerMaxParts, attributePartsMax), attributePartsMax)
	p.after = read(headerPartMarker, 0)
	return p, err
}

func (r *request) getObjectAttributes() error {
	v, err := r.readVersion()
	if err != nil {
		return err
	}
	wanted, err := r.readWantedAttributes()
	if err != nil {
		return err
	}
	page, err := r.readPartsPage()
	if err != nil {
		return err
	}
	reader, err := r.caller.Open(string(r.op.action), r.on(v))
	if err != nil {
		return r.reading(err, v)
	}
	defer reader.Close()
	o := reader.Object()
	u, err := r.unlockRead(o)
	if err != nil {
		return err
	}
	defer u.end()
	r.setTime(headerLastModified, o.ModifiedUnix)
	r.setVersion(o.Version)
	wants := func(name string) bool { return slices.Contains(wanted, name) }
	b := appendDocument(nil, "GetObjectAttributesResponse")
	if wants("ETag") {
		b = appendElement(b, "ETag", o.Attributes.ETag.String())
	}
	if sum := o.Attributes.Checksum; wants("Checksum") && sum.Value != nil {
		sum.Parts = 0 // here alone AWS does not tell their number behind the checksum
		b = appendOpen(b, "Checksum")
		b = appendChecksumElement(b, &sum)
		b = appendElement(b, "ChecksumType", checksumType(sum.Composite))
		b = appendClose(b, "Checksum")
	}
	if wants("ObjectParts") && o.PartCount > 0 {
		p, ok := reader.(parted)
		if !ok {
			return ais.Errorf(ais.Internal, "the store does not report the parts of %q", o.Name)
		}
		b = appendObjectParts(b, p.Parts(), page)
	}
	if wants("StorageClass") {
		b = appendStorageClass(b, o.Attributes.StorageClass)
	}
	if wants("ObjectSize") {
		b = appendIntElement(b, "ObjectSize", o.Size)
	}
	r.sendXML(appendClose(b, "GetObjectAttributesResponse"))
	return nil
}

// appendObjectParts appends one page of the parts of an object, with how many there are.
func appendObjectParts(b []byte, parts []ais.PartInfo, page partsPage) []byte {
	count := len(parts)
	from, _ := slices.BinarySearchFunc(parts, page.after+1, func(p ais.PartInfo, n int) int { return p.Number - n })
	parts = parts[from:]
	truncated := len(parts) > page.most
	parts = parts[:min(len(parts), page.most)]
	next := page.after
	if len(parts) > 0 {
		next = parts[len(parts)-1].Number
	}
	b = appendOpen(b, "ObjectParts")
	b = appendIntElement(b, "PartsCount", int64(count))
	b = appendIntElement(b, "PartNumberMarker", int64(page.after))
	b = appendIntElement(b, "NextPartNumberMarker", int64(next))
	b = appendIntElement(b, "MaxParts", int64(page.most))
	b = appendBoolElement(b, "IsTruncated", truncated)
	for i := range parts {
		b = appendOpen(b, "Part")
		b = appendIntElement(b, "PartNumber", int64(parts[i].Number))
		b = appendIntElement(b, "Size", parts[i].Size)
		b = appendChecksumElement(b, &parts[i].Checksum)
		b = appendClose(b, "Part")
	}
	return appendClose(b, "ObjectParts")
}
