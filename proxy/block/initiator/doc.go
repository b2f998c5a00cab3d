// Package initiator is a small iSCSI initiator for fault tests and benchmarks.
//
// It follows redirections and keeps many commands outstanding, but never reconnects: its caller has to know which
// outcomes are unknown. Each Conn has one goroutine, which reads from the target and ends with the connection.
package initiator
