// Package restapi is the server of the REST API. api/openapi.yaml is the reference: the tests hold
// the server to it, route by route. Package api/client defines the wire types.
//
//	proxy ─ /v1… ─→ Serve ─┬─ signature, token ─┬─ objects, listings: on the connection itself ─→ gate
//	                       │                    └─ all else: chi, bodies up to 1 MiB ─┬─→ gate, accounts, clusterstatus
//	                       │                                                          └─→ State, Operator
//	                       └─ /v1/join, /v1/openapi.yaml: without a key ─→ Joiner
//
// It gives a path and a JSON form to what other packages decide: gate guards objects and buckets, accounts has users,
// groups, policies and keys, and clusterstatus has the status and the checks before a removal. What changes the cluster
// goes through commands of the control state wherever there is one. A route's right is in its row in routes.go, and
// is checked before its body is parsed. Objects are the same that the S3 front shows: names are byte for byte the same,
// and the tag of an object stored here is its MD5 too.
//
// Errors are {"error": {"kind", "message", "resource", "request_id"}}; the kinds are those of package
// ais, so the client gives back the kind that the store gave. A field that the server does not know is
// an error, as is an unknown query parameter.
//
// Goroutines: none that outlive a request; emptying a bucket and asking the nodes run a bounded number
// beside its own.
// Handler holds no lock. Nothing here survives a crash, and nothing needs to.
package restapi
