// Package kms provides the root keys of SSE-KMS objects in a cluster that uses an external key service.
//
//	service's key ─wraps─▶ root key (control.KMSRoot) ─seals─▶ data key (sse.Envelope)
//
// A node unwraps a root key when a request needs it, and keeps it in memory for a limited time. Only the wrapped form
// is written or sent to another node. The package knows the service as a Service; package vault implements it.
//
// Keys.Run owns all goroutines, and only they call the service. A request waits briefly for their result, and not at all
// while the service is known to be away. No lock is held during a call.
package kms
