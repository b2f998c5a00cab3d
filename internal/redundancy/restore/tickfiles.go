package restore

import "github.com/ais/ais"

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.Epoch with:uint32
//msgp:replace ais.MountpathID with:uint64
//msgp:replace ais.NodeID with:uint64
//msgp:tuple tick

// tick is a number on a mountpath that rises while its store is written.
type tick struct {
	Mountpath ais.MountpathID
	Epoch     ais.Epoch
	Count     uint64
}

// ticksFile is the content of the file "ticks".
type ticksFile struct {
	Nodes []nodeTicks `msg:"nodes"`
}

type nodeTicks struct {
	Node  ais.NodeID `msg:"node"`
	Ticks []tick     `msg:"ticks"`
}
