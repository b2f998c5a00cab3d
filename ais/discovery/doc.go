// Package discovery asks the addresses in a node's configuration which nodes are there.
//
// The question travels inside the join handshake on the public port, because that is the only port that the
// configuration names, and because it works before a cluster CA exists. Both sides prove the cluster secret, and an
// answer is bound to its handshake, so it cannot be replayed. Names are resolved anew for every question.
//
// Package bootstrap uses the answers to form a cluster. Finder uses them to locate members whose addresses have changed.
// An answer is only a hint of where to dial: the cluster port checks the node id in the certificate of every peer.
//
// The sealed request is the path of an rpc.Method, which cannot be mistaken for the JSON of a node that asks to join.
// Release 3537d7f refuses it as Invalid, which shows that a member runs there and nothing else.
//
// Client.AskAll starts a goroutine per address and waits for all of them. Nothing is stored.
package discovery
