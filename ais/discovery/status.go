package discovery

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.ClusterID with:uint64
//msgp:replace ais.Roles with:uint8
//msgp:replace ais.Epoch with:uint32

// Phase is how far a node has come in forming a cluster. The numbers are sent between nodes.
type Phase uint8

const (
	Empty     Phase = 1 // has no cluster id
	Proposing Phase = 2 // has generated and stored a cluster id, and waits for the other listed nodes to store it
	Accepted  Phase = 3 // has stored the cluster id that another node proposed
	Member    Phase = 4 // runs in a cluster and admits other nodes
)

// Status is what a node answers about itself.
type Status struct {
	Node    ais.NodeID    `msg:"node"`
	Cluster ais.ClusterID `msg:"cluster"`
	Phase   Phase         `msg:"phase"`

	// Before the phase Member.
	Roles     ais.Roles `msg:"roles"`
	Bootstrap []string  `msg:"bootstrap"`
	RootKey   string    `msg:"root_key"` // a digest of the configured root key; "" if there is none

	// In the phase Member.
	Epoch          ais.Epoch `msg:"epoch"`
	ClusterAddress string    `msg:"cluster_address"`
	GossipAddress  string    `msg:"gossip_address"`
}
