package chunk

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported

// verb is what a request does to each of its chunks.
type verb uint8

const (
	verbRead    verb = 1
	verbProbe   verb = 2 // is the chunk allocated?
	verbWrite   verb = 3
	verbDiscard verb = 4
	verbTrim    verb = 5 // delete the layers that nothing reads
)

// request is a batch of chunks with one home. Without chunks it only shows that the node answers.
type request struct {
	Verb   verb   `msg:"verb"`
	Device uint64 `msg:"device"`
	Index  uint64 `msg:"index"` // the home first applies the control state up to here
	Token  uint64 `msg:"token"`
	// Frozen selects the snapshot of Layer. Reading that needs no token.
	Frozen bool   `msg:"frozen"`
	Layer  uint64 `msg:"layer"`
	Ops    []op   `msg:"ops"`
	// Certain says of a discard that no node holds an interrupted write of its chunks.
	Certain bool `msg:"certain"`
}

// doubtsRequest asks a target for the writes of a device that it has begun as a home, and not completed.
type doubtsRequest struct {
	Device uint64 `msg:"device"`
	Token  uint64 `msg:"token"`
}

type doubtsReply struct {
	Classes []uint16 `msg:"classes"`
}

// op is the work on one chunk.
//
//msgp:tuple op patch result
type op struct {
	Chunk   uint32
	Offset  uint32 // with Length, the part to read or discard
	Length  uint32
	Patches []patch // to write, in order

	into []byte `msg:"-"` // receives what is read
	// allocated receives the answer to a probe, and whether a read found data.
	allocated bool  `msg:"-"`
	err       error `msg:"-"`
}

// patch is bytes at an offset within a chunk.
type patch struct {
	Offset uint32
	Data   []byte `msg:",zerocopy"`
}

type reply struct {
	Results []result `msg:"results"`
}

// result is the outcome of one op. It has failed if Message is set.
type result struct {
	Allocated bool
	Data      []byte `msg:",zerocopy"`
	Kind      uint8
	Noun      string
	Message   string
}
