// Package primary makes the calls between the primary and the other nodes that do not go through Raft: the notice of a
// new term, the probe of a suspected node, and an operator's request for another primary. It keeps no state.
package primary
