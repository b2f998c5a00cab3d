// Package nodenet reaches other nodes by id. A Book finds their addresses, and a Network carries calls once the node
// has a certificate. Both are safe for concurrent use. Serve puts the methods of package rpc on the transport.
package nodenet
