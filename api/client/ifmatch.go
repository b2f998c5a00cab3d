package client

import (
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/validator"
)

// ETagNone is the ETag of a group, a policy or a bucket's document that does not exist.
const ETagNone = validator.None

// IfMatch returns a client for one change of a user, a group, a policy, a device, a bucket or a BucketDocument.
// The change is made only if that still has the ETag with which it was read; see IsConflict. An empty ETag is no condition.
func IfMatch(c *Client, etag string) *Client {
	other := c.derive()
	other.ifMatch = etag
	return other
}

// IsConflict reports whether a write was refused because of another one. Read again, and repeat the edit.
func IsConflict(err error) bool {
	if refusal, ok := errors.AsType[*s3Refusal](err); ok {
		return refusal.Code == "PreconditionFailed" || refusal.Code == "OperationAborted"
	}
	return ais.NounOf(err) == validator.Noun
}
