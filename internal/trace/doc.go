// Package trace describes one client request: who sent it, how long it took, what it waited for and why it failed.
//
//	httpserver, gateway, handler, gate ─► Record ─► metrics, request log, top
//	           the node that serves a forwarded request ─ Report ─┘
//
// The node that the client connected to has the one Record that counts. It is part of the connection, so it costs no
// allocation, and it is valid until the reply has been sent.
package trace
