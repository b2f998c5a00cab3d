package shardservice

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

//msgp:tuple record

// question asks a target what it has of some records, as a replica under a map.
type question struct {
	Map     uint64   `msg:"map"`
	Copies  int      `msg:"copies"`
	Records []record `msg:"records"`
}

type record struct {
	Slot      uint16
	Reference []byte
}

// answers has a reclaim.Answer for each record.
type answers struct {
	Records []byte `msg:"records"`
}

// notice says that space is returning to a disk that is short of it. The zero value says that none is.
type notice struct {
	Returning bool `msg:"returning"`
	// Limit is the most bytes that a write may take of a disk without waiting. If it is negative, all writes wait.
	Limit int64 `msg:"limit"`
	// Gain is the most bytes that return to one disk. It leaves out those of refused bodies, or a full cluster would
	// keep asking its clients to try again.
	Gain int64 `msg:"gain"`
}
