// Package admission serves S3 and REST requests under the node's lease.
//
//	gateway ─► Server ─► lease ─► s3.Handler or restapi.Handler ─► lease ─► reply
//	                                 └─► Objects ─┬─► localstore.Store        one key, routed here by the gateway
//	                                              └─► clusterstore.Store   listings, deletes, aborts
//
// Without a lease, buckets, users and policies may have changed unnoticed, so the Server answers 503. Package localstore
// applies the same rule to objects.
//
// The handlers and their gate are built for one configuration and replaced as a set. Requests in flight finish with the old set.
package admission
