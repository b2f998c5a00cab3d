// Package aistore serves the clients of NVIDIA AIStore, whose protocol also lives under /v1.
//
//	public port ─► RedirectUploads ─► gateway ─► api.Handler ─► Claims ─┬─ no ──► REST
//	                                                                    └─ yes ─► Handler ─► gate.Caller
//
// The package only translates. The gate authorizes each operation, and the gateway forwards a request for one object to
// its home, without a redirect. An action or query parameter that has no translation gets 501, because ignoring it could
// change the meaning of a write. docs/reference/aistore.md has the table of requests.
//
// The only state is in Scratch: appends that are not flushed yet, and batches whose description must precede their
// content. None of it survives a restart. Scratch.mu guards the table of appends and the space in use.
//
// Goroutines: Scratch.Run drops abandoned appends. A flush has one goroutine that reads the object's old content.
package aistore
