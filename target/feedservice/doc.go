// Package feedservice connects the change feed to a node: it serves readers, answers the calls of other nodes, and on
// the primary expires old cursors. Package feed has the rules.
//
// It starts no goroutine that outlives a call, and its only state is in the buckets of the control state.
package feedservice
