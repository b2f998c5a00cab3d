package gate

import (
	"strconv"

	"github.com/ais/ais"
)

// A write-once policy denies a write that creates an object unless it has s3:if-none-match. The gate answers for both
// from what the store will do, because a request can carry a header that has no effect on its writes.

// underCondition runs the decisions for a write that the store will make on a condition, which may be empty.
func (c *Caller) underCondition(k *ais.Condition, decide func() error) error {
	c.writing = k
	defer func() { c.writing = nil }()
	return decide()
}

// asPartial runs the decisions for the start or a part of a multipart upload.
func (c *Caller) asPartial(decide func() error) error {
	c.partial = true
	defer func() { c.partial = false }()
	return decide()
}

// creationValue returns policy.CreationKey.
func (c *Caller) creationValue() []string {
	if c.request.Action != PutObject {
		return nil
	}
	c.usedContent = true // Precheck does not know the kind of write
	return One(strconv.FormatBool(!c.partial))
}

// noneMatchValue returns s3:if-none-match. A list of ETags does not count, because it lets a write replace any other object.
func (c *Caller) noneMatchValue() []string {
	switch {
	case c.writing == nil:
		return c.facts.Fact("s3:if-none-match")
	case c.writing.IfNoneMatchAny:
		return One("*")
	}
	return nil
}

// ifMatchValue returns s3:if-match, as the client has spelled it if it came in a header.
func (c *Caller) ifMatchValue() []string {
	header := c.facts.Fact("s3:if-match")
	switch {
	case c.writing != nil && !c.writing.IfMatchAny && len(c.writing.IfMatch) == 0:
		return nil
	case len(header) > 0:
		return header
	case c.writing != nil:
		return matchValue(c.writing)
	case c.deleting != nil:
		return matchValue(c.deleting)
	}
	return nil
}
