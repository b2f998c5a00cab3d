// Package watch delivers live object events to connected clients, as `mc watch` expects.
//
// Each target keeps the recent events of watched buckets in a Journal. The node that serves a client polls all
// journals through a Subscription. A poll also registers interest, so buckets that nobody watches cost nothing.
//
// Events are held in memory only: those of a target that fails are lost. Webhooks are the reliable alternative.
//
// A Requester carries the identity of a client request to the node that records its events. The gate adds it to the
// context of a change, and only in buckets that have notification rules.
package watch
