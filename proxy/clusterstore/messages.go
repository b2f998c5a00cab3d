package clusterstore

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
