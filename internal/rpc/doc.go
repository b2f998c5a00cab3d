// Package rpc declares the calls between nodes. A Method has the path of a call, its request and reply types, their
// encoding, and the roles and limits under which it is served. Package nodenet connects methods to the transport.
//
// A new method uses msgp. Put its messages in a file of their own, with msg tags and the line
//
//	//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//
// and run "make generate". Messages are encoded as maps, so a node ignores the fields that it does not know.
// Older methods keep their bytes through another Codec or a Layout.
package rpc
