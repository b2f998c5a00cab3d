package ais

import "maps"

// PropertyReplicate is the property of a bucket that is replicated to a remote. Its value is the destination, as
// REMOTE/BUCKET[/PREFIX].
const PropertyReplicate = "remote.replicate"

// ReplicatesTo returns the destination of the bucket's replication, or "".
func (b *Bucket) ReplicatesTo() string { return b.Properties[PropertyReplicate] }

// WithReplication returns a copy of the bucket that has another destination, or none if that is "".
func (b *Bucket) WithReplication(destination string) Bucket {
	next := *b
	next.Properties = map[string]string{}
	maps.Copy(next.Properties, b.Properties)
	if delete(next.Properties, PropertyReplicate); destination != "" {
		next.Properties[PropertyReplicate] = destination
	}
	return next
}
