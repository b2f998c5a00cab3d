// Package dispatch connects the job model to a node: the scheduler while the node is primary, the runner, and the
// heartbeats and fences between them. It knows no single kind.
package dispatch
