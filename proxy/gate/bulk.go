package gate

import "github.com/ais/ais"

// PreparePut authorizes an unconditional Put of a key that another node may serve. The returned function stores the
// object. It does not use the Caller, so several may run at once.
func (c *Caller) PreparePut(r *ais.PutRequest, a *ais.Attributes) (store func() error, err error) {
	if err := c.underCondition(&ais.Condition{}, func() error { return c.AllowNewAnywhere(r.Bucket, r.Name, a) }); err != nil {
		return nil, err
	}
	if err := c.Admit(r, a); err != nil {
		return nil, err
	}
	ctx := c.changeContext(r.Bucket)
	put := c.gate.config.PutAnywhere
	return func() error { return put(ctx, r) }, nil
}

// AllowNewAnywhere is AllowNew for a key that another node may serve.
func (c *Caller) AllowNewAnywhere(b *ais.Bucket, key string, a *ais.Attributes) error {
	return c.allowNew(Resource{Bucket: b, Key: key, Remote: true}, a)
}
