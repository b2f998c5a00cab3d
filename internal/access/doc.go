// Package access decides who may do what: it brings together the policies of users, the policy of a bucket, access control
// lists, object ownership and the public access block.
//
//	      Request (user, session, action, bucket, key, condition values)
//	                            │
//	bucket policy ── Deny ──────┼────▶ refused, whatever else says
//	user's policies ── Deny ────┘
//	       │ Allow of either, or: the bucket is the user's own, or an ACL grants it
//	       ▼
//	session policy or policy of the key, if any ── no Allow ──▶ refused
//	       │
//	     allowed
//
// All that does not allow refuses. Root keys may do everything but what a bucket policy denies; and the policy of a bucket
// can always be read, replaced and deleted by root and by the bucket's owner, so that nobody locks a bucket for good.
//
// A bucket counts as the user's own only while a policy allows its owner s3:CreateBucket on that name, or if it was assigned.
//
// It does not find out who asks (package auth does), and keeps nothing: the documents of a bucket lie in its properties, an
// object's ACL in its attributes. What is parsed of a bucket is kept for its revision, in a bounded number of places
// that are read without a lock. The package starts no goroutine.
//
// An ACL is kept as text, a line for each grant: a letter for the permission (R read, W write, r read the ACL, w write the
// ACL, F all of it), then whom it is granted: a canonical user id, * for everybody, @ for every user, # for log
// delivery. No text is the private ACL: the owner may do everything. "-" alone is a list without grants.
package access
