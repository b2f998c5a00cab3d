package s3

import (
	"encoding/xml"

	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/proxy/encryption"
)

// bucketEncryption says how new objects of a bucket are encrypted that say nothing of it themselves.
var bucketEncryption = bucketDocument[encryption.Default]{
	property: encryption.Property,
	missing:  codeServerSideEncryptionNotFound,
	parse:    ParseDefaultEncryption,
	check:    func(r *request, d *encryption.Default) error { return r.h.config.Encryption.CheckDefault(d) },
	form:     formatDefaultEncryption,
}

// encryptionDocument is the body of PutBucketEncryption.
type encryptionDocument struct {
	XMLName xml.Name `xml:"ServerSideEncryptionConfiguration"`
	Rules   []struct {
		Default *struct {
			Algorithm string  `xml:"SSEAlgorithm"`
			KeyID     *string `xml:"KMSMasterKeyID"`
		} `xml:"ApplyServerSideEncryptionByDefault"`
		BucketKey bool `xml:"BucketKeyEnabled"`
		Blocked   *struct {
			Types []string `xml:"EncryptionType"`
		} `xml:"BlockedEncryptionTypes"`
	} `xml:"Rule"`
}

// ParseDefaultEncryption reads the body of PutBucketEncryption, which is also the form in which a bucket keeps it.
func ParseDefaultEncryption(b []byte) (*encryption.Default, error) {
	var d encryptionDocument
	if err := parseXML(b, &d); err != nil {
		return nil, err
	}
	if len(d.Rules) != 1 {
		return nil, malformedXML("want exactly one Rule")
	}
	rule := &d.Rules[0]
	e := &encryption.Default{BucketKey: rule.BucketKey}
	if rule.Default == nil && rule.Blocked == nil {
		return nil, malformedXML("Rule needs ApplyServerSideEncryptionByDefault or BlockedEncryptionTypes")
	}
	if by := rule.Default; by != nil {
		switch by.Algorithm {
		case algorithmAES:
			e.Method = sse.Cluster
		case algorithmKMS:
			e.Method = sse.Named
		default:
			return nil, malformedXML("SSEAlgorithm must be AES256 or aws:kms")
		}
		if by.KeyID != nil {
			if e.Method != sse.Named {
				return nil, failArgument("a KMSMasterKeyID is not applicable if the default sse algorithm is not aws:kms or aws:kms:dsse", "ApplyServerSideEncryptionByDefault", "")
			}
			if e.KeyID = *by.KeyID; !encryption.ValidKeyID(e.KeyID) {
				return nil, malformedXML("KMSMasterKeyID must be 1 to 2048 printable characters")
			}
		}
	}
	if rule.Blocked != nil {
		if len(rule.Blocked.Types) != 1 || rule.Blocked.Types[0] != "SSE-C" && rule.Blocked.Types[0] != "NONE" {
			return nil, malformedXML("want one EncryptionType, SSE-C or NONE")
		}
		e.Blocks = rule.Blocked.Types[0]
	}
	return e, nil
}

func formatDefaultEncryption(d *encryption.Default) []byte {
	b := appendDocument(nil, "ServerSideEncryptionConfiguration")
	b = appendOpen(b, "Rule")
	if d.Method != sse.None {
		b = appendOpen(b, "ApplyServerSideEncryptionByDefault")
		b = appendElement(b, "SSEAlgorithm", algorithmOf(d.Method))
		if d.KeyID != "" {
			b = appendElement(b, "KMSMasterKeyID", d.KeyID)
		}
		b = appendClose(b, "ApplyServerSideEncryptionByDefault")
	}
	b = appendBoolElement(b, "BucketKeyEnabled", d.BucketKey)
	if d.Blocks != "" {
		b = appendOpen(b, "BlockedEncryptionTypes")
		b = appendElement(b, "EncryptionType", d.Blocks)
		b = appendClose(b, "BlockedEncryptionTypes")
	}
	b = appendClose(b, "Rule")
	return appendClose(b, "ServerSideEncryptionConfiguration")
}
