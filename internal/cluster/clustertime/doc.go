// Package clustertime gives a node the time of day that the nodes' clocks agree on, so that one wrong clock neither
// destroys data nor refuses requests. docs/internals/time.md has the rules, and lists what uses which bound.
//
// The goroutine of Clock.Run reads the clocks of a few other nodes, and publishes an immutable estimate. The estimate
// advances with the boot clock, which nobody can set. There is no lock, and nothing is stored.
package clustertime
