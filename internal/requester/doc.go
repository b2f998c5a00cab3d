// Package requester carries the identity of a client request to the node that records its events.
//
// The gate adds it to the context of a change, and only in buckets that have notification rules.
package requester
