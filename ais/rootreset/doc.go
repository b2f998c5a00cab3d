// Package rootreset replaces the root keys of a cluster for whoever can write to the directory of one of its nodes.
//
//	Request ─→ DIR/root-key.reset ─→ the node's next start ─→ control state, audit log ─→ the file is removed
//
// That person controls the node anyway, whose key is in the directory. The change is an ordinary one of the
// control state, so it needs a quorum, and no other node is touched. The file is JSON, and is written whole. It stays
// until the change and its audit record are written, so a start that is cut short repeats both.
package rootreset
