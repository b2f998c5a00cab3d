// Package iscsi is an iSCSI target (RFC 7143) with one connection per session and error recovery level 0.
// It stores nothing and knows no cluster: a Directory says which targets exist and where each is served.
//
// A connection starts with a login, which ends in a refusal, a redirection or a session. A session has one reader,
// one writer, and a worker for each command that is executing:
//
//	reader ─▶ waiting ─▶ receiving (R2T, Data-Out) ─▶ worker (scsi.Nexus) ─▶ replies ─▶ writer
//
// The reader never waits for memory or for the device, because the data that would let a command finish may be
// further on in the stream. The command window limits what it accepts, and large commands wait in order for a share
// of the session's budget. The writer sends all finished replies with one system call.
//
// Three rules keep an old write from landing after a newer one:
//
//   - A call of the device is never abandoned. A session ends only when its calls have returned.
//   - An abort, a reset or a logout is answered only when the commands that it affects have ended.
//   - A login closes all earlier sessions of the same initiator name on the target, and succeeds only when they have
//     ended. RFC 7143 asks this only for the same session identifier, but some initiators choose a new one each time.
//
// A protocol error closes its connection and affects no other.
//
// Server.mu and session.mu are never held together, nor during I/O or a call of the Directory or the device.
package iscsi
