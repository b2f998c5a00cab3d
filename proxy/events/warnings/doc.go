// Package warnings reports each change of the cluster's warnings to the webhook or broker in notify.status.
//
//	status ─► Watcher, on the primary ─► control state: the warnings, waiting messages ─► notify.Sender ─► receiver
//
// One command stores the new warnings together with the message about them, so a new primary neither repeats nor misses
// a change. The messages do not use the outbox of bucket events, which fails with the disks that they are about.
// A message is sent twice only if its answer was lost, or if the primary failed before it had recorded the answer.
//
// Watcher.Run starts no goroutine.
package warnings
