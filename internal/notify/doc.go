// Package notify tells webhooks and brokers what became of the objects of a bucket: at least once, and in order for each key.
//
// A bucket names the events that it wants sent, and the destination of each, in its notification configuration. The home
// of an object writes an event into the outbox before it acknowledges the change. The primary runs a worker for each
// destination, which publishes the events in batches and deletes those that were acknowledged.
//
//	PUT photos/cat ─▶ home: write, synced on all copies ─▶ Outbox.Keep: an object of bucket Bucket ─▶ 200
//	                                                                    │ list twice, open
//	                  destination ◀── Publisher ◀── batch ◀── window ◀── worker ─▶ delete
//
// The outbox is a bucket like others. Each object is the body of one message, and is named
//
//	DESTINATION/TIME-KEY-RANK-NODE-NUMBER
//
// TIME makes the outbox a queue. KEY is a hash of the object's bucket and key, and RANK holds its version. So a listing
// alone shows which events must wait for which, and a worker passes over a failed key without reading its events.
//
// Whatever was acknowledged is sent, whichever node fails. It is sent twice if an answer was lost, or if the primary failed
// between publishing and deleting. Nothing is in memory that would be missed after a crash.
//
// A Publisher leaves a slow message under way (ErrPending). Its event stays first in its key's line, so the order holds.
//
// A Sender owns the goroutines of its Run. An Outbox has none.
package notify
