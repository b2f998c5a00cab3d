package batch

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// request asks a node for entries that it stores.
type request struct {
	Entries []wanted `msg:"entries"`
	Bytes   int      `msg:"bytes"` // the most content in the reply

	// Session, unless it is 0, asks the node to keep shards open between calls. A request with a Plan begins it, and one
	// without entries ends it.
	Session uint64    `msg:"session,omitempty"`
	Plan    []planned `msg:"plan,omitempty"`
}

// planned has the members that a session reads from one shard, in order.
type planned struct {
	Wants []plannedWant `msg:"w"`
}

type plannedWant struct {
	Member string `msg:"m"`
	Offset int64  `msg:"o,omitempty"`
	Length int64  `msg:"l,omitempty"`
}

// wanted is an Entry between nodes.
type wanted struct {
	Bucket   uint64 `msg:"b"`
	Revision uint64 `msg:"r"`           // of the bucket; the node must have seen it
	At       []byte `msg:"a,omitempty"` // the stamp of a snapshot's cut
	Key      string `msg:"k"`
	Member   string `msg:"m,omitempty"`
	Offset   int64  `msg:"o,omitempty"`
	Length   int64  `msg:"l,omitempty"`
	Describe bool   `msg:"d,omitempty"` // asks for item.Meta
	Shard    int    `msg:"s,omitempty"` // in the plan, counted from 1; 0 if the entry is not in it
	Want     int    `msg:"w,omitempty"` // of that shard
}

// reply answers the first entries of a request, at least one unless it is Lost.
type reply struct {
	Items []item `msg:"items"`
	Data  []byte `msg:"data,zerocopy"`   // the content of all items
	Holds bool   `msg:"holds,omitempty"` // the session goes on
	Lost  bool   `msg:"lost,omitempty"`  // the session had ended, so there are no items
}

// item answers one entry.
type item struct {
	Status   uint8  `msg:"s"`
	Size     int64  `msg:"n"`           // its bytes in reply.Data
	Modified int64  `msg:"t"`           // Unix milliseconds
	Meta     []byte `msg:"a,omitempty"` // the object's attributes, encoded as in a record
}
