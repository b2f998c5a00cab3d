// Package provision gives a cluster the root key, settings, buckets and drives that the command line of a node asks for. It
// runs at every start, before the public port opens, and proposes only what differs. A node with peers applies only what has
// changed since its last start; see variables.go.
//
// The file provisioned.json in the node's directory remembers what earlier plans have asked for:
//
//	{"root_keys": ["admin"], "settings": ["s3.region"], "folders": ["photos"], "variables": {"root key": "…"}}
//
// With it, a root key or setting that a plan no longer has is removed, those that an operator has made are left alone,
// and a folder creates its bucket only once. A name is recorded before its key or setting is stored, and dropped after
// it has been removed, so the next start completes an interrupted one. The file holds no secret.
// It also has the keys that the first start and 'ais key reset-root' have generated.
//
// Goroutines: this package starts none. Apply must have returned before FollowFolders begins, and Drives.Attach before
// Drives.Run. Any goroutine may ask for the reports.
package provision
