package gate

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
)

// Job returns the caller as which a job acts: root, connected as the request that started the job was.
func (g *Gate) Job(ctx context.Context, started Recorded) *Caller {
	root, _ := g.config.Users.User(access.RootName)
	c := g.NewCaller()
	c.Reset(ctx, auth.Identity{Root: true, User: root}, started, g.config.Time.Latest())
	return c
}

// AllowCopy authorizes copying an object, with its tags, to the same key of another bucket.
func (c *Caller) AllowCopy(from, to *ais.Bucket, key string) error {
	source, target := Resource{Bucket: from, Key: key, Remote: true}, Resource{Bucket: to, Key: key, Remote: true}
	if c.identity.Root && from.Properties[access.PolicyProperty] == "" && to.Properties[access.PolicyProperty] == "" {
		return c.Allow(GetObject, source)
	}
	o, err := c.Stat(GetObject, source)
	if err != nil {
		return err
	}
	return c.AllowCopyOf(source, o, target)
}

// AllowCopyOf authorizes copying an object that Open or Stat has returned, with its tags.
func (c *Caller) AllowCopyOf(source Resource, o *ais.Object, target Resource) error {
	if len(o.Attributes.Tags) > 0 {
		if err := c.AllowDetail(GetTagging, source, o); err != nil {
			return err
		}
	}
	c.wanted = &ais.Attributes{Tags: o.Attributes.Tags}
	if err := c.Allow(PutObject, target); err != nil || len(c.wanted.Tags) == 0 {
		return err
	}
	target.New = true
	return c.Allow(putTagging, target)
}
