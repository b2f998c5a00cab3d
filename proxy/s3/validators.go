package s3

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/validator"
)

// validated reports whether the operation is about a document whose GET returns an ETag, and whose PUT and DELETE take
// If-Match. AWS has neither.
func (op *operation) validated() bool {
	switch op.sub {
	case "tagging":
		return true
	case "policy", "lifecycle", "cors", "notification", "website", "encryption", "publicAccessBlock":
		return op.on == onBucket
	}
	return false
}

func propertyValidator(b *ais.Bucket, property string) string {
	text, ok := b.Properties[property]
	if !ok {
		return validator.None
	}
	return validator.Of(text)
}

// checkProperty evaluates If-Match for a document of a bucket.
func (r *request) checkProperty(b *ais.Bucket, property string) error {
	return validator.Check(r.header(headerIfMatch), propertyValidator(b, property), "the document")
}
