// Package sitelink carries the versions of a paired bucket from one ais cluster to another.
//
//	home of the key ── Link.Send ── PUT /v1/replicas/BUCKET/KEY ──► home of the key there ── Receiver.Receive
//
// Every request can be repeated, delayed or reordered: the receiver asks package siteorder what to do, and writes on
// the condition that the version is still as it saw it. Beside the bucket's records, the receiver keeps a receipt
// for each sender, which says how much it holds (inquiry.go).
// docs/internals/replicate.md has the messages.
package sitelink
