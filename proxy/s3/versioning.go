package s3

import (
	"encoding/xml"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
)

// versioningBodyMax bounds the document of PutBucketVersioning, in bytes.
const versioningBodyMax = 1 << 10

// versioningDocument is the body of PutBucketVersioning.
type versioningDocument struct {
	XMLName   xml.Name `xml:"VersioningConfiguration"`
	Status    string   `xml:"Status"`
	MFADelete string   `xml:"MfaDelete"`
}

// state returns which state a bucket is to have.
func (d *versioningDocument) state() (ais.Versioning, error) {
	switch d.MFADelete {
	case "", "Disabled":
	case "Enabled":
		return 0, failWith(codeNotImplemented, "MFA delete is not implemented.")
	default:
		return 0, malformedXML("MfaDelete must be Enabled or Disabled")
	}
	switch d.Status {
	case "Enabled":
		return ais.VersioningEnabled, nil
	case "Suspended":
		return ais.VersioningSuspended, nil
	case "":
		return 0, fail(codeIllegalVersioning)
	}
	return 0, malformedXML("Status must be Enabled or Suspended")
}

func (r *request) putBucketVersioning() error {
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	document, err := r.readDocument(versioningBodyMax, want)
	if err != nil {
		return err
	}
	if len(document) == 0 {
		return fail(codeMissingRequestBody)
	}
	var d versioningDocument
	if err := parseXML(document, &d); err != nil {
		return err
	}
	state, err := d.state()
	if err != nil {
		return err
	}
	return r.changeBucket(r.op.action, func(b *ais.Bucket) error {
		if _, locks := b.ObjectLock(); locks && state != ais.VersioningEnabled {
			return failWith(codeInvalidBucketState, "An Object Lock configuration is present on this bucket, so the versioning state cannot be changed.")
		}
		if b.Retains() && state != ais.VersioningEnabled {
			return failWith(codeInvalidBucketState, "The bucket has undo or snapshots, so versioning cannot be suspended.")
		}
		b.Versioning = state
		if d.MFADelete != "" {
			setProperty(b, gate.MFADeleteProperty, d.MFADelete)
		}
		return nil
	})
}

func (r *request) getBucketVersioning() error {
	b := appendDocument(nil, "VersioningConfiguration")
	switch r.bucket.Versioning {
	case ais.VersioningEnabled:
		b = appendElement(b, "Status", "Enabled")
	case ais.VersioningSuspended:
		b = appendElement(b, "Status", "Suspended")
	}
	if value, ok := r.bucket.Properties[gate.MFADeleteProperty]; ok {
		b = appendElement(b, "MfaDelete", value)
	}
	r.sendXML(appendClose(b, "VersioningConfiguration"))
	return nil
}
