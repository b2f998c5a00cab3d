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
