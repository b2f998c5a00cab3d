// Package events connects the changes of objects on a node to those who follow them.
//
//	localstore.Store ─► Emitter ─┬─► watch.Journal ─► connected clients
//	                             ├─► LastWrites ─► control state, for expect_write
//	                             └─► notify.Outbox ─► bucket ais-events ─► notify.Sender, on the primary ─► webhooks, brokers
//
// A change in a bucket that has no notification rules and no watcher costs one map lookup and one atomic load.
package events
