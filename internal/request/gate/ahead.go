package gate

import "github.com/ais/ais"

// These methods authorize reads that other nodes carry out for the caller. None of them opens an object.

// errNoObject stands for an object that is missing, or has not been read yet.
var errNoObject = ais.NounErrorf(ais.NotFound, ais.NounObject, "no such object")

// FindBucket is Gate.Bucket.
func (c *Caller) FindBucket(name string) (*ais.Bucket, error) { return c.gate.Bucket(name) }

// AllowAhead authorizes a read before the object is opened. If the decision depends on the object's tags, owner or ACL,
// it reports undecided, and nothing of the object may be shown before AllowFound or AllowMissing agrees.
func (c *Caller) AllowAhead(on Resource) (undecided bool, err error) {
	err = c.allowWithoutObject(on, c.decide)
	if c.usedObject {
		return true, nil
	}
	return false, err
}

// AllowFound authorizes the read of an object that has been opened.
func (c *Caller) AllowFound(on Resource, o *ais.Object) error { return c.confirm(GetObject, on, o) }

// AllowMissing returns nil if a caller who wanted to read an object may learn that it does not exist.
func (c *Caller) AllowMissing(on Resource) error {
	if err := c.allowWithoutObject(on, c.Allow); err != nil {
		return err
	}
	return c.conceal(on.Bucket, nil)
}

func (c *Caller) allowWithoutObject(on Resource, decide func(string, Resource) error) error {
	c.focus(on)
	c.object = lookup{err: errNoObject}
	defer func() { c.object = lookup{} }()
	return decide(GetObject, on)
}

// Detach copies the facts of the request, so that the caller can be used after its handler has returned.
func (c *Caller) Detach() {
	facts := c.Record()
	for _, key := range [...]string{"s3:signatureage", "s3:x-amz-content-sha256"} {
		if v := c.facts.Fact(key); len(v) > 0 {
			facts[key] = v[0]
		}
	}
	c.facts = facts
}
