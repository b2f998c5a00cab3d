// Package dispatch connects the job model to a node: the scheduler while the node is primary, the runner, the heartbeats
// and fences between them, and the storage that the kinds work on.
package dispatch
