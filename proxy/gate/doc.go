// Package gate stands between the front ends and the store. It authorizes each operation and applies the bucket's
// rules to new objects: ownership, default retention and default encryption.
//
//	S3 ───┐
//	REST ─┼─▶ Caller ─▶ access.Judge ─▶ bucket rules ─▶ store ─▶ the key's home: locks, events
//	jobs ─┘
//
// A front end authenticates the request and parses it. It holds no store, only a Caller, whose methods derive the
// required permissions from what they are asked to do. Jobs write under a fencing token, so they call Allow for each
// key and Admit for each new object.
//
// A node builds one Gate for each configuration, which all front ends and jobs share. It is immutable.
// A Caller belongs to one goroutine.
package gate
