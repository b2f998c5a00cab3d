// Package importbucket is the job that copies a bucket of a remote into a local bucket.
//
//	source listing ─┐                               ┌─► home: GET, verify, store
//	                ├─► runner: compare each key ───┼─► home: update tags and locks
//	local listing  ─┘                               └─► home: confirm, delete (final pass)
//
// The runner (pass.go, key.go, window.go) carries no payload. It sends one order at a time for each key to the key's home (home.go,
// copy.go, multipart.go). Its goroutines end with the run, and those of a home with the order.
//
// Nothing but the checkpoint, a key, survives a crash: the two listings show what is left to do.
// docs/internals/import.md has the safety argument.
package importbucket
