// Package console serves the web console at /_console/ on the public port.
//
// The console is a static page that calls the public S3 and REST APIs, so this package has no access to the cluster.
// Its sources are in ui. `make console` builds them into dist, which is committed and embedded.
//
// Stored pages share the console's origin. The headers in headers.go and the key in key.go keep them away from a
// login; see docs/internals/console.md for the argument.
//
// A Handler starts no goroutines and has no state that outlasts the process.
package console
