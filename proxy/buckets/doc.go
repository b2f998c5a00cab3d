// Package buckets carries out the bucket operations that involve every node.
//
// Buckets lets a client use a bucket on any node right after creating or changing it on another. Nodes apply the control
// state at slightly different times. Before a node answers that a bucket does not exist, it catches up with the
// primary. Before it acknowledges a change of a bucket or of access rights, it waits for the other nodes to apply it.
//
// Emptiness decides whether a bucket can be deleted. A listing alone would miss writes in progress. Each serving target
// therefore first applies the state in which the bucket refuses writes, and waits for those that it has already
// admitted. The listing that follows is conclusive.
//
// Snapshots stops the writes of a bucket in a similar way, for the moment of a snapshot.
package buckets
