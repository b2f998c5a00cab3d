package localstore

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// uploadQuery asks a home for an open upload.
type uploadQuery struct {
	Bucket uint64   `msg:"bucket"`
	Key    string   `msg:"key"`
	Upload [16]byte `msg:"upload"`
}

type uploadReply struct {
	Meta []byte `msg:"meta"` // its time and attributes, as in a record
}
