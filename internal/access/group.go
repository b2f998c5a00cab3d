package access

// GroupPrefix begins the principal by which a bucket policy names the members of a group. It is not an ARN, because
// stored policies may hold the ARNs of groups, which match nobody and must not begin to grant access.
const GroupPrefix = "group/"

// Groups is implemented by the Users that know groups.
type Groups interface {
	// HasGroup reports whether a bucket policy may name a group.
	HasGroup(name string) bool
}
