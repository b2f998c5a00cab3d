package restorecheck

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.Epoch with:uint32
//msgp:replace ais.LSN with:uint64
//msgp:replace ais.MountpathID with:uint64
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.VolumeID with:uint64
//msgp:tuple tick volumeEnd

// tick is a number on a mountpath that rises while its store is written.
type tick struct {
	Mountpath ais.MountpathID
	Epoch     ais.Epoch
	Count     uint64
}

// tickFile is the content of the file "tick" of a mountpath. Releases up to 0.3.0 wrote only Ticks.
type tickFile struct {
	Ticks []tick `msg:"ticks"` // its own, followed by those that it remembers
	// The volume.Ends of its store.
	SealedTo ais.VolumeID `msg:"sealed_to"`
	Unsealed []volumeEnd  `msg:"unsealed"`
	LSN      ais.LSN      `msg:"lsn"` // releases up to 0.4.0 wrote none
}

type volumeEnd struct {
	Volume ais.VolumeID
	Bytes  int64
	Open   bool
}

// ticksFile is the content of the file "ticks".
type ticksFile struct {
	Nodes []nodeTicks `msg:"nodes"`
}

type nodeTicks struct {
	Node  ais.NodeID `msg:"node"`
	Ticks []tick     `msg:"ticks"`
}
