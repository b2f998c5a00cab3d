// Package rpc gives calls between nodes a request type and a reply type. Every new call is declared as a Method.
//
// Put the messages in a file of their own, with msg tags and the line
//
//	//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported
//
// and run "make generate". Messages are encoded as maps, so a node ignores the fields that it does not know.
// Routes that a release serves as JSON keep that encoding through Method.JSON.
package rpc
