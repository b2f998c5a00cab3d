// Package emptiness decides whether a bucket is empty, so that it can be deleted.
//
// A listing alone would miss writes in progress. Each serving target therefore first applies the state in which the
// bucket refuses writes, and waits for those that it has already admitted. The listing that follows is conclusive.
package emptiness
