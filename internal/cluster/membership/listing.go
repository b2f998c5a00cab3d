package membership

import "github.com/ais/ais"

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.Generation with:uint16
//msgp:replace ais.ControlIndex with:uint64

// listing is a peer's answer to listedMethod.
type listing struct {
	Listed     bool             `msg:"listed"`
	Leased     bool             `msg:"leased"` // the peer is in contact with the primary
	Generation ais.Generation   `msg:"generation"`
	Index      ais.ControlIndex `msg:"index"`
}
