package tablestore

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported

// query asks a node for a record.
type query struct {
	Shard []byte `msg:"shard"` // an encoded identity
}

// parcel carries a record.
type parcel struct {
	Record []byte `msg:"record,zerocopy"` // empty if the node has none
	Map    uint64 `msg:"map,omitempty"`   // of a record to be stored: the version by which it belongs on the node
}
