package batch

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported

// request asks a node for entries that it stores.
type request struct {
	Entries []wanted `msg:"entries"`
	Bytes   int      `msg:"bytes"` // the most content in the reply
}

// wanted is an Entry between nodes.
type wanted struct {
	Bucket   uint64 `msg:"b"`
	Revision uint64 `msg:"r"` // of the bucket; the node must have seen it
	Key      string `msg:"k"`
	Member   string `msg:"m,omitempty"`
	Offset   int64  `msg:"o,omitempty"`
	Length   int64  `msg:"l,omitempty"`
	Describe bool   `msg:"d,omitempty"` // asks for item.Meta
}

// reply answers the first entries of a request, at least one.
type reply struct {
	Items []item `msg:"items"`
	Data  []byte `msg:"data,zerocopy"` // the content of all items
}

// item answers one entry.
type item struct {
	Status   uint8  `msg:"s"`
	Size     int64  `msg:"n"`           // its bytes in reply.Data
	Modified int64  `msg:"t"`           // Unix milliseconds
	Meta     []byte `msg:"a,omitempty"` // the object's attributes, encoded as in a record
}
