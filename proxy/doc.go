// Package proxy is the gateway role: which node answers a request, and passing it on.
//
// It knows no dialect: it reads of a request the bucket and the name, no more, and whoever serves it, here
// or there, is the same handler of package s3 or restapi. It does not place objects: Places tells it who is
// the home of a name. It keeps nothing and merges nothing.
//
//	public port ─ S3, API ─→ subject ─→ home ─┬─ here, or no name ─────→ this node's doors
//	                            ↑              ├─ REST, elsewhere ──────→ 307 with a ticket
//	                            │              ├─ a read ─ hedge ─ Do ──→ Receive of the home, or of a copy
//	                            │              ├─ elsewhere ─ Do ───────→ Receive of the home ─→ its doors
//	                            └─ hold ←──────┴─ nobody, just now
//
// A read may be answered by a copy. The home is asked first, a copy as soon as the home has failed or has been
// silent for Limits.Patience; for Limits.Doubt afterwards the copies come first, but for one read that finds out.
// A large server-side copy may be served by a replica of its source (copy.go).
//
// # One hop
//
// A request that is passed on is the client's own, byte for byte in what a signature covers: method, target,
// Host, headers, body. The home verifies it itself. These headers are added, which a client cannot set (they
// are overwritten here, and not read on the public port):
//
//	Ais-Passed: <door> <mode> [expect] [form=<name>]
//	Ais-Channel: open | local | encrypted
//	Ais-Client: <address>
//	Ais-Request: <request id> trace [audit]
//
// The second says how the client is connected to the gateway (httpserver.Channel), the third from which IP address.
// door is s3 or api, mode is serve or ask. "expect" says that the client sent Expect: 100-continue, which the
// home puts back before it verifies: between the nodes that header says that the body has not arrived yet.
// "form" has the name, percent-encoded, where
// it is in the body: a browser posts a form to the bucket, and the gateway has read its fields. Receive serves such a
// request or answers 503 with
//
//	Ais-Not-Served: stale-map | not-ready
//
// and never passes it on: two nodes with two maps cannot send a request round in a circle. An ask is the
// same request without its body, answered 204 if it would be served. It goes first where the body is too long
// to be kept, and so cannot be sent twice, or where the home is in doubt.
//
// # Holding
//
// A request that nobody serves just now (the home restarts, has no lease, cannot be reached, or the map is
// about to change) waits here for at most Config.Hold, and is tried again whenever the map changes
// and every 50 to 200 ms. So does one that a door has refused before anything was done (httpserver.Failure). Of a body
// the beginning is kept while it is read (httpserver.Body.Keep), so a request is held unless more of it was read. One that
// changes something is tried again only if it surely was not acted upon. At most Limits.Held wait that
// are signed, and Limits.Strangers others; more get 503 with Retry-After at once.
//
// # Ends
//
// If a home dies in the middle of a reply, another replica sends the rest, or the connection is closed: a short body never
// looks whole. A client that goes away in the middle of a body, either way, ends the request at the home. While the home
// thinks, or a request is held, nobody watches the client's connection: Config.Answer and Config.Hold bound it.
//
// Goroutines: a request is served by that of its connection; a read that several nodes may answer has one for
// each that is asked, which have ended when the answer is given; a slow request has one that watches its node,
// and one of those that wait for a node probes it.
// Locks: doubts.mu guards the nodes in doubt, silences.mu those that are probed, and keepBudget.mu a count; they are held
// for nothing else. Nothing here survives a crash, and nothing needs to.
package proxy
