// Package catchup lets a client use a bucket on any node right after creating or changing it on another.
//
// Nodes apply the control state at slightly different times. Before a node answers that a bucket does not exist, it
// catches up with the primary. Before it acknowledges a change of a bucket or of access rights, it waits for the other nodes to apply it.
package catchup
