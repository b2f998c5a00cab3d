// Package nodetest is a cluster in memory for the tests of a node's parts: a control state without Raft, leases that
// a test revokes, and the real transport over pipes. It works under testing/synctest.
package nodetest
