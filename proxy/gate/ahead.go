package gate

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

// Ahead authorizes reads that other nodes carry out for a caller. Only Screen looks an object up.
type Ahead struct{ Caller *Caller }

// errNoObject stands for an object that is missing, or has not been read yet.
var errNoObject = ais.NounErrorf(ais.NotFound, ais.NounObject, "no such object")

// Readable is Gate.Readable.
func (a Ahead) Readable(name string) (*ais.Bucket, error) { return a.Caller.gate.Readable(name) }

// Reload is Gate.Reload.
func (a Ahead) Reload(old *ais.Bucket) (*ais.Bucket, error) { return a.Caller.gate.Reload(old) }

// Allow authorizes a read before the object is opened. If the decision depends on the object's tags, owner or ACL, it
// reports undecided, and nothing of the object may be shown before AllowFound or AllowMissing agrees.
func (a Ahead) Allow(on Resource) (undecided bool, err error) {
	err = a.withoutObject(on, a.Caller.decide)
	if a.Caller.usedObject {
		return true, nil
	}
	return false, a.Caller.logDecision(err)
}

// Screen decides an undecided read at once if the policies refuse it in a bucket with access.ACLsAuto, where few objects
// are shared. It reports whether it has looked the object up and allowed the read.
func (a Ahead) Screen(on Resource) (shared bool, err error) {
	rules, err := a.Caller.gate.Rules(on.Bucket)
	if err != nil || rules.ACLMode() != access.ACLsAuto || on.Bucket.Cached() {
		return false, err
	}
	if a.withoutObject(on, a.Caller.decide) == nil {
		return false, nil
	}
	err = a.Caller.Allow(GetObject, on)
	return err == nil, err
}

// AllowFound authorizes the read of an object that has been opened.
func (a Ahead) AllowFound(on Resource, o *ais.Object) error {
	return a.Caller.confirm(GetObject, on, o)
}

// AllowMissing returns nil if a caller who wanted to read an object may learn that it does not exist.
func (a Ahead) AllowMissing(on Resource) error {
	if err := a.withoutObject(on, a.Caller.Allow); err != nil {
		return err
	}
	return a.Caller.conceal(on.Bucket, on.Key, nil)
}

func (a Ahead) withoutObject(on Resource, decide func(string, Resource) error) error {
	c := a.Caller
	c.focus(on)
	c.object = lookup{err: errNoObject}
	defer func() { c.object = lookup{} }()
	return decide(GetObject, on)
}

// Detach copies the facts of the request, so that the caller can be used after its handler has returned.
func (a Ahead) Detach() {
	c := a.Caller
	facts := c.Record()
	for _, key := range [...]string{"s3:signatureage", "s3:x-amz-content-sha256"} {
		if v := c.facts.Fact(key); len(v) > 0 {
			facts[key] = v[0]
		}
	}
	c.facts = facts
}
