// Package encryption chooses the keys of new objects and finds those of stored ones, for all front ends and jobs.
//
//	bucket's default ─► NewKey ─► root key, of the cluster or of the key service ─► envelope, stored with the object
//
// Package internal/sse has the cipher and the envelope. The keys of customers (SSE-C) stay in proxy/s3, because only
// that API takes them.
//
// A Service is safe for concurrent use, and starts no goroutine. Its caches hold no key in the clear.
package encryption
