// Package aistore serves the clients of NVIDIA AIStore, whose protocol also lives under /v1.
//
//	public port ─► RedirectUploads ─► gateway ─► restapi.Handler ─► Claims ─┬─ no ──► REST
//	                                                                        └─ yes ─► Handler ─► gate.Caller
//
// The package only translates. The gate authorizes each operation. The gateway brings a request for one object to its
// home, and a copy to the home of its destination; it redirects only reads. An action or query parameter that has no
// translation gets 501, because ignoring it could change the meaning of a write. docs/reference/aistore.md has the table
// of requests.
//
// The only state is in Scratch: appends that are not flushed yet, copies of the small parts of open uploads, and batches
// whose description must precede their content. None of it survives a restart. Scratch.mu guards the tables and the space
// in use. smallParts.mu comes before it.
//
// Goroutines: Scratch.Run drops what is abandoned. A copy or a flush has one goroutine that reads its source.
package aistore
