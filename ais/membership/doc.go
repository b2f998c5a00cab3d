// Package membership makes a node a member of its cluster, and keeps it in contact with the others.
//
//	Bootstrap   a node without state waits until it is to found a cluster, or to join one
//	Admit       one that joins gets a certificate by proving the cluster secret
//	Enter       it gets a place in the map, or writes the first state of a new cluster
//	then        it admits others, follows their addresses by gossip and discovery, and watches for a newer generation
//
// What must survive a crash is in the node's directory (package nodedir). The package starts no goroutines of its own.
package membership
