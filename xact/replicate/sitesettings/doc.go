// Package sitesettings carries users, keys, policies and bucket settings to another ais cluster.
//
// An item is one user, group, policy, key, bucket, or setting of a bucket. The receiver records, in the same command as each
// change, the digest of the value that it got (control.Site). An item is changed only while it still has that digest, so
// whatever the receiver has created, changed or removed itself stays. When the direction is reversed, the record moves to the
// new receiver first. The record of a bucket's settings ends when either site creates that bucket again.
//
// The sender commits a new serial number before it sends a new state, and the receiver keeps the highest. A sender that was
// restored from an older state has a lower one, and is refused. A new cluster has another id, and so no record.
//
//	sender's primary                      any node of the receiver
//	  GET  /v1/site-settings         ◄──  digests of all items, and the record
//	  POST /v1/site-settings         ──►  one change; repeated for each item that differs
//
// Both messages are encrypted and authenticated under the secret key of the remote.
//
// Sender.Run has one goroutine for each link. Everything that must survive a crash is in the control state, and a pass can be
// interrupted anywhere.
package sitesettings
