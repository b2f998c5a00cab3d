package clusterstore

import "github.com/ais/ais/internal/foldersize"

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// clientDeletes is a batch of deletes with the client request that their events are to name.
type clientDeletes struct {
	Principal string `msg:"principal"`
	SourceIP  string `msg:"source_ip"`
	RequestID string `msg:"request_id"`
	Deletes   []byte `msg:"deletes"` // a request of deleteCall
}

// clientOutcomes answers clientDeletes.
type clientOutcomes struct {
	Outcomes []byte `msg:"outcomes"` // a reply of deleteCall
}

// smallRequest asks for an object in one reply.
type smallRequest struct {
	Open []byte `msg:"open"` // the first frame of routeOpen
}

// smallReply answers smallRequest.
type smallReply struct {
	Opened []byte `msg:"opened"` // the first frame of the answer of routeOpen
}

// sumRequest asks a target for the folder sizes of the keys of which it is the home under a map.
type sumRequest struct {
	Map      uint64           `msg:"map"`
	Bucket   uint64           `msg:"bucket"`
	Revision uint64           `msg:"revision"` // of the bucket
	Range    foldersize.Range `msg:"range"`
}
