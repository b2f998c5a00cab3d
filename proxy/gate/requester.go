package gate

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/proxy/events/watch"
)

// requestIDFact is the key of the request's id in Facts. Condition keys are lower case, so no policy can name it.
const requestIDFact = "RequestID"

// changeContext returns the context for creating or deleting objects in a bucket. It names the caller if the bucket
// has notification rules.
func (c *Caller) changeContext(b *ais.Bucket) context.Context {
	if b.Properties[notify.Property] == "" {
		return c.ctx
	}
	info := watch.Requester{Principal: watch.ByAnonymous, SourceIP: c.fact("aws:sourceip"), RequestID: c.fact(requestIDFact)}
	if u := c.identity.User; u != nil {
		info.Principal = u.ID
		if notify.ForMinIO(b) {
			info.Principal = c.identity.AccessKey
		}
	}
	return watch.WithRequester(c.ctx, info)
}

// EventContext returns the context for recording an event of the caller in a bucket.
func (c *Caller) EventContext(b *ais.Bucket) context.Context { return c.changeContext(b) }

func (c *Caller) fact(key string) string {
	if values := c.facts.Fact(key); len(values) > 0 {
		return values[0]
	}
	return ""
}
