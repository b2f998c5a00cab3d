// Package clustertime gives a node the time of day that the nodes' clocks agree on, so that one wrong clock neither
// destroys data nor refuses requests. docs/internals/time.md lists what uses which bound.
//
// The goroutine of Clock.Run reads the clocks of a few other nodes, and publishes an immutable estimate. The estimate
// advances with the boot clock, which nobody can set. There is no lock, and nothing is stored.
//
// # Special cases
//
// The cluster time is the median of the readings, except in these cases.
//
//   - The two clocks in the middle disagree, as two nodes may. The time on which the nodes last agreed runs on. A node
//     that restarts learns it from the others.
//   - They disagree, and remember no common time. This is a tie. The two clocks are the earliest and the latest
//     possible time.
//   - No other node answers. The last result runs on.
//   - No other node has answered since the start. The node serves by its own clock, but has no earliest time.
package clustertime
