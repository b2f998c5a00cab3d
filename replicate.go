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

// PropertyPaired marks a bucket that exchanges versions with a bucket of another cluster. It is never removed, because
// versions that the cluster stamps by itself would rank below those that the bucket has got since.
const PropertyPaired = "paired"

// Paired reports whether the bucket orders its versions in a way that other clusters share.
func (b *Bucket) Paired() bool { return b.Properties[PropertyPaired] != "" }

// NounArrival marks the failure of Condition.Arrival.
const NounArrival Noun = "arrival"

// Arrival identifies a version or a deletion that comes from another site. The store checks no object lock for it.
type Arrival struct {
	Version  VersionID
	Created  Stamp
	Replaces Stamp // Modified of the record or tombstone that the version must have here; zero for none
}
