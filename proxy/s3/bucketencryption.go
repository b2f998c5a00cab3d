package s3

import (
	"encoding/xml"

	"github.com/ais/ais/internal/sse"
)

// bucketEncryption says how new objects of a bucket are encrypted that say nothing of it themselves.
var bucketEncryption = bucketDocument[defaultEncryption]{
	property: "encryption",
	missing:  codeServerSideEncryptionNotFound,
	parse:    parseDefaultEncryption,
	check:    checkDefaultKey,
	form:     func(d *defaultEncryption) []byte { return d.appendTo(nil) },
}

// defaultEncryption is what a bucket's encryption document says.
type defaultEncryption struct {
	method         sse.Method // None, Cluster or Named
	keyID          string     // of Named; "" is the default key
	bucketKey      bool
	blocks         string // the encryption type that is refused: "SSE-C", "NONE" for none, "" if nothing is said of it
	blocksCustomer bool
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

func parseDefaultEncryption(b []byte) (*defaultEncryption, error) {
	var d encryptionDocument
	if err := parseXML(b, &d); err != nil {
		return nil, err
	}
	if len(d.Rules) != 1 {
		return nil, malformedXML("want exactly one Rule")
	}
	rule := &d.Rules[0]
	e := &defaultEncryption{bucketKey: rule.BucketKey}
	if rule.Default == nil && rule.Blocked == nil {
		return nil, malformedXML("Rule needs ApplyServerSideEncryptionByDefault or BlockedEncryptionTypes")
	}
	if by := rule.Default; by != nil {
		switch by.Algorithm {
		case algorithmAES:
			e.method = sse.Cluster
		case algorithmKMS:
			e.method = sse.Named
		default:
			return nil, malformedXML("SSEAlgorithm must be AES256 or aws:kms")
		}
		if by.KeyID != nil {
			if e.method != sse.Named {
				return nil, failArgument("a KMSMasterKeyID is not applicable if the default sse algorithm is not aws:kms or aws:kms:dsse", "ApplyServerSideEncryptionByDefault", "")
			}
			if e.keyID = *by.KeyID; !validKeyID(e.keyID) {
				return nil, malformedXML("KMSMasterKeyID must be 1 to 2048 printable characters")
			}
		}
	}
	if rule.Blocked != nil {
		if len(rule.Blocked.Types) != 1 || rule.Blocked.Types[0] != "SSE-C" && rule.Blocked.Types[0] != "NONE" {
			return nil, malformedXML("want one EncryptionType, SSE-C or NONE")
		}
		e.blocks = rule.Blocked.Types[0]
		e.blocksCustomer = e.blocks == "SSE-C"
	}
	return e, nil
}

func (d *defaultEncryption) appendTo(b []byte) []byte {
	b = appendDocument(b, "ServerSideEncryptionConfiguration")
	b = appendOpen(b, "Rule")
	if d.method != sse.None {
		b = appendOpen(b, "ApplyServerSideEncryptionByDefault")
		b = appendElement(b, "SSEAlgorithm", algorithmOf(d.method))
		if d.keyID != "" {
			b = appendElement(b, "KMSMasterKeyID", d.keyID)
		}
		b = appendClose(b, "ApplyServerSideEncryptionByDefault")
	}
	b = appendBoolElement(b, "BucketKeyEnabled", d.bucketKey)
	if d.blocks != "" {
		b = appendOpen(b, "BlockedEncryptionTypes")
		b = appendElement(b, "EncryptionType", d.blocks)
		b = appendClose(b, "BlockedEncryptionTypes")
	}
	b = appendClose(b, "Rule")
	return appendClose(b, "ServerSideEncryptionConfiguration")
}
