package gate

import (
	"github.com/ais/ais"
)

func resourceOf(r *ais.DeleteRequest, remote bool) Resource {
	return Resource{Bucket: r.Bucket, Key: r.Name, Version: r.Version, Remote: remote}
}

// Delete deletes an object or a version. r.Bypass counts only if the caller has the permission for it.
func (c *Caller) Delete(r *ais.DeleteRequest) (ais.DeleteResult, error) {
	if err := c.allowDelete(r, false); err != nil {
		return ais.DeleteResult{}, err
	}
	done, err := c.gate.config.Objects.Delete(c.changeContext(r.Bucket), r)
	if r.Version == nil {
		err = c.missing(r.Bucket, r.Name, err)
	}
	return done, err
}

// DeleteAll is Delete for keys on any node. It returns an outcome for each request.
func (c *Caller) DeleteAll(requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	done := make([]ais.DeleteOutcome, len(requests))
	var allowed []*ais.DeleteRequest
	var positions []int
	for i, r := range requests {
		if done[i].Err = c.allowDelete(r, true); done[i].Err == nil {
			allowed, positions = append(allowed, r), append(positions, i)
		}
	}
	if len(allowed) > 0 {
		for k, outcome := range c.gate.config.DeleteAll(c.changeContext(allowed[0].Bucket), allowed) {
			outcome.Err = c.missing(allowed[k].Bucket, allowed[k].Name, outcome.Err)
			done[positions[k]] = outcome
		}
	}
	for i, r := range requests {
		c.LogDelete(r.Name, done[i].Err)
	}
	return done
}

// Probe authorizes a conditional delete and returns NotFound if it would find nothing.
func (c *Caller) Probe(r *ais.DeleteRequest, remote bool) error {
	if err := c.allowDelete(r, remote); err != nil {
		return err
	}
	_, err := c.stat(resourceOf(r, remote))
	return err
}

func (c *Caller) allowDelete(r *ais.DeleteRequest, remote bool) error {
	on := resourceOf(r, remote)
	c.deleting = &r.Condition
	defer func() { c.deleting = nil }()
	if err := c.Allow(DeleteObject, on); err != nil {
		return err
	}
	if err := checkMarkerReachable(on); err != nil {
		return err
	}
	r.Bypass = r.Bypass && c.mayForce(on)
	return c.allowCompare(on, &r.Condition)
}
