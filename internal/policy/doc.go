// Package policy reads and evaluates policies in the language of AWS: who may do what to which resource, on which
// conditions.
//
//	document ── Parse, ParseBucket ──▶ Policy ── Evaluate(Request) ──▶ None, Allow or Deny
//
// A policy is parsed once and is immutable then; evaluating it takes no lock, and allocates only where a
// pattern has variables. It knows neither users nor buckets: who asks, and what is known of the request, is told to
// it in a Request. How several policies come together is the affair of package access.
//
// Two kinds of documents are told apart. An identity policy belongs to a user or a group and names no principal; a
// bucket policy belongs to a bucket, names principals, and speaks of that bucket only. The errors of a bucket policy are
// worded as AWS words them, since tools look for those words. A name or position may follow.
//
// Elements, operators and condition keys follow the public "IAM JSON policy reference" and the "Service Authorization
// Reference" of Amazon S3. What ais cannot know of a request (organisations, VPCs) is taken in a document and is absent when
// it is evaluated.
package policy
